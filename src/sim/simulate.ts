/** The simulator's entry point: runs one seed through its fault phase and recovery phase, and returns the verdict. */

import type { HistoryEvent } from '../history/event-types.ts'
import { withPureGlobals } from './invariants/determinism-guard.ts'
import type { HistoryCheckResult } from './invariants/history-checks.ts'
import { compareRuns, type StepDigest } from './invariants/replay-check.ts'
import type { RecordedAction } from './nemesis/fault-actions.ts'
import { describeRefusal } from './runner/refusal-log.ts'
import { type SimViolation, toViolation } from './runner/run-violation.ts'
import type { ScenarioChanges } from './runner/scenario.ts'
import type { RemarkedSeed } from './runner/seed-remarks.ts'
import { SimRun, type SimStats } from './runner/sim-run.ts'
import type { SimTest } from './sim-test.ts'
import type { SimulatedMode } from './simulation.ts'
import { changesOfSeed, drawSimTest } from './simulation.ts'
import { SimTrace } from './world/trace.ts'
import type { WorldObserver } from './world/world.ts'

export interface SimOptions {
  readonly mode: SimulatedMode
  readonly seed: number
  readonly bug?: string
  onRow?(row: string, atUs: number): void
  /** Whether the run has only the recovery phase. */
  readonly skipsFaultPhase?: boolean
  readonly changes?: ScenarioChanges
  onFaults?(actions: readonly RecordedAction[]): void
  /** Receives the run's history. `witness` holds the operations that prove a violation, and is empty if no history check failed. */
  onHistory?(history: readonly HistoryEvent[], witness: readonly HistoryEvent[]): void
  readonly observer?: WorldObserver
  /** Records no trace unless the seed fails, and then runs it again to get the trace's rows and hash. This is faster if most seeds pass. */
  readonly rowsOnDemand?: boolean
  /** Skips the second run, which checks that an object role is deterministic, unless the seed fails. */
  readonly repeatsOnlyFailure?: boolean
}

/** `thin`: too few operations succeeded, or a check lacked evidence. `unknown`: the run is undecided, and always says why. */
type SimOutcome =
  | { readonly verdict: 'valid' | 'invalid' | 'thin'; readonly whyUndecided?: undefined }
  | { readonly verdict: 'unknown'; readonly whyUndecided: string }

export type SimResult = SimOutcome & SimDetails

interface SimDetails extends RemarkedSeed {
  readonly scenario: string
  readonly violation?: SimViolation
  /** A hash of all events, equal for identical runs. Null if no trace was recorded. */
  readonly traceHash: string | null
  readonly stats: SimStats
}

const STEP_TAIL_ROWS = 60

/** Runs one seed. The same mode, seed and bug give the same result, byte for byte. */
export function simulate(options: SimOptions): SimResult {
  const test = drawTest(options)
  const first = runSeed(options, options.rowsOnDemand !== true, test)
  if (test.stepDigests === undefined) return withTrace(options, first)
  const isTrusted = options.repeatsOnlyFailure === true && first.violation === undefined
  if (isTrusted || first.refusal !== undefined) return { ...first, isRepeated: false }
  return { ...(repeatSeed(options, test.stepDigests, first) ?? withTrace(options, first)), isRepeated: true }
}

/** Adds the last rows of the trace to a violation. */
function withTrace(options: SimOptions, first: SimResult): SimResult {
  if (first.violation === undefined) return first
  const result = options.rowsOnDemand === true ? runSeed(options, true) : first
  const { violation } = result
  // A second run passes only if the code is nondeterministic. The failure still counts.
  if (violation === undefined) return first
  // The steps come from one more run, which an observer must not see.
  const isWatched = (options.onRow ?? options.observer) !== undefined
  const lacksSteps = options.mode.simulation.showsSteps === true && !isWatched && options.skipsFaultPhase !== true
  return lacksSteps ? { ...result, violation: { ...violation, tail: rowsUpTo(options, violation.atUs, STEP_TAIL_ROWS).rows } } : result
}

