/** Builds the `SuiteResult` of a lab that was run or played. */

import { isLost, listedWrites } from '../../checkers/application/listed-writes.ts'
import { countSyntheticEvents } from '../../history/earlier-run-writes.ts'
import { pairOperations } from '../../history/operation-pairing.ts'
import { WRITE } from '../../models/id-workload.ts'
import { OutageTracker, SLOW_NS } from '../../report/outage.ts'
import type { CheckResult, EarlyEnd, HealthSpan, SuiteResult } from '../../report/result.ts'
import { type LabWarning, warningsOfFile } from '../../report/warning.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import { scriptWarnings } from '../exercised/script-warnings.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import type { Run } from '../run/run.ts'
import type { RunOptions } from '../run/run-options.ts'
import type { BlockState } from './block-state.ts'
import type { IncidentCollector } from './incident-collector.ts'
import type { LabSource } from './lab-loader.ts'

export type ApplicationResult = Pick<SuiteResult, 'outage' | 'writeCounts'>

export interface SuiteResultInput {
  readonly source: LabSource
  readonly labRun: LabRun
  readonly run: RunOptions
  readonly round: number
  readonly blocks: readonly BlockState[]
  readonly witness: IncidentCollector
  readonly checks: readonly CheckResult[]
  readonly outOfScope?: readonly string[]
  /** The session's warnings. Those of the blocks are added to them. */
  readonly warnings: readonly LabWarning[]
  /** Whether the caller demands strictness. The lab's front matter can demand it too. */
  readonly strict?: boolean | undefined
  readonly appFlags?: string | undefined
  readonly exercised: SuiteResult['exercised']
  readonly verdicts: SuiteResult['verdicts']
  readonly operations: SuiteResult['operations']
  readonly healthTimeline: readonly HealthSpan[]
  readonly application?: ApplicationResult
  readonly cut: EarlyEnd
  readonly folder: string | null
  readonly earlier?: readonly string[]
  readonly ms: number
}

export function buildSuiteResult(input: SuiteResultInput): SuiteResult {
  const { source, labRun, run, round, blocks, witness, checks, verdicts, operations, healthTimeline, cut, folder, earlier = [], ms } = input
  const { outOfScope = [], application, exercised, appFlags = '' } = input
  const { file, lab } = source
  const { patience } = run
  const warnings = warningsOfFile(file, [
    ...(source.warnings ?? []),
    ...scriptWarnings(labRun),
    ...input.warnings,
    ...blocks.flatMap((block) => block.warnings),
  ])
  const strictFlag = input.strict === true && warnings.length > 0 ? ' --strict' : ''
  return {
    file,
    title: lab.title,
    mode: labRun.mode,
    nodes: run.nodes,
    seed: String(run.seed),
    settings: Object.fromEntries(run.given.map(({ name, value }) => [name, value])),
    round,
    cases: blocks.map((block) => block.result(witness.stalls)),
    checks,
    ...(outOfScope.length === 0 ? {} : { outOfScope }),
    ...(warnings.length > 0 && { warnings }),
    ...((input.strict === true || lab.strict) && { strict: true }),
    ...(exercised !== undefined && { exercised }),
    verdicts,
    operations,
    ribbon: healthTimeline,
    ...application,
    ...(lab.cure !== undefined && { cure: lab.cure }),
    ...(lab.prerequisite && { prerequisite: true }),
    stalls: witness.stalls,
    incidents: witness.incidents,
    hostLoss: witness.hostLoss,
    cut,
    reproduce: reproductionCommand(file, String(run.seed), patience) + strictFlag + appFlags,
    folder,
    ...(earlier.length === 0 ? {} : { earlier }),
    ms,
  }
}

export function reproductionCommand(file: string, seed: string, patience: number): string {
  return `splitbrain run ${shellQuote(file)} --seed ${seed}${patience === 1 ? '' : ` --patience ${patience}`}`
}

/** Counts the operations of the user and the load generator since the last `reset`, by outcome. */
export function operationCountsOf({ run }: { readonly run: Run }): SuiteResult['operations'] {
  const history = run.history.events()
  const count = (type: 'ok' | 'fail' | 'info'): number => history.count(type) - countSyntheticEvents(history, type)
  return { ok: count('ok'), fail: count('fail'), info: count('info') }
}

export function healthTimelineOf({ run }: { readonly run: Run }, fromNs: number): HealthSpan[] {
  return run.health.timeline.since(fromNs, run.clock.nowNs()).map(({ state, fromNs, toNs }) => ({ state, ms: (toNs - fromNs) / 1e6 }))
}

/** Returns what the users of the application saw; nothing if no write went through one. */
export function applicationResultOf({ run }: { readonly run: Run }): ApplicationResult {
  if (run.mode.data?.http?.isApplication !== true) return {}
  const tracker = new OutageTracker()
  let [hung, unclear] = [0, 0]
  const operations = pairOperations(run.history.events(), true)
  const endNs = Math.min(run.history.recorder.completeUpToNs, run.clock.nowNs())
  for (const { f, invoke, completion, outcome } of operations) {
    // A lab may end while its load runs. A write that is still open then counts if it is already slow.
    if (f !== WRITE || (completion === null && endNs - invoke.time <= SLOW_NS)) continue
    tracker.add(invoke.time, completion?.time ?? endNs, outcome === 'ok')
    if (completion === null || completion.error === 'timeout') hung++
    if (completion?.facts?.unclear !== undefined) unclear++
  }
  const outage = tracker.summary()
  if (outage === undefined) return {}
  const writes = listedWrites(run.history.events())
  const writeCounts = { lost: writes.filter(isLost).length, doubled: writes.filter(({ count }) => count > 1).length, hung }
  return { outage: unclear === 0 ? outage : { ...outage, unclear }, writeCounts }
}
