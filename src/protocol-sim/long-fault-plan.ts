/** Decides whether a seed of a user's protocol goes on with long faults, and how long they last. */
import { type Random, seededRandom } from '../protocol/random.ts'
import { MS, SECOND } from '../protocol/time.ts'
import type { LongFaultPlan, LongFaultRound } from '../sim/nemesis/long-faults.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import type { ObservedCluster } from './observed-cluster.ts'
import { allowedFaults, DEFAULT_LONGEST_FAULT_US, LONGEST_SHORT_FAULT_US, longestFaultUs } from './scenario.ts'

/**
 * Every n-th seed has long faults, so that even ten seeds have one. Code with a long timer needs them most. Code that reads a clock or
 * counts the ticks of a short timer may have a long timeout too, but its long faults cost more steps.
 */
const PERIODS = { longTimer: 3, clock: 6, shortTimer: 24 }
const FIRST_SEED = 3
/** The budget for faults of the default length. It lets five nodes tick every 10 ms, or exchange heartbeats every 20 ms. */
const MAX_STEPS = 80_000
/** Usually all clients block, since the later writes of a client that times out would overwrite the evidence. */
const BLOCKING_CLIENT_COUNTS = [0, 1, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY]
const SECOND_ROUND_CHANCE = 0.3
/** The extra fault lasts for this multiple of the longest timer, so that clients meet the timer's effect. */
const EXTRA_LENGTH = 1.5
/** The budget of the extra fault in every 24th seed, in steps of the simulator. */
const MAX_EXTRA_STEPS = 1_000_000

export function drawLongFaults(program: Program, seed: number, cluster: ObservedCluster): LongFaultPlan | null {
  const { time } = cluster
  const longestUs = longestFaultUs(program)
  const kinds = longFaultKinds(program)
  const timersUs = time.longTimersUs(longestUs)
  // The user's own client can count its resends.
  const hasTicks = time.hasTimers || program.client === program.definition.client
  const hasLongTimer = timersUs.length > 0 || (outlastsAllTimers(program) && time.longestTimerUs > longestUs)
  const period = hasLongTimer ? PERIODS.longTimer : time.hasReadClock ? PERIODS.clock : hasTicks ? PERIODS.shortTimer : null
  if (kinds.length === 0 || period === null || (seed - FIRST_SEED) % period !== 0) return null
  const random = seededRandom(`${seed}/long faults`)
  const drawRound = (lengthUs: number): LongFaultRound => ({
    kind: random.pick(kinds),
    gapUs: drawGapUs(program, timersUs, random),
    lengthUs,
    hasShortFaults: random.chance(0.3),
    blockingClientCount: random.pick(BLOCKING_CLIENT_COUNTS),
  })
  // The longest fault also outlasts the timeouts that begin only when another one has fired, and those that no timer shows.
  const hasLongest = (seed - FIRST_SEED) % PERIODS.clock === 0
  const rounds = [drawRound(hasLongest ? longestUs : drawLengthUs(random, timersUs, longestUs))]
  if (random.chance(SECOND_ROUND_CHANCE)) rounds.push(drawRound(drawLengthUs(random, timersUs, longestUs)))
  const maxSteps = MAX_STEPS * Math.max(1, longestUs / DEFAULT_LONGEST_FAULT_US)
  const plan = { rounds, random, stepCount: () => cluster.steps, maxSteps }
  if (!hasLongest || !outlastsAllTimers(program)) return plan
  const drawExtraRound: LongFaultPlan['drawExtraRound'] = ({ longestUs: reachedUs, stepsPerUs }) => {
    const timerUs = time.longestTimerUs
    const lengthUs = extraLengthUs(timerUs)
    const budget = (seed - FIRST_SEED) % PERIODS.shortTimer === 0 ? MAX_EXTRA_STEPS : MAX_STEPS
    if (timerUs < reachedUs || stepsPerUs * lengthUs > budget) return null
    time.extraFaultUs = lengthUs
    return { round: drawRound(lengthUs), maxSteps: 2 * budget }
  }
  return { ...plan, drawExtraRound }
}

export function extraLengthUs(timerUs: number): number {
  return Math.ceil(EXTRA_LENGTH * timerUs) + LONGEST_SHORT_FAULT_US
}

/** Whether the protocol leaves the length of its faults to the simulator. */
export function outlastsAllTimers(program: Program): boolean {
  return program.definition.faults?.longestMs === undefined && longFaultKinds(program).length > 0
}

export function drawGapUs(program: Program, timersUs: readonly number[], random: Random): number {
  const longestUs = longestFaultUs(program)
  // Under the user's own bound, the gap between faults must let any shorter timer start again. Otherwise two faults would act as one.
  if (program.definition.faults?.longestMs !== undefined) return longestUs
  return Math.min(longestUs, SECOND + random.between(0, 3 * Math.max(0, ...timersUs)))
}

/** Returns the kinds that the protocol allows, each repeated by its weight. */
export function longFaultKinds(program: Program): LongFaultRound['kind'][] {
  if (program.definition.faults?.long === false || longestFaultUs(program) <= LONGEST_SHORT_FAULT_US) return []
  const allowed = allowedFaults(program)
  return (['partition', 'partition', 'pause', 'crash'] as const).filter((kind) => allowed[kind])
}

/** A fault that ends soon after a timeout leaves some nodes that have noticed it, and some that have not. */
export function drawLengthUs(random: Random, timersUs: readonly number[], longestUs: number): number {
  const us =
    timersUs.length > 0 && random.chance(0.7)
      ? random.pick(timersUs) * (1 + 2 * random.next() ** 2)
      : LONGEST_SHORT_FAULT_US * (longestUs / LONGEST_SHORT_FAULT_US) ** random.next()
  return Math.min(longestUs, Math.ceil(us / MS) * MS)
}
