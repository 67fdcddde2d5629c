/** Builds the table that compares the configurations of a lab: a row for each configuration and period, with its service and its data. */

import { NOTHING_LOST } from '../models/id-workload.ts'
import { formatDuration } from '../util/units.ts'
import { closingVerdicts } from './closing-verdicts.ts'
import {
  anomalyCell,
  hasDueTimes,
  isWideRange,
  latencyCell,
  NOT_MEASURED,
  type RequestClass,
  servedCell,
  shareCell,
  throughputCell,
  totalAnomalies,
  totalRequests,
  worstLatency,
} from './figure-cells.ts'
import { DEFAULT_TABLE_LATENCIES, type Figures, type PeriodFigures, type RunFigures } from './figures.ts'
import { simulationNotes, titleWithSimulation } from './formats/simulation-phrases.ts'
import type { SuiteResult } from './result.ts'
import { runName } from './run-name.ts'
import type { Table, TableLayout } from './table.ts'
import { resultCell, verdictsOf } from './verdict-table.ts'

export const WHOLE_RUN = 'whole run'
/** Reads and writes get columns of their own if their served shares differ by this much, which chance seldom causes. */
const MIN_SHARE_GAP = 0.3

/** One configuration in one period. */
export interface ComparedRow {
  readonly configuration: string
  /** Null for the whole run. */
  readonly period: string | null
  /** The configuration's suite in each round. */
  readonly suites: readonly SuiteResult[]
  /** The figures of each round that reached the period. */
  readonly rounds: readonly PeriodFigures[]
}

interface Column<Row> {
  readonly name: string
  cell(row: Row): string
}

const NAME_COLUMN: Column<ComparedRow> = { name: 'configuration', cell: nameCell }

/** Returns the suites of each lab that ran with a matrix or with settings from the command line, or that has periods. */
export function comparedLabs(suites: readonly SuiteResult[]): readonly (readonly SuiteResult[])[] {
  const compared = suites.filter(({ configuration, figures }) => configuration !== undefined || figures !== undefined)
  return [...Map.groupBy(compared, ({ file }) => file).values()]
}

export function comparisonTables(suites: readonly SuiteResult[], layout: TableLayout): readonly Table[] {
  return comparedLabs(suites).map((ofLab) => comparisonTable(ofLab, layout))
}

export function comparedRows(suites: readonly SuiteResult[]): readonly ComparedRow[] {
  const all = suites.flatMap(({ figures }) => figures ?? [])
  const names = [...new Set(all.flatMap(({ periods }) => periods.map(({ name }) => name)))]
  const periods = names.length === 0 || all.some(hasAnomalyOutsidePeriods) ? [...names, null] : names
  return [...Map.groupBy(suites, runName)].flatMap(([configuration, own]) => {
    const measured = own.flatMap(({ figures }) => (figures === undefined ? [] : [figures.whole, ...figures.periods]))
    return periods.map((period) => ({ configuration, period, suites: own, rounds: measured.filter(({ name }) => name === period) }))
  })
}

/** The columns of figures that the suites of one lab have. */
function figureColumns(suites: readonly SuiteResult[]): readonly Column<readonly Figures[]>[] {
  const latencies = shownStatistics(suites).flatMap((statistic) =>
    shownClasses(suites).map((requests) => ({
      name: requests === 'all' ? statistic : `${requests} ${statistic}`,
      cell: (rounds: readonly Figures[]) => latencyCell(worstLatency(rounds, requests, statistic)),
    })),
  )
  return [
    { name: servedHeader(suites), cell: servedCell },
    ...(suites.some(servesUnequally) ? BY_ACCESS : []),
    { name: 'answers/s', cell: throughputCell },
    ...latencies,
    { name: 'stale reads', cell: (rounds) => anomalyCell(totalAnomalies(rounds, 'staleReads')) },
    { name: 'lost writes', cell: (rounds) => anomalyCell(totalAnomalies(rounds, 'lostWrites')) },
  ]
}

const BY_ACCESS = (['reads', 'writes'] as const).map((access) => ({
  name: `${access} served`,
  cell: (rounds: readonly Figures[]) => shareCell(rounds.flatMap((figures) => figures[access] ?? [])),
}))

function servedHeader(suites: readonly SuiteResult[]): string {
  const deadlinesMs = [...new Set(suites.flatMap(({ figures }) => figures?.deadlinesMs ?? []))]
  return deadlinesMs.length === 0 ? 'served' : `served in ${deadlinesMs.map(formatDuration).join(' or ')}`
}

