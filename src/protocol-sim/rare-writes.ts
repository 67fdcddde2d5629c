/**
 * The seeds whose keys are written rarely. The usual load keeps writing a few keys, and so repairs what a fault has damaged, such as a
 * deleted key that a returning node brings back.
 */
import { type Random, seededRandom } from '../protocol/random.ts'
import { SECOND } from '../protocol/time.ts'
import type { LongFaultPlan, LongFaultRound } from '../sim/nemesis/long-faults.ts'
import type { ClientRequest } from '../sim/sim-test.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { drawGapUs, drawLengthUs, longFaultKinds } from './long-fault-plan.ts'
import type { ObservedCluster } from './observed-cluster.ts'
import { type CustomScenario, longestFaultUs } from './scenario.ts'

const KEYS = Array.from({ length: 40 }, (_, at) => `k${at + 1}`)
/** A key is left alone for up to this many requests after a write. That outlasts the load of one long fault. */
const MAX_REST = 150
const MAX_STEPS = 30_000
/** After the absence, the load has this long to read what it has left. A plan ends with a fault, so a brief one follows. */
const MIN_SERVICE_US = 10 * SECOND
const LAST_FAULT_SHARE = 0.02

/**
 * Only the default workload takes its keys from the scenario. A lasting refusal is not judged, since a control run would seldom bring one of
 * so many keys into the same state.
 */
export function withManyKeys(scenario: CustomScenario): CustomScenario {
  return { ...scenario, keys: KEYS, livenessRules: 3, preset: `${scenario.preset}, rare writes` }
}

/** Keeps the load from writing a key again soon. This also works for a workload that chooses its own few keys. */
export class RestingKeys {
  readonly #operations: Program['operations']
  readonly #random: Random
  /** For each key, the number of the request from which it may be written again. */
  readonly #restsUntil = new Map<string, number>()
  #requests = 0

  constructor({ operations }: Program, seed: number) {
    this.#operations = operations
    this.#random = seededRandom(`${seed}/resting keys`)
  }

  allows(request: ClientRequest): boolean {
    return !this.#writesKey(request) || this.#requests >= (this.#restsUntil.get(request.key) ?? 0)
  }

  record(request: ClientRequest): void {
    this.#requests++
    // Most rests are short, so that a key also has a value to lose.
    if (this.#writesKey(request)) this.#restsUntil.set(request.key, this.#requests + MAX_REST * this.#random.next() ** 3)
  }

  #writesKey({ f, key }: ClientRequest): boolean {
    return key !== '' && this.#operations[f]?.readOnly !== true
  }
}

/** Returns one long absence of a node, in which no client blocks, and a time of service after it. */
export function drawAbsence(program: Program, seed: number, cluster: ObservedCluster): LongFaultPlan | null {
  const kinds = longFaultKinds(program)
  const { time } = cluster
  if (kinds.length === 0 || !(time.hasTimers || time.hasReadClock)) return null
  const random = seededRandom(`${seed}/absence`)
  const longestUs = longestFaultUs(program)
  const timersUs = time.longTimersUs(longestUs)
  const round = (gapUs: number, lengthUs: number): LongFaultRound => ({
    kind: random.pick(kinds),
    gapUs,
    lengthUs,
    hasShortFaults: false,
    blockingClientCount: 0,
  })
  const absence = round(drawGapUs(program, timersUs, random), random.chance(0.5) ? longestUs : drawLengthUs(random, timersUs, longestUs))
  const serviceUs = Math.max(drawGapUs(program, timersUs, random), MIN_SERVICE_US)
  const rounds = [absence, round(serviceUs, Math.ceil(LAST_FAULT_SHARE * serviceUs))]
  return { rounds, random, stepCount: () => cluster.steps, maxSteps: MAX_STEPS }
}
