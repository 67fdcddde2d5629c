/** Builds the table that compares the configurations of a lab: one row each, with its verdict, availability and latency. */
import { alignColumns } from '../util/aligned-columns.ts'
import { groupBy } from '../util/group-by.ts'
import { wrapWords } from '../util/text-width.ts'
import type { RunResult, SuiteResult } from './result.ts'
import { runName } from './run-name.ts'
import { resultCell, verdictsOf } from './verdict-table.ts'

export const COMPARISON_COLUMNS = ['configuration', 'result', 'verdict', 'availability', 'p50', 'p99']

const VERDICT_COLUMN = COMPARISON_COLUMNS.indexOf('verdict')
const WIDTH = 80
const NOT_MEASURED = '–'

export interface Comparison {
  /** Each row has one cell for each of COMPARISON_COLUMNS. */
  readonly labs: readonly { readonly file: string; readonly title: string; readonly rows: readonly (readonly string[])[] }[]
  /** Sentences that say what the figures cover. */
  readonly notes: readonly string[]
}

/** Returns null if no lab ran with a matrix or with settings from the command line. */
export function comparisonOf(run: Pick<RunResult, 'suites'>): Comparison | null {
  const suites = run.suites.filter(({ configuration }) => configuration !== undefined)
  if (suites.length === 0) return null
  const labs = [...groupBy(suites, ({ file }) => file)].map(([file, own]) => ({ file, title: own[0]?.title ?? file, rows: rowsOf(own) }))
  const notes = ['Availability counts the requests that were served; p50 and p99 cover only those.']
  if (suites.some(({ earlier }) => earlier !== undefined)) notes.push('The figures start at the last reset.')
  if (suites.some(({ round }) => round > 1)) notes.push('Verdict and latency are those of the worst round.')
  if (suites.some(hasEndedEarly)) notes.push('* The lab ended early, so these figures cover only a part of it.')
  return { labs, notes }
}

/** Formats the table for 80 columns. A long configuration and further verdicts continue on the next lines. */
export function comparisonLines({ labs, notes }: Comparison): readonly string[] {
  const tables = labs.flatMap(({ file, rows }) => {
    const cells = [COMPARISON_COLUMNS, ...rows].map((row) => row.map((cell, at) => (at === VERDICT_COLUMN ? cell.split(', ') : [cell])))
    const withoutNames = alignColumns(cells.flatMap(([, ...rest]) => linesOfRow([[''], ...rest])))
    const nameWidth = Math.max('configuration'.length, WIDTH - Math.max(...withoutNames.map(({ length }) => length)))
    const lines = cells.flatMap(([name = [], ...rest]) => linesOfRow([wrapName(name.join(''), nameWidth), ...rest]))
    return [file, ...alignColumns(lines, (column) => column > VERDICT_COLUMN), '']
  })
  return [...tables, ...notes]
}

function wrapName(name: string, width: number): readonly string[] {
  if (name.length <= width) return [name]
  const lines = wrapWords(name, width - 2).flatMap((line) => line.match(new RegExp(`.{1,${width - 2}}`, 'gu')) ?? [])
  return lines.map((line, at) => (at === 0 ? line : `  ${line}`))
}

function linesOfRow(cells: readonly (readonly string[])[]): readonly (readonly string[])[] {
  return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, at) => cells.map((lines) => lines[at] ?? ''))
}

/** Every row names the same checks: linearizability, and each check that is not valid in some configuration. */
function rowsOf(suites: readonly SuiteResult[]): readonly (readonly string[])[] {
  const verdicts = suites.flatMap((suite) => [...verdictsOf(suite)])
  const checks = [...new Set(verdicts.filter(([name, verdict]) => name === 'linearizable' || verdict !== 'valid').map(([name]) => name))]
  return [...groupBy(suites, runName)].map(([name, rounds]) => [
    name,
    resultCell(rounds),
    verdictCell(rounds, checks),
    availabilityCell(rounds),
    latencyCell(rounds.flatMap(({ requests }) => requests?.p50Ms ?? [])),
    latencyCell(rounds.flatMap(({ requests }) => requests?.p99Ms ?? [])),
  ])
}

function verdictCell(rounds: readonly SuiteResult[], checks: readonly string[]): string {
  const verdicts = rounds.map(verdictsOf)
  if (checks.length === 0) return verdicts.every(({ size }) => size > 0) ? 'valid' : 'unknown'
  const describe = (check: string): string => {
    if (verdicts.some((round) => round.get(check) === 'invalid')) return `not ${check}`
    return verdicts.every((round) => round.get(check) === 'valid') ? check : `${check} unknown`
  }
  return checks.map(describe).join(', ')
}

/** The share is rounded down, so that 100% means every request. */
function availabilityCell(rounds: readonly SuiteResult[]): string {
  const sum = (field: 'total' | 'served'): number => rounds.reduce((count, { requests }) => count + (requests?.[field] ?? 0), 0)
  const share = sum('total') === 0 ? NOT_MEASURED : `${Math.floor((100 * sum('served')) / sum('total'))}% of ${sum('total')}`
  return rounds.some(hasEndedEarly) ? `${share}*` : share
}

function latencyCell(latenciesMs: readonly number[]): string {
  if (latenciesMs.length === 0) return NOT_MEASURED
  const ms = Math.max(...latenciesMs)
  return ms >= 1000 ? `${(ms / 1000).toFixed(1)}s` : `${ms.toFixed(ms < 10 ? 1 : 0)}ms`
}

function hasEndedEarly({ cases, skipped }: SuiteResult): boolean {
  return skipped === undefined && cases.some(({ status }) => status !== 'passed')
}