function servesUnequally({ figures }: SuiteResult): boolean {
  const all = figures === undefined ? [] : [figures.whole, ...figures.periods].flatMap((period) => [period, ...period.zones])
  return all.some(
    ({ reads, writes }) => reads && writes && Math.abs(reads.served / reads.sent - writes.served / writes.sent) >= MIN_SHARE_GAP,
  )
}

export function shownStatistics(suites: readonly SuiteResult[]): RunFigures['latencies'] {
  return suites.find(({ figures }) => figures !== undefined)?.figures?.latencies ?? DEFAULT_TABLE_LATENCIES
}

/** Reads and writes are shown apart, unless some suite has only other requests. */
export function shownClasses(suites: readonly SuiteResult[]): readonly RequestClass[] {
  const isUnsplit = ({ latency }: Figures): boolean => Object.keys({ ...latency.read, ...latency.write }).length === 0
  return suites.some(({ figures }) => figures !== undefined && figures.whole.sent > 0 && isUnsplit(figures.whole))
    ? ['all']
    : ['read', 'write']
}

/** `suites` are those of one lab. */
export function comparisonTable(suites: readonly SuiteResult[], layout: TableLayout): Table {
  const rows = comparedRows(suites)
  const checks = namedChecks(suites)
  const groups: readonly Column<ComparedRow>[] = [
    NAME_COLUMN,
    { name: 'result', cell: (row) => resultCell(row.suites) },
    { name: 'verdict', cell: (row) => verdictCell(row.suites, checks) },
  ]
  const figures = figureColumns(suites).map(({ name, cell }) => ({
    name,
    cell: ({ rounds }: ComparedRow) => cell(rounds) + (cell === servedCell && rounds.some(({ isPartial }) => isPartial) ? '*' : ''),
  }))
  const lab = (layout === 'text' ? suites[0]?.file : suites[0]?.title) ?? ''
  return {
    kind: 'comparison',
    title: titleWithSimulation(lab, suites),
    ...tabulate(rows, { groups, labels: periodColumns(rows), figures }),
    notes: notesOf(suites, rows),
  }
}

/** Divides the rows of a lab's comparison by the zone of the client. Null without zones. */
export function zoneTable(suites: readonly SuiteResult[]): Table | null {
  const rows = comparedRows(suites).flatMap((row) => {
    const byZone = Map.groupBy(
      row.rounds.flatMap(({ zones }) => zones),
      ({ zone }) => zone,
    )
    return [...byZone].map(([zone, ofZone]) => ({ ...row, zone, ofZone }))
  })
  if (rows.length === 0) return null
  type ZoneRow = (typeof rows)[number]
  const labels = [...periodColumns(rows), { name: 'zone', cell: ({ zone }: ZoneRow) => zone }]
  const figures = figureColumns(suites).map(({ name, cell }) => ({ name, cell: ({ ofZone }: ZoneRow) => cell(ofZone) }))
  return {
    kind: 'comparison',
    title: 'By the zone of the client',
    ...tabulate(rows, { groups: [NAME_COLUMN], labels, figures }),
    notes: ['A zone has fewer requests than the whole load, so more latencies may be missing.'],
  }
}

function periodColumns(rows: readonly ComparedRow[]): readonly Column<ComparedRow>[] {
  return rows.some(({ period }) => period !== null) ? [{ name: 'period', cell: ({ period }) => period ?? WHOLE_RUN }] : []
}

/** Leaves out the figures that no row has, and turns the columns that are the same in every row into constants. */
function tabulate<Row>(
  rows: readonly Row[],
  columns: Readonly<Record<'groups' | 'labels' | 'figures', readonly Column<Row>[]>>,
): Pick<Table, 'head' | 'rows' | 'constants' | 'labels'> {
  const isConstant = ({ cell }: Column<Row>): boolean => rows.length > 1 && new Set(rows.map(cell)).size === 1
  const isShown = (column: Column<Row>): boolean => !isConstant(column)
  const figures = columns.figures.filter(({ cell }) => rows.some((row) => cell(row) !== NOT_MEASURED))
  const groups = columns.groups.filter(isShown)
  const labels = [...groups, ...columns.labels.filter(isShown)]
  const shown = [...labels, ...figures.filter(isShown)]
  const constants = [...columns.groups, ...columns.labels, ...figures].filter(isConstant)
  return {
    head: shown.map(({ name }) => name),
    rows: rows.map((row) => shown.map(({ cell }) => cell(row))),
    constants: constants.map(({ name, cell }) => ({ name, cell: cell(rows[0] as Row) })),
    labels: { groups: groups.length, all: labels.length },
  }
}

