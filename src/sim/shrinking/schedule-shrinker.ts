/** Shrinks a failing schedule, or the run of a failing seed, to a short schedule that violates the same rule. */
import { type Random, seededRandom } from '../../protocol/random.ts'
import { type Interruptible, runWithPauses } from '../runner/interruptible.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import type { ScenarioChanges } from '../runner/scenario.ts'
import { idleFormOf, withFinalRequests } from '../schedule/idle-recovery.ts'
import { recordRecovery, violationOf, withEverMoreSteps, withoutRecovery } from '../schedule/recovery-steps.ts'
import type { ScheduleInMode } from '../schedule/saved-schedule.ts'
import type { Schedule } from '../schedule/schedule.ts'
import { scheduleOfSeed } from '../schedule/seed-schedule.ts'
import type { SimulatedMode } from '../simulation.ts'
import { orderCausally } from './causal-order.ts'
import { sampleChains } from './chain-sampling.ts'
import { pinRequests, removeClients, removeNodes, resetSettings } from './cluster-passes.ts'
import { removeFaults } from './fault-removal.ts'
import { searchNearby } from './local-search.ts'
import { withInstantSync, without } from './plan.ts'
import { PlanRunner } from './plan-runner.ts'
import {
  editSteps,
  mergeTimers,
  removeChains,
  removeGroups,
  removePairs,
  removeSingles,
  removeWindows,
  truncate,
} from './removal-passes.ts'
import { type Pass, ShrinkState } from './shrink-state.ts'
import { StuckState } from './stuck-state.ts'
import { separateTimers } from './timer-separation.ts'

export const DEFAULT_LIMIT_MS = 30_000
const PAIR_REACH = 4
/** The part of the time that the first shrinking of a stuck run may take. */
const FIRST_SHARE = 0.5
/** The work of the second shrinking is mostly the turns of the recovery phase, which cost less than the steps of a schedule. */
const STUCK_WORK_FACTOR = 3
/** If the second shrinking leaves more steps, the first result explains more, though its recovery phase hides some of the failure. */
const MAX_READABLE_STEPS = 300
/** The search ends when this many runs for each step of the trace have found no shorter one. */
const SEARCH_RUNS_PER_STEP = 80
/** On the fast engine a short trace gets more runs, up to a total that takes some tenths of a second. */
const ENGINE_SEARCH_RUNS = { perStep: 240, total: 2_500 }

export interface ShrinkProgress {
  /** The steps of the shortest schedule so far, and of the first one. */
  readonly steps: number
  readonly stepsBefore: number
  readonly runs: number
}

export interface ScheduleShrinkOptions {
  readonly mode: SimulatedMode
  readonly bug?: string | undefined
  /** Default: `DEFAULT_LIMIT_MS`. */
  readonly limitMs?: number | undefined
  /** Like `limitMs`, but in simulated steps, so that the search stops at the same point on every machine. */
  readonly limitWork?: number | undefined
  /** Ends the search, which then returns the shortest schedule so far. */
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((progress: ShrinkProgress) => void) | undefined
}

export interface ShrunkSchedule extends ShrinkProgress {
  /** Its `changes` may differ from those of the first schedule, as when it has fewer nodes. */
  readonly schedule: Schedule
  readonly violation: SimViolation
  /** Why the search ended. It gives the same schedule every time only if it has `finished`, or `isOutOfWork`. */
  readonly ended: 'finished' | 'limit' | 'aborted'
  readonly isOutOfWork: boolean
}

type Shrinking = ScheduleShrinkOptions & { readonly schedule: Schedule }

/** Returns null if the schedule violates no rule. The steps of the recovery phase that the violation needs become ordinary ones. */
export async function shrinkSchedule(options: Shrinking): Promise<ShrunkSchedule | null> {
  const { mode, bug, schedule, limitMs = DEFAULT_LIMIT_MS } = options
  const endMs = performance.now() + limitMs
  const plain = withoutRecovery({ mode, bug, schedule })
  const stuck = plain === null ? await shrinkStuck(options, endMs) : null
  return stuck ?? shrinkAsGiven({ ...options, schedule: plain ?? schedule, limitMs: endMs - performance.now() }, null)
}

/**
 * Shrinks a stuck run in its idle form, twice. The first time finds a short way to the point of no return. The second has the recovery's
 * steps from there to the stuck state too. Returns null if there is no idle form, or if the result is no violation under final requests.
 */
async function shrinkStuck(options: Shrinking, endMs: number): Promise<ShrunkSchedule | null> {
  const { mode, bug, signal, limitWork = Number.POSITIVE_INFINITY } = options
  const leftMs = (): number => endMs - performance.now()
  const idle = await runWithPauses(idleFormOf(options), signal)
  const first = idle && (await shrinkAsGiven({ ...options, schedule: idle, limitMs: FIRST_SHARE * leftMs() }, null))
  if (first === null) return null
  const reaching = await runWithPauses(reachingStuckState({ mode, bug, schedule: first.schedule }), signal)
  const limits = { limitMs: leftMs(), limitWork: STUCK_WORK_FACTOR * limitWork }
  const second = reaching && (await shrinkAsGiven({ ...options, ...limits, schedule: reaching.schedule }, reaching.stuck))
  const both = second && { ...second, stepsBefore: Math.max(first.stepsBefore, second.stepsBefore), runs: first.runs + second.runs }
  for (const shrunk of both === null || both.steps > Math.max(first.steps, MAX_READABLE_STEPS) ? [first] : [both, first]) {
    const schedule = withFinalRequests({ mode, bug, schedule: shrunk.schedule }, shrunk.violation.invariant)
    const violation = schedule && violationOf({ mode, bug, schedule })
    if (schedule !== null && violation !== null) return { ...shrunk, schedule, violation }
  }
  return null
}

