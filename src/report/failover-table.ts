/** Builds the table of a failover suite: one row for each fault, with what the users of the application saw. */

import { basename } from 'node:path'
import { NO_DUPLICATES, NOTHING_LOST, READ_RECOVERS, WORK_COMPLETES } from '../models/id-workload.ts'
import { suiteLabel, unexplainedIncidents } from './exit-codes.ts'
import { describeEarlyEnd, failureSummary, formatReportDuration, withoutLog } from './formats/reporter-phrases.ts'
import type { NamedVerdict, SuiteResult } from './result.ts'
import { runName } from './run-name.ts'
import type { Table, TableLayout } from './table.ts'

const FAILOVER_COLUMNS = ['recovered', 'outage', 'db-down', 'lost', 'doubled', 'hung', 'crashes']

const NOT_JUDGED = '–'
const UNKNOWN = '?'

const LEGEND = [
  'recovered: whether the writes and the read succeeded again after every fault; "stalled" means that jobs were taken, but not finished.',
  'outage: the time in which writes failed or were slow; ">" marks one that had not ended.',
  'db-down: the time in which the primary itself took no writes.',
  'lost: acknowledged writes that the last read lacks.',
  'doubled: writes that the last read lists more than once.',
  'hung: writes that never got an answer.',
  'crashes: how often a process of the application ended by itself.',
  `"${UNKNOWN}" means that the lab could not tell, and "${NOT_JUDGED}" that it did not judge.`,
]

/** Whether every lab tests an application, and has the key `cure`. */
export function isFailoverSuite(suites: readonly SuiteResult[]): boolean {
  return suites.length > 0 && suites.every(({ cure, settings }) => cure !== undefined && settings.app !== undefined)
}

export function failoverTable(suites: readonly SuiteResult[], layout: TableLayout): Table {
  const hasSeveralModes = new Set(suites.map(runName)).size > 1
  const nameOf = (suite: SuiteResult): string => `${hasSeveralModes ? `${runName(suite)}/` : ''}${basename(suite.file, '.md')}`
  const head = layout === 'text' ? ['fault', 'result', ...FAILOVER_COLUMNS] : ['fault', 'mode', 'result', ...FAILOVER_COLUMNS, 'advice']
  const rows = suites.map((suite) => {
    const cells = [suiteLabel(suite), ...failoverCells(suite)]
    return layout === 'text' ? [nameOf(suite), ...cells] : [suite.title, runName(suite), ...cells, adviceCell(suite)]
  })
  return { kind: 'failover', title: null, head, rows, notes: layout === 'text' ? [] : LEGEND }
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

/** Says why a lab did not pass, and what to do. */
function adviceCell(suite: SuiteResult): string {
  const found = (suite.diagnoses ?? []).map(({ seen, cure }) => `Seen: ${seen}. Cure: ${cure}`)
  return [...(found.length > 0 ? found : reasonOf(suite)), ...remarksOf(suite)].join(' ')
}

/** Returns the first reason for which a lab did not pass, if it did not. */
function reasonOf(suite: SuiteResult): readonly string[] {
  const reasons = [
    ...suite.cases.filter(({ status }) => status !== 'passed' && status !== 'skipped').map(failureSummary),
    ...suite.checks.filter(({ passed }) => !passed).map(({ name, why }) => `${name}: ${why}`),
    ...unexplainedIncidents(suite).map(({ text }) => text),
    describeEarlyEnd(suite)?.why,
  ]
  return reasons[0] === undefined ? [] : [withoutLog(reasons[0]).replace(/\.?$/, '.')]
}

/** Returns what follows the diagnoses of a lab that did not pass: its own cure, and whether it stops the others. */
export function remarksOf(suite: SuiteResult): readonly string[] {
  const { cure = '', diagnoses } = suite
  const label = suiteLabel(suite)
  const stopped = suite.prerequisite === true && !['passed', 'skipped', 'interrupted'].includes(label)
  const isOwn = cure !== '' && cure !== diagnoses?.[0]?.cure
  const own = isOwn && (stopped || (label === 'failed' && hasViolation(suite))) ? [`usual cure: ${cure}`] : []
  return stopped ? [...own, 'The labs after this one do not run until it passes.'] : own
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
  if (verdictOf(suite, READ_RECOVERS) === 'invalid') return 'no'
  if (recovered !== 'no' && hasStalled(suite)) return 'stalled'
  return recovered === 'unknown' ? UNKNOWN : recovered
}

function hasStalled(suite: SuiteResult): boolean {
  return verdictOf(suite, WORK_COMPLETES) === 'invalid'
}

export function verdictOf({ verdicts, checks }: SuiteResult, check: string): NamedVerdict['verdict'] | undefined {
  return [...verdicts, ...checks].findLast(({ name }) => name === check)?.verdict
}

/** The count is that of the last read. If only another copy's read showed the violation, the cell has no number. */
function countCell(suite: SuiteResult, check: string, count: number): string {
  const verdict = verdictOf(suite, check)
  if (verdict === 'invalid') return count > 0 ? String(count) : 'yes'
  return verdict === undefined ? NOT_JUDGED : verdict === 'valid' ? '0' : UNKNOWN
}