/** Runs a seed, and returns the last trace rows up to `untilUs` and the number of earlier rows omitted. */
export function rowsUpTo(options: SimOptions, untilUs: number, maxRows: number): { rows: string[]; omitted: number } {
  const rows: string[] = []
  let count = 0
  const onRow = (row: string, atUs: number): void => {
    if (atUs > Math.ceil(untilUs)) return
    count++
    if (rows.push(row) > 2 * maxRows) rows.splice(0, maxRows)
  }
  runSeed({ ...options, onRow }, true)
  return { rows: rows.slice(-maxRows), omitted: Math.max(0, count - maxRows) }
}

/** Runs the seed again, unobserved. Returns the result that replaces the first one, or null if the runs are equal. */
function repeatSeed(options: SimOptions, stepDigests: readonly StepDigest[], first: SimResult): SimResult | null {
  const { mode, seed, bug = 'none', skipsFaultPhase = false } = options
  const test = drawTest(options)
  const second = runSeed({ mode, seed, bug, skipsFaultPhase }, false, test)
  if (second.refusal !== undefined) return second
  const difference = compareRuns(
    { steps: stepDigests, brokenRule: first.violation?.invariant },
    { steps: test.stepDigests ?? [], brokenRule: second.violation?.invariant },
  )
  if (difference === null) return null
  const refusal = test.refusals?.unseeded ?? null
  const { violation: _, ...undecided } = first
  if (refusal !== null) return { ...undecided, verdict: 'unknown', refusal, whyUndecided: describeRefusal(refusal) }
  const violation = toViolation({ error: difference }, stepDigests.at(-1)?.atUs ?? 0, new SimTrace(null, false))
  return { ...first, verdict: 'invalid', whyUndecided: undefined, violation }
}

function drawTest({ mode, seed, changes }: SimOptions): SimTest {
  return drawSimTest(mode, seed, changesOfSeed(mode, seed, changes))
}

function runSeed(options: SimOptions, isTraced: boolean, test: SimTest = drawTest(options)): SimResult {
  const trace = new SimTrace(options.onRow ?? null, isTraced)
  const run = new SimRun({
    mode: options.mode,
    bug: options.bug ?? 'none',
    test,
    trace,
    skipsFaultPhase: options.skipsFaultPhase,
    observer: options.observer,
  })
  let violation: SimViolation | undefined
  let outcome: SimOutcome = { verdict: 'valid' }
  try {
    withPureGlobals(() => run.execute())
    const checkResult = test.checkHistory(run.history)
    if (checkResult?.verdict.verdict === 'invalid') violation = toViolation(checkResult, run.nowUs, trace)
    else if (checkResult !== null) outcome = outcomeOfOpenCheck(checkResult)
    else if (run.okUnderFaults < test.minOkOps) outcome = { verdict: 'thin' }
  } catch (error) {
    violation = toViolation({ error: test.explainError?.(error) ?? error }, run.nowUs, trace)
  }
  const { first: refusal = null, notes = [] } = test.refusals ?? {}
  if (refusal !== null) violation = undefined
  const whyUndecided = refusal === null ? (test.whyUndecided ?? null) : describeRefusal(refusal)
  if (violation !== undefined) outcome = { verdict: 'invalid' }
  else if (whyUndecided !== null) outcome = { verdict: 'unknown', whyUndecided }
  const hasRunToEnd = violation === undefined && refusal === null
  const evidence = hasRunToEnd ? withPureGlobals(() => test.evidence?.()) : undefined
  options.onFaults?.(run.faultActions)
  options.onHistory?.(run.history, violation?.witness ?? [])
  return {
    seed: options.seed,
    ...outcome,
    scenario: test.description,
    ...(violation && { violation }),
    ...(refusal !== null && { refusal }),
    ...(notes.length > 0 && { notes }),
    ...(test.scopeOf !== undefined && { scope: { ...test.scopeOf(run.longestFaultUs), ...evidence } }),
    traceHash: trace.hash(),
    stats: run.stats(),
  }
}

function outcomeOfOpenCheck({ check, verdict }: HistoryCheckResult): SimOutcome {
  return verdict.leftOut === undefined ? { verdict: 'unknown', whyUndecided: `${check} is undecided: ${verdict.why}` } : { verdict: 'thin' }
}
