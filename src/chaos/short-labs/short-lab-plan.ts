/** Decides in which order the combinations of a scenario, a step and a fault are played, and counts those that have been. */
import { type Random, seededRandom } from '../../protocol/random.ts'
import type { ShortLabCoverage } from '../../report/short-lab-coverage.ts'
import type { Round } from '../rounds/round.ts'
import type { ActionStep, ActionSteps } from './action-steps.ts'
import { overlapScenarios, type Scenario, singleScenarios } from './scenarios.ts'
import type { ShortLabOutcome } from './short-lab-outcome.ts'
import { type ShortLab, scenarioName } from './short-lab-text.ts'
import { type StepFault, stepFaultsOf } from './step-faults.ts'

/** A step that has not come in this many labs, and never in any, is given up. */
const MAX_MISSES = 2
const OVERLAP_PERIOD = 3

export class ShortLabPlan {
  readonly #singles: readonly ScenarioQueue[]
  readonly #overlaps: readonly ScenarioQueue[]
  readonly #singlesFirst: number
  #begun = 0

  /** After `singlesFirst` labs with one action, every third lab overlaps actions; with null, none does. `seed` chooses the order of the faults. */
  constructor(round: Round, actions: readonly ActionSteps[], seed: string, singlesFirst: number | null) {
    const random = seededRandom(`${seed}/short-labs`)
    const queueOf = (scenario: Scenario): ScenarioQueue => new ScenarioQueue(round, scenario, random)
    this.#singles = singleScenarios(actions).map(queueOf)
    this.#overlaps = singlesFirst === null ? [] : overlapScenarios(round, actions).map(queueOf)
    this.#singlesFirst = singlesFirst ?? 0
  }

  get coverage(): ShortLabCoverage[] {
    return this.#queues.map(({ coverage }) => coverage)
  }

  /** Returns null if no combination is left. */
  next(): ShortLab | null {
    const prefersOverlap = this.#begun >= this.#singlesFirst && this.#begun % OVERLAP_PERIOD === 0
    const [preferred, other] = prefersOverlap ? [this.#overlaps, this.#singles] : [this.#singles, this.#overlaps]
    this.#begun++
    return (leastPlayed(preferred) ?? leastPlayed(other))?.take() ?? null
  }

  /** Returns another combination with the actions of this lab, or null if none is left. */
  nextLike(lab: ShortLab): ShortLab | null {
    return this.#queueOf(lab)?.take() ?? null
  }

  record(lab: ShortLab, outcome: ShortLabOutcome): void {
    this.#queueOf(lab)?.record(lab, outcome)
  }

  #queueOf(lab: ShortLab): ScenarioQueue | undefined {
    return this.#queues.find(({ scenario }) => scenario === lab.scenario)
  }

  get #queues(): ScenarioQueue[] {
    return [...this.#singles, ...this.#overlaps]
  }
}

function leastPlayed(queues: readonly ScenarioQueue[]): ScenarioQueue | undefined {
  return queues.filter(({ isEmpty }) => !isEmpty).sort((a, b) => a.taken - b.taken)[0]
}

/** The combinations of one step. */
interface StepQueue {
  readonly step: ActionStep
  readonly untried: ShortLab[]
  taken: number
  readonly outcomes: ShortLabOutcome[]
}

class ScenarioQueue {
  readonly scenario: Scenario
  taken = 0
  readonly #combinations: number
  /** The last step comes first. */
  readonly #steps: readonly StepQueue[]
  readonly #retried = new Set<ShortLab>()

  constructor(round: Round, scenario: Scenario, random: Random) {
    this.scenario = scenario
    const faults = stepFaultsOf(round, scenario.nodes)
    this.#steps = scenario.action.steps.toReversed().map((step) => {
      const ordered = inDrawnOrder(faults, step, random)
      return { step, untried: ordered.map((fault) => ({ scenario, step, fault })), taken: 0, outcomes: [] }
    })
    this.#combinations = this.#steps.flatMap(({ untried }) => untried).length
  }

  get isEmpty(): boolean {
    return this.#nextStep() === undefined
  }

  get coverage(): ShortLabCoverage {
    const { action, beside } = this.scenario
    const outcomes = this.#steps.flatMap((queue) => queue.outcomes)
    const count = (wanted: ShortLabOutcome): number => outcomes.filter((outcome) => outcome === wanted).length
    return {
      name: scenarioName(this.scenario),
      actions: [action.call, ...beside].map(({ name }) => name),
      steps: action.steps.map(({ label }) => label),
      combinations: this.#combinations,
      covered: count('judged'),
      missed: count('missed'),
      undecided: count('undecided'),
    }
  }

  take(): ShortLab | undefined {
    const queue = this.#nextStep()
    if (queue === undefined) return undefined
    this.taken++
    queue.taken++
    return queue.untried.shift()
  }

  /** A combination whose step did not come gets one more try. */
  record(lab: ShortLab, outcome: ShortLabOutcome): void {
    const queue = this.#steps.find(({ step }) => step === lab.step)
    queue?.outcomes.push(outcome)
    if (outcome !== 'missed' || this.#retried.has(lab)) return
    this.#retried.add(lab)
    queue?.untried.push(lab)
  }

  /**
   * Gives each step one lab, and then chooses as weighted fair queueing does: the n-th step from the end has the weight 1/(n+1). Ownership
   * changes in the last steps, and the faults of a round, which are timed from the action's start, seldom reach them. The very last lines
   * are often only those of a clean-up, so the weights fall slowly. A step that has only been missed waits for all others.
   */
  #nextStep(): StepQueue | undefined {
    const isOnlyMissed = ({ outcomes }: StepQueue): boolean => outcomes.length > 0 && outcomes.every((outcome) => outcome === 'missed')
    const reachable = this.#steps.filter((queue) => !isOnlyMissed(queue))
    const ranked = reachable.map((queue, fromEnd) => ({ queue, rank: queue.taken * (fromEnd + 2) })).sort((a, b) => a.rank - b.rank)
    const doubtful = this.#steps.filter((queue) => isOnlyMissed(queue) && queue.taken < MAX_MISSES)
    return [...ranked.map(({ queue }) => queue), ...doubtful].find(({ untried }) => untried.length > 0)
  }
}

/** The first fault is the restart of the node that has reached the step, which tests what that node has made durable. */
function inDrawnOrder(faults: readonly StepFault[], { node }: ActionStep, random: Random): StepFault[] {
  const drawn = faults.map((fault) => ({ fault, position: fault.restarted === node ? -1 : random.next() * fault.cost }))
  return drawn.sort((a, b) => a.position - b.position).map(({ fault }) => fault)
}
