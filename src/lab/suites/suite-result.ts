/** Builds the `SuiteResult` of a lab that was run or played. */

import { countSyntheticEvents } from '../../history/earlier-run-writes.ts'
import { pairOperations } from '../../history/operation-pairing.ts'
import { WRITE } from '../../models/id-workload.ts'
import { OutageTracker } from '../../report/outage.ts'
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
  readonly exercised: SuiteResult['exercised']
  readonly verdicts: SuiteResult['verdicts']
  readonly operations: SuiteResult['operations']
  readonly healthTimeline: readonly HealthSpan[]
  readonly outage?: SuiteResult['outage']
  readonly cut: EarlyEnd
  readonly folder: string | null
  readonly earlier?: readonly string[]
  readonly ms: number
}

export function buildSuiteResult(input: SuiteResultInput): SuiteResult {
  const { source, labRun, run, round, blocks, witness, checks, verdicts, operations, healthTimeline, cut, folder, earlier = [], ms } = input
  const { outOfScope = [], outage, exercised } = input
  const { file, lab } = source
  const { patience } = run
  const warnings = warningsOfFile(file, [
    ...(source.warnings ?? []),
    ...scriptWarnings(labRun),
    ...input.warnings,
    ...blocks.flatMap((block) => block.warnings),
  ])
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
    ...(outage !== undefined && { outage }),
    stalls: witness.stalls,
    incidents: witness.incidents,
    hostLoss: witness.hostLoss,
    cut,
    reproduce: reproductionCommand(file, String(run.seed), patience) + (input.strict === true && warnings.length > 0 ? ' --strict' : ''),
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

export function outageOf({ run }: { readonly run: Run }): SuiteResult['outage'] {
  if (run.mode.data?.http?.isApplication !== true) return undefined
  const tracker = new OutageTracker()
  for (const { f, invoke, completion, outcome } of pairOperations(run.history.events(), true))
    if (f === WRITE && completion !== null) tracker.add(invoke.time, completion.time, outcome === 'ok')
  return tracker.summary()
}
