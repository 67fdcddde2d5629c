/** The simulator's entry point: runs one seed through its fault phase and recovery phase, and returns the verdict. */
import type { HistoryEvent } from '../history/event-types.ts'
import { withPureGlobals } from './invariants/determinism-guard.ts'
import { compareRuns } from './invariants/replay-check.ts'
import type { RecordedAction } from './nemesis/fault-actions.ts'
import { type SimViolation, toViolation } from './runner/run-violation.ts'
import type { ScenarioChanges } from './runner/scenario.ts'
import { SimRun, type SimStats } from './runner/sim-run.ts'
import type { SimTest } from './sim-test.ts'
import type { SimulatedMode } from './simulation.ts'
import { drawSimTest } from './simulation.ts'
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
}

export interface SimResult {
  readonly seed: number
  /** The run's outcome. `thin`: too few operations succeeded, or a check lacked evidence. `unknown`: it is undecided. */
  readonly verdict: 'valid' | 'invalid' | 'thin' | 'unknown'
  readonly scenario: string
  readonly violation?: SimViolation
  /** Why the verdict is `unknown`, if a directed scenario did not reach its end. */
  readonly whyUndecided?: string
  /** A hash of all events, equal for identical runs. Null if no trace was recorded. */
  readonly traceHash: string | null
  readonly stats: SimStats
}

const STEP_TAIL_ROWS = 60

/** Runs one seed. The same mode, seed and bug give the same result, byte for byte. */
export function simulate(options: SimOptions): SimResult {
  const isTraced = options.rowsOnDemand !== true
  const test = drawTest(options)
  const first = runSeed(options, isTraced, test)
  const difference = findDifference(options, test, first)
  if (difference !== null) return { ...first, verdict: 'invalid', violation: difference }
  if (first.violation === undefined) return first
  const result = isTraced ? first : runSeed(options, true)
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

/** If the test records its steps, runs the seed again, unobserved, and returns how the runs differ. */
function findDifference(options: SimOptions, { stepDigests }: SimTest, first: SimResult): SimViolation | null {
  if (stepDigests === undefined) return null
  const { mode, seed, bug = 'none', skipsFaultPhase = false } = options
  const test = drawTest(options)
  const second = runSeed({ mode, seed, bug, skipsFaultPhase }, false, test)
  const difference = compareRuns(
    { steps: stepDigests, brokenRule: first.violation?.invariant },
    { steps: test.stepDigests ?? [], brokenRule: second.violation?.invariant },
  )
  return difference && toViolation({ error: difference }, stepDigests.at(-1)?.atUs ?? 0, new SimTrace(null, false))
}

function drawTest({ mode, seed, changes }: SimOptions): SimTest {
  return drawSimTest(mode, seed, changes)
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
  let passVerdict: 'valid' | 'thin' | 'unknown' = 'valid'
  try {
    withPureGlobals(() => run.execute())
    const checkResult = test.checkHistory(run.history)
    if (checkResult?.verdict.verdict === 'invalid') violation = toViolation(checkResult, run.nowUs, trace)
    else if (checkResult !== null) passVerdict = checkResult.verdict.leftOut === undefined ? 'unknown' : 'thin'
    else if (run.okUnderFaults < test.minOkOps) passVerdict = 'thin'
  } catch (error) {
    violation = toViolation({ error: test.explainError?.(error) ?? error }, run.nowUs, trace)
  }
  const whyUndecided = violation === undefined ? (test.whyUndecided ?? null) : null
  const verdict = violation !== undefined ? 'invalid' : whyUndecided !== null ? 'unknown' : passVerdict
  options.onFaults?.(run.faultActions)
  options.onHistory?.(run.history, violation?.witness ?? [])
  return {
    seed: options.seed,
    verdict,
    scenario: test.description,
    ...(violation && { violation }),
    ...(whyUndecided !== null && { whyUndecided }),
    traceHash: trace.hash(),
    stats: run.stats(),
  }
}
