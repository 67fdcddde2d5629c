/** Decides in which order the combinations of a scenario, a step and a fault are played, and counts those that have been. */
import { type Random, seededRandom } from '../../protocol/random.ts'
import type { ShortLabCoverage } from '../../report/short-lab-coverage.ts'
import type { Round } from '../chaos-rounds/round.ts'
import type { ActionStep, ActionSteps } from './action-steps.ts'
import { overlapScenarios, type Scenario, singleScenarios } from './scenarios.ts'
import type { ShortLabOutcome } from './short-lab-outcome.ts'
import { type ShortLab, scenarioName } from './short-lab-text.ts'
import { NO_FAULT, stepFaultsOf } from './step-faults.ts'

/** A step that has not come in this many labs, and never in any, is given up. */
const MAX_MISSES = 2

export class ShortLabPlan {
  readonly #singles: readonly ScenarioQueue[]
  readonly #overlaps: readonly ScenarioQueue[]
  readonly #singlesFirst: number
  #begun = 0

  /** After `singlesFirst` labs with one action, every second lab overlaps actions. `seed` chooses the order of the faults. */
  constructor(round: Round, actions: readonly ActionSteps[], seed: string, singlesFirst: number) {
    const random = seededRandom(`${seed}/short-labs`)
    const queueOf = (scenario: Scenario): ScenarioQueue => new ScenarioQueue(round, scenario, random)
    this.#singles = singleScenarios(actions).map(queueOf)
    this.#overlaps = overlapScenarios(round, actions).map(queueOf)
    this.#singlesFirst = singlesFirst
  }

  get coverage(): ShortLabCoverage[] {
    return this.#queues.map(({ coverage }) => coverage)
  }

  /** Returns null if no combination is left. */
  next(): ShortLab | null {
    const prefersOverlap = this.#begun >= this.#singlesFirst && this.#begun % 2 === 0
    const [preferred, other] = prefersOverlap ? [this.#overlaps, this.#singles] : [this.#singles, this.#overlaps]
    this.#begun++
    return (leastPlayed(preferred) ?? leastPlayed(other))?.take() ?? null
  }

  record(lab: ShortLab, outcome: ShortLabOutcome): void {
    this.#queues.find(({ scenario }) => scenario === lab.scenario)?.record(lab, outcome)
  }

  get #queues(): ScenarioQueue[] {
    return [...this.#singles, ...this.#overlaps]
  }
}

function leastPlayed(queues: readonly ScenarioQueue[]): ScenarioQueue | undefined {
  return queues.filter(({ isEmpty }) => !isEmpty).sort((a, b) => a.taken - b.taken)[0]
}

class ScenarioQueue {
  readonly scenario: Scenario
  taken = 0
  readonly #combinations: number
  readonly #outcomes: { readonly lab: ShortLab; readonly outcome: ShortLabOutcome }[] = []
  #untried: ShortLab[]

  constructor(round: Round, scenario: Scenario, random: Random) {
    this.scenario = scenario
    this.#untried = combinationsOf(round, scenario, random)
    this.#combinations = this.#untried.length
  }

  get isEmpty(): boolean {
    return this.#untried.length === 0
  }

  get coverage(): ShortLabCoverage {
    const { action, beside } = this.scenario
    const count = (wanted: ShortLabOutcome): number => this.#outcomes.filter(({ outcome }) => outcome === wanted).length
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
    this.taken++
    return this.#untried.shift()
  }

  /** A combination whose step did not come gets one more try, after all others. */
  record(lab: ShortLab, outcome: ShortLabOutcome): void {
    const isFirstTry = !this.#outcomes.some((earlier) => earlier.lab === lab)
    this.#outcomes.push({ lab, outcome })
    if (outcome !== 'missed') return
    if (isFirstTry) this.#untried.push(lab)
    if (this.#neverComes(lab.step)) this.#untried = this.#untried.filter(({ step }) => step !== lab.step)
  }

  #neverComes(step: ActionStep): boolean {
    const tries = this.#outcomes.filter(({ lab }) => lab.step === step)
    return tries.length >= MAX_MISSES && tries.every(({ outcome }) => outcome === 'missed')
  }
}

/**
 * Orders the combinations as weighted fair queueing does: the n-th step from the end has the weight 1/(n+1). Ownership changes in the
 * last steps, and the faults of a round, which are timed from the action's start, seldom reach them. The very last lines are often only
 * those of a clean-up, so the weights fall slowly.
 */
function combinationsOf(round: Round, scenario: Scenario, random: Random): ShortLab[] {
  const lateFirst = scenario.action.steps.toReversed()
  const faults = stepFaultsOf(round, scenario.nodes)
  const ranked = lateFirst.flatMap((step, fromEnd) => {
    const drawn = faults.map((fault) => ({ fault, position: random.next() * fault.cost })).sort((a, b) => a.position - b.position)
    return drawn.map(({ fault }, turn) => ({ lab: { scenario, step, fault }, rank: (turn + 1) * (fromEnd + 2) }))
  })
  const withoutFault = lateFirst.slice(0, 1).map((step) => ({ scenario, step, fault: NO_FAULT }))
  return [...withoutFault, ...ranked.sort((a, b) => a.rank - b.rank).map(({ lab }) => lab)]
}