/** Stale reads and lost writes must not drop out of the table because no period was going on. */
function hasAnomalyOutsidePeriods({ whole, periods }: RunFigures): boolean {
  return (['staleReads', 'lostWrites'] as const).some((name) => (whole[name]?.atLeast ?? 0) > (totalAnomalies(periods, name)?.atLeast ?? 0))
}

/** A note appears only if the table has the case that it explains. */
function notesOf(suites: readonly SuiteResult[], rows: readonly ComparedRow[]): readonly string[] {
  const measured = rows.flatMap(({ rounds }) => rounds)
  const latencies = measured.flatMap(({ latency }) =>
    shownClasses(suites).flatMap((requests) => shownStatistics(suites).map((name) => ({ name, value: latency[requests][name] }))),
  )
  const lacking = shownStatistics(suites).filter((wanted) => latencies.some(({ name, value }) => name === wanted && value === undefined))
  const isUncounted = measured.some(({ staleReads, lostWrites }) => staleReads?.count === null || lostWrites?.count === null)
  const notes: string[] = []
  if (measured.some(({ due }) => due !== null)) notes.push('Shares and latencies count from when each request was due, sent or not.')
  if (totalRequests(measured).undecided > 0 || latencies.some(({ value }) => value !== undefined && isWideRange(value)))
    notes.push('A range: the load could not send every request when it was due.')
  if (periodColumns(rows).length > 0 && rows.some(({ period }) => period === null))
    notes.push(`${WHOLE_RUN}: all requests, also those between the periods.`)
  if (measured.some(({ staleReads }) => (staleReads?.atLeast ?? 0) > 0))
    notes.push('A stale read missed a write that was acknowledged before the read began.')
  if (!hasDueTimes(measured)) notes.push('sent: these requests have no due times, so the figures can hide a stall.')
  if (latencies.some(({ value }) => value?.isLowerBound)) notes.push('> is a lower bound: requests without an answer decide this latency.')
  if (lacking.length > 0) notes.push(`Where ${lacking.join(' or ')} is missing, there were too few requests for it.`)
  if (isUncounted) notes.push('unknown, or + after a count: the history cannot tell all cases.')
  if (measured.some(({ isPartial }) => isPartial)) notes.push('* The lab or its history ended early, so these figures cover only a part.')
  if (suites.some(({ earlier }) => earlier !== undefined)) notes.push('The verdict and the figures start at the last reset.')
  if (suites.some(({ round }) => round > 1)) notes.push('Counts cover all rounds. Verdict and latency are those of the worst.')
  if (suites.some(({ configurationChanges }) => configurationChanges !== undefined))
    notes.push('changed: the lab used this value in place of the configured one.')
  if (suites.some(isUnjudged)) notes.push('unknown: no check judged the history. Remove "checks: none", or add a "check".')
  return [...notes, ...simulationNotes(suites)]
}

function isUnjudged(suite: SuiteResult): boolean {
  return verdictsOf(suite).size === 0 && suite.skipped === undefined && suite.cases.every(({ status }) => status === 'passed')
}

/** Every row names the same checks: linearizability, and each check that is not valid in some configuration, unless a count shows that. */
function namedChecks(suites: readonly SuiteResult[]): readonly string[] {
  const named = suites.flatMap((suite) => {
    const hasLostWrites = (suite.figures?.whole.lostWrites?.atLeast ?? 0) > 0
    const verdicts = [...verdictsOf(suite)].filter(([name]) => name !== NOTHING_LOST || !hasLostWrites)
    return verdicts.flatMap(([name, verdict]) => (name === 'linearizable' || verdict !== 'valid' ? [name] : []))
  })
  return [...new Set(named)]
}

function nameCell({ configuration, suites }: ComparedRow): string {
  const changes = [...new Set(suites.flatMap(({ configurationChanges = [] }) => configurationChanges))]
  return changes.length === 0 ? configuration : `${configuration} (changed: ${changes.join(' ')})`
}

function verdictCell(rounds: readonly SuiteResult[], checks: readonly string[]): string {
  if (checks.length === 0) return rounds.every((suite) => closingVerdicts(suite).length > 0) ? 'valid' : 'unknown'
  const verdicts = rounds.map(verdictsOf)
  const describe = (check: string): string => {
    if (verdicts.some((round) => round.get(check) === 'invalid')) return `not ${check}`
    return verdicts.every((round) => round.get(check) === 'valid') ? check : `${check} unknown`
  }
  return checks.map(describe).join(', ')
}
