/** Runs a schedule file as a regression test, with a result in the form of a lab's. */

import { setImmediate as nextTask } from 'node:timers/promises'
import type { LoadedSchedule } from '../modes/load-schedule.ts'
import { warningsOfGaps } from '../report/protocol-warnings.ts'
import type { CaseResult, RunEvent, SuiteResult } from '../report/result.ts'
import { warningsOfFile } from '../report/warning.ts'
import { formatDeparture, runRegressionTest } from '../sim/schedule/regression-test.ts'
import { commandHint, shellQuote } from '../util/io/command-hint.ts'
import { gapsOf } from '../verdict/protocol-evidence.ts'
import { scheduleTitle } from './test-loader.ts'

interface ScheduleTask {
  readonly schedule: LoadedSchedule
  readonly round: number
  readonly of: number | null
  readonly strict?: boolean | undefined
}

export async function runScheduleSuite(
  { schedule: loaded, round, of, strict = true }: ScheduleTask,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<SuiteResult> {
  const { file, bug, lines, schedule } = loaded
  const heading = { file, title: scheduleTitle(loaded), mode: loaded.mode.name, round }
  report({ type: 'suite-start', ...heading, of })
  const startMs = performance.now()
  const result = runRegressionTest(loaded)
  const ms = performance.now() - startMs
  // The replay is synchronous, so a signal's handler can run only now.
  await nextTask()
  const { status, why, run } = result
  const departure = formatDeparture(result)
  const debug = `step by step: ${commandHint(`splitbrain debug ${shellQuote(file)}`)}`
  const replay: CaseResult = {
    ...{ file, status, ms, commands: [], events: [], stalls: [] },
    line: lines[result.departure?.at ?? lines.length - 1] ?? 1,
    heading: 'the saved steps, and the recovery after them',
    why: status === 'passed' ? null : [why, ...departure, debug].join('\n'),
  }
  report({ type: 'case-end', mode: heading.mode, result: replay })
  const count = (type: string): number => run.run.history.filter((event) => event.type === type).length
  const warnings = warningsOfFile(file, warningsOfGaps(gapsOf(result, 'part')))
  const suite: SuiteResult = {
    ...{ ...heading, nodes: run.test.scenario.nodes.length, seed: String(schedule.seed), settings: bug === 'none' ? {} : { bug } },
    ...{ cases: [replay], checks: [], verdicts: [], ribbon: [], stalls: [], incidents: [], hostLoss: [], folder: null, ms },
    ...(departure.length > 0 && { departure }),
    ...(warnings.length > 0 && { warnings }),
    ...(strict && { strict }),
    operations: { ok: count('ok'), fail: count('fail'), info: count('info') },
    cut: signal.aborted ? 'interrupted' : 'none',
    reproduce: `splitbrain sim --schedule ${shellQuote(file)}${strict ? '' : ' --no-strict'}`,
  }
  report({ type: 'suite-end', result: suite })
  return suite
}
