/** Builds the table of a failover suite: one row for each fault, with what the users of the application saw. */

import { basename } from 'node:path'
import { NO_DUPLICATES, NOTHING_LOST, WORK_COMPLETES } from '../models/id-workload.ts'
import { suiteLabel, unexplainedIncidents } from './exit-codes.ts'
import { formatReportDuration } from './formats/reporter-phrases.ts'
import type { NamedVerdict, SuiteResult } from './result.ts'
import { runName } from './run-name.ts'
import type { Table, TableLayout } from './table.ts'

const FAILOVER_COLUMNS = ['recovered', 'outage', 'db-down', 'lost', 'doubled', 'hung', 'crashes']

const NOT_JUDGED = '–'
const UNKNOWN = '?'
const WORKER_CURE =
  'A worker must fetch jobs again after a reconnect, and its blocking requests need a timeout too. Try the newest version of the queue library.'
const CRASH_CURE = 'Handle the error that ended the process. If a supervisor restarts it in production, add --app-restart always.'

/** Whether every lab tests an application, and names a cure for its failure. */
export function isFailoverSuite(suites: readonly SuiteResult[]): boolean {
  return suites.length > 0 && suites.every(({ cure, settings }) => cure !== undefined && settings.app !== undefined)
}

export function failoverTable(suites: readonly SuiteResult[], layout: TableLayout): Table {
  const hasSeveralModes = new Set(suites.map(runName)).size > 1
  const nameOf = (suite: SuiteResult): string => `${hasSeveralModes ? `${runName(suite)}/` : ''}${basename(suite.file, '.md')}`
  const head = layout === 'text' ? ['fault', 'result', ...FAILOVER_COLUMNS] : ['fault', 'mode', 'result', ...FAILOVER_COLUMNS, 'advice']
  const rows = suites.map((suite) => {
    const cells = [suiteLabel(suite), ...failoverCells(suite)]
    return layout === 'text' ? [nameOf(suite), ...cells] : [suite.title, runName(suite), ...cells, adviceOf(suite).join(' ')]
  })
  return { kind: 'failover', title: null, head, rows, notes: [] }
}

/** Returns one cell for each of FAILOVER_COLUMNS. */
function failoverCells(suite: SuiteResult): readonly string[] {
  const { outage, writeCounts } = suite
  if (outage === undefined || writeCounts === undefined) return FAILOVER_COLUMNS.map(() => NOT_JUDGED)
  return [
    recoveryCell(suite),
    `${outage.hasEnded ? '' : '>'}${formatReportDuration(outage.ms)}${outage.unclear === undefined ? '' : UNKNOWN}`,
    outage.databaseMs === undefined ? NOT_JUDGED : formatReportDuration(outage.databaseMs),
    countCell(suite, NOTHING_LOST, writeCounts.lost),
    countCell(suite, NO_DUPLICATES, writeCounts.doubled),
    // The writes that were waiting at ctrl-C might still have been answered.
    suite.cut === 'none' ? String(writeCounts.hung) : UNKNOWN,
    String(suite.crashes ?? unexplainedDeaths(suite)),
  ]
}

/** Returns what to tell the user about a lab that did not pass, apart from the evidence. */
export function adviceOf(suite: SuiteResult): readonly string[] {
  const label = suiteLabel(suite)
  const stopped = suite.prerequisite === true && !['passed', 'skipped', 'interrupted'].includes(label)
  const cure = suite.cure !== undefined && (stopped || (label === 'failed' && hasViolation(suite))) ? [`usual cure: ${suite.cure}`] : []
  if (cure.length > 0 && hasStalled(suite)) cure.push(WORKER_CURE)
  if (cure.length > 0 && suite.crashes && unexplainedDeaths(suite) > 0) cure.push(CRASH_CURE)
  return stopped ? [...cure, 'The labs after this one do not run until it passes.'] : cure
}

/** A lab can also fail at a step that only prepares the test, such as a fault that is refused. No cure applies then. */
function hasViolation(suite: SuiteResult): boolean {
  const isInvalid = [...suite.verdicts, ...suite.checks].some(({ verdict }) => verdict === 'invalid')
  return isInvalid || recoveryCell(suite) === 'no' || unexplainedDeaths(suite) > 0
}

function unexplainedDeaths(suite: SuiteResult): number {
  return unexplainedIncidents(suite).filter(({ kind }) => kind === 'death').length
}

function recoveryCell(suite: SuiteResult): string {
  const { recovered = NOT_JUDGED } = suite
  if (recovered !== 'no' && hasStalled(suite)) return 'stalled'
  return recovered === 'unknown' ? UNKNOWN : recovered
}

function hasStalled(suite: SuiteResult): boolean {
  return verdictOf(suite, WORK_COMPLETES) === 'invalid'
}

function verdictOf({ verdicts, checks }: SuiteResult, check: string): NamedVerdict['verdict'] | undefined {
  return [...verdicts, ...checks].findLast(({ name }) => name === check)?.verdict
}

/** The count is that of the last read. If only another copy's read showed the violation, the cell has no number. */
function countCell(suite: SuiteResult, check: string, count: number): string {
  const verdict = verdictOf(suite, check)
  if (verdict === 'invalid') return count > 0 ? String(count) : 'yes'
  return verdict === undefined ? NOT_JUDGED : verdict === 'valid' ? '0' : UNKNOWN
}