function* reachingStuckState(idle: ScheduleInMode): Interruptible<{ readonly schedule: Schedule; readonly stuck: StuckState } | null> {
  yield
  const stuck = new StuckState(idle)
  for (const schedule of withEverMoreSteps(idle.schedule, recordRecovery(idle)?.steps ?? [])) {
    yield
    if (PlanRunner.of(idle.mode, idle.bug ?? 'none', schedule, stuck) !== null) return { schedule, stuck }
  }
  return null
}

async function shrinkAsGiven(options: Shrinking, stuck: StuckState | null): Promise<ShrunkSchedule | null> {
  const { mode, bug = 'none', schedule, limitMs = DEFAULT_LIMIT_MS, limitWork = Number.POSITIVE_INFINITY, signal, onProgress } = options
  const endMs = performance.now() + limitMs
  const runner = PlanRunner.of(mode, bug, schedule, stuck)
  if (runner === null) return null
  const state = new ShrinkState(mode, runner)
  const progress = (): ShrinkProgress => ({ steps: state.best.steps.length, stepsBefore: state.original.steps.length, runs: state.runs })
  function* withinLimits(search: Pass): Pass<ShrunkSchedule['ended']> {
    while (performance.now() < endMs && state.cost < limitWork) {
      if (search.next().done === true) return 'finished'
      yield
    }
    return 'limit'
  }
  const ended = (await runWithPauses(withinLimits(reduce(state)), signal, () => onProgress?.(progress()))) ?? 'aborted'
  const isOutOfWork = state.cost >= limitWork
  state.confirmBest()
  if (ended === 'finished' || state.steps.at(-1)?.choice.does !== 'recover') await runWithPauses(orderCausally(state))
  await runWithPauses(separateTimers(state, { mode, bug, seed: schedule.seed }), signal)
  const { steps, changes, violation } = state.confirmed
  const start = { seed: schedule.seed, ...(Object.keys(changes).length > 0 && { changes }) }
  return { schedule: { ...start, choices: steps.map(({ choice }) => choice) }, violation, ...progress(), ended, isOutOfWork }
}

/** Runs the passes: first that for faults, and then those that remove much in few runs, since a run costs as much as the trace is long. */
function* reduce(state: ShrinkState): Pass {
  // A violation in a `start` handler comes before the first step.
  if (state.steps.length === 0) return
  const random = seededRandom('shrink')
  yield* state.onEngine(() => removeFaults(state, Number.POSITIVE_INFINITY))
  yield* state.onEngine(() => truncate(state))
  for (let pieces = 2; pieces < state.steps.length;) pieces = yield* state.onEngine(() => coarseRound(state, random, pieces))
  for (let length = Number.POSITIVE_INFINITY; state.steps.length < length;) {
    length = yield* state.onEngine(() => fineRound(state, random))
    if (state.steps.length === length && length > 1) yield* state.searchOnEngine(searchNearby(state, random, searchRuns(state)))
    if (state.steps.length === length) yield* state.onEngine(() => removePairs(state, PAIR_REACH))
  }
  // The engine can miss a violation, above all in the recovery phase, and then keeps a needless step.
  if (state.hasEngine && !state.trustsEngine()) yield* removeSingles(state)
}

function searchRuns(state: ShrinkState): number {
  const { length } = state.steps
  const onEngine = state.trustsEngine() ? Math.min(ENGINE_SEARCH_RUNS.perStep * length, ENGINE_SEARCH_RUNS.total) : 0
  return Math.max(SEARCH_RUNS_PER_STEP * length, onEngine)
}

/** Edits the trace in this many pieces, and returns the number for the next round. */
function* coarseRound(state: ShrinkState, random: Random, pieces: number): Pass<number> {
  yield* sampleChains(state, random, 4 * pieces)
  const { length } = state.steps
  // A fault may have been needed only by the steps that are gone.
  yield* removeFaults(state, 8 * pieces)
  yield* editSteps(state, withInstantSync, pieces / 2)
  yield* mergeTimers(state, pieces / 2)
  yield* removeGroups(state, 0.25 / pieces)
  yield* removeChains(state, pieces)
  yield* removeWindows(state, Math.ceil(state.steps.length / pieces))
  yield* pinRequests(state, false)
  yield* removeNodes(state)
  return state.steps.length > 0.7 * length ? 2 * pieces : pieces
}

/** Edits single steps. Returns the length at which no single step could be removed; a shorter trace deserves another round. */
function* fineRound(state: ShrinkState, random: Random): Pass<number> {
  yield* removeSingles(state)
  const { length } = state.steps
  yield* editSteps(state, withInstantSync, 2 * length)
  yield* editSteps(state, (step) => without(step, 'atUs'), 2 * length)
  yield* mergeTimers(state, length)
  yield* removeClients(state)
  yield* resetSettings(state, true)
  yield* pinRequests(state, true)
  yield* removeNodes(state)
  if (state.steps.length === length) yield* removeChains(state, length)
  if (state.steps.length === length) yield* sampleChains(state, random, 2 * length)
  return length
}

/** Returns null if the seed violates no rule, or if no schedule repeats its violation. */
export async function shrinkSeedToSchedule(
  options: ScheduleShrinkOptions & { readonly seed: number; readonly changes?: ScenarioChanges | undefined },
): Promise<ShrunkSchedule | null> {
  const { mode, seed, bug = 'none', changes } = options
  const { schedule, repeats } = scheduleOfSeed({ mode, seed, bug, ...(changes !== undefined && { changes }) })
  return repeats ? shrinkSchedule({ ...options, schedule }) : null
}
