/** Builds the table of a failover suite: one row for each fault, with what the users of the application saw. */
import { basename } from 'node:path'
import { suiteLabel, unexplainedIncidents } from './exit-codes.ts'
import { formatReportDuration } from './formats/reporter-phrases.ts'
import type { CommandResult, RunResult, SuiteResult } from './result.ts'

export const FAILOVER_COLUMNS = ['recovered', 'outage', 'lost', 'doubled', 'hung', 'crashes']

const NOT_JUDGED = '–'
const UNKNOWN = '?'

/** Whether every lab tests an application, and names a cure for its failure. */
export function isFailoverSuite({ suites }: Pick<RunResult, 'suites'>): boolean {
  return suites.length > 0 && suites.every(({ cure, settings }) => cure !== undefined && settings.app !== undefined)
}

/** Returns the cells of a text table, header first. */
export function failoverTableOf({ suites }: Pick<RunResult, 'suites'>): readonly (readonly string[])[] {
  const hasSeveralModes = new Set(suites.map(({ mode }) => mode)).size > 1
  const nameOf = ({ file, mode }: SuiteResult): string => `${hasSeveralModes ? `${mode}/` : ''}${basename(file, '.md')}`
  return [['fault', 'result', ...FAILOVER_COLUMNS], ...suites.map((suite) => [nameOf(suite), suiteLabel(suite), ...failoverCells(suite)])]
}

/** Returns one cell for each of FAILOVER_COLUMNS. */
export function failoverCells(suite: SuiteResult): readonly string[] {
  const { outage, writeCounts } = suite
  if (outage === undefined || writeCounts === undefined) return FAILOVER_COLUMNS.map(() => NOT_JUDGED)
  return [
    recoveryCell(suite),
    `${formatReportDuration(outage.ms)}${outage.unclear === undefined ? '' : UNKNOWN}`,
    countCell(suite, 'nothing-lost', writeCounts.lost),
    countCell(suite, 'no-duplicates', writeCounts.doubled),
    String(writeCounts.hung),
    String(crashesOf(suite)),
  ]
}

/** Returns what to tell the user about a lab that did not pass, apart from the evidence. */
export function adviceOf(suite: SuiteResult): readonly string[] {
  const label = suiteLabel(suite)
  const stopped = suite.prerequisite === true && !['passed', 'skipped', 'interrupted'].includes(label)
  const cure = suite.cure !== undefined && (stopped || (label === 'failed' && hasViolation(suite))) ? [`usual cure: ${suite.cure}`] : []
  return stopped ? [...cure, 'The labs after this one do not run until it passes.'] : cure
}

/** A lab can also fail at a step that only prepares the test, such as a fault that is refused. No cure applies then. */
function hasViolation(suite: SuiteResult): boolean {
  const isInvalid = [...suite.verdicts, ...suite.checks].some(({ verdict }) => verdict === 'invalid')
  return isInvalid || recoveryCell(suite) === 'no' || crashesOf(suite) > 0
}

/** Counts the processes that ended by themselves. */
function crashesOf(suite: SuiteResult): number {
  return unexplainedIncidents(suite).filter(({ kind }) => kind === 'death').length
}

/** A lab that ended at a fault may have left out a later `expect recovered`. One that ended at a check had stopped its load by then. */
function recoveryCell({ cases }: SuiteResult): string {
  const isRecovery = ({ command }: CommandResult): boolean => /^expect\s+recovered\b/.test(command)
  const stopped = cases.find(({ status }) => status !== 'passed')
  const failed = stopped?.commands[stopped.failedIndex ?? -1]
  if (failed !== undefined && isRecovery(failed)) return stopped?.status === 'failed' ? 'no' : UNKNOWN
  if (stopped !== undefined && !failed?.verdicts?.length) return UNKNOWN
  return cases.some(({ commands }) => commands.some(isRecovery)) ? 'yes' : NOT_JUDGED
}

/** The count is that of the last read. If only another copy's read showed the violation, the cell has no number. */
function countCell({ verdicts, checks }: SuiteResult, check: string, count: number): string {
  const verdict = [...verdicts, ...checks].findLast(({ name }) => name === check)?.verdict
  if (verdict === 'invalid') return count > 0 ? String(count) : 'yes'
  return verdict === undefined ? NOT_JUDGED : verdict === 'valid' ? '0' : UNKNOWN
}
