/** Derives exit codes from results and errors. */
import { isLimit } from '../user-protocol/protocol-errors.ts'
import { type ExitCode, exit } from '../util/exit-code-table.ts'
import { conclude } from '../verdict/conclusion.ts'
import type { CaseStatus, CheckResult, Incident, RunResult, SuiteResult } from './result.ts'

const EXIT_OF_STATUS: Readonly<Record<CaseStatus, ExitCode>> = { ...exit, skipped: exit.passed }

/** Maps a check's result to a status. An inconclusive check is `unknown`, never passed or failed. */
export function statusOfCheck(check: CheckResult): 'passed' | 'failed' | 'unknown' {
  if (check.verdict === 'unknown') return 'unknown'
  return check.passed ? 'passed' : 'failed'
}

/** Returns the node crashes and health problems that no command of the lab explains. Any of them fails the lab. */
export function unexplainedIncidents({ incidents }: Pick<SuiteResult, 'incidents'>): readonly Incident[] {
  return incidents.filter(({ explained }) => explained === null)
}

/** Whether a lab or a run is strict, and has a warning of its own. */
export function hasStrictWarning({ warnings = [], strict }: Pick<SuiteResult, 'warnings' | 'strict'>): boolean {
  return strict === true && warnings.length > 0
}

export function exitOfSuite(suite: SuiteResult): number {
  const codes: number[] = suite.cases.map((one) => EXIT_OF_STATUS[one.status])
  codes.push(...suite.checks.map((check) => EXIT_OF_STATUS[statusOfCheck(check)]))
  if (unexplainedIncidents(suite).length > 0) codes.push(exit.failed)
  if (suite.cut === 'time-limit') codes.push(exit.timeLimit)
  if (suite.cut === 'interrupted') codes.push(exit.interrupted)
  return conclude({ codes, warnings: suite.warnings, strict: suite.strict })
}

/** Returns the word for how a suite ended, such as `passed`, `failed` or `skipped`. */
export function suiteLabel(suite: SuiteResult): string {
  return suite.skipped === undefined || hasStrictWarning(suite) ? exitCodeLabel(exitOfSuite(suite)) : 'skipped'
}

export function countSuites({ suites }: Pick<RunResult, 'suites'>, label: 'passed' | 'skipped'): number {
  return suites.filter((suite) => suiteLabel(suite) === label).length
}

export function exitOfRun(run: RunResult): number {
  // A run that skipped everything has shown nothing, so it must not pass. One part of a split CI run may, since `join` judges the whole.
  const ranNothing = run.suites.length > 0 && countSuites(run, 'skipped') === run.suites.length && run.shards?.length !== 1
  const codes = [
    ...(ranNothing ? [exit.environment] : []),
    ...run.suites.map(exitOfSuite),
    ...(run.unwritten === undefined ? [] : [exit.environment]),
    ...(run.missing === undefined ? [] : [exit.unknown]),
  ]
  return conclude({ codes, warnings: run.warnings, strict: run.strict })
}

export function exitCodeLabel(code: number): string {
  if (code === exit.timeLimit) return 'time limit'
  // A usage error ends no suite, so it has no label.
  return Object.entries(exit).find(([name, value]) => value === code && name !== 'usage')?.[0] ?? `exit ${code}`
}

const USAGE_ERROR_CODES: readonly unknown[] = ['usage', 'bad-history', 'unknown-model']

export function exitOfError(error: unknown): ExitCode {
  const code = error instanceof Error && 'code' in error ? error.code : null
  // A protocol whose files reach a limit as they load is not wrong for that.
  if (error instanceof Error && isLimit(error.cause)) return exit.unknown
  if (USAGE_ERROR_CODES.includes(code)) return exit.usage
  return code === 'invariant' ? exit.failed : exit.environment
}
