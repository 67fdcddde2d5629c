/** Builds the table that compares the configurations of a lab: one row each, with its verdict, availability and latency. */

import { groupBy } from '../util/group-by.ts'
import type { SuiteResult } from './result.ts'
import { runName } from './run-name.ts'
import type { Table, TableLayout } from './table.ts'
import { resultCell, verdictsOf } from './verdict-table.ts'

const COLUMNS = ['configuration', 'result', 'verdict', 'availability', 'p50', 'p99']
const NOT_MEASURED = '–'

/** Returns a table for each lab that ran with a matrix or with settings from the command line. */
export function comparisonTables(all: readonly SuiteResult[], layout: TableLayout): readonly Table[] {
  const suites = all.filter(({ configuration }) => configuration !== undefined)
  const notes = ['Availability counts the requests that were served; p50 and p99 cover only those.']
  if (suites.some(({ earlier }) => earlier !== undefined)) notes.push('The figures start at the last reset.')
  if (suites.some(({ round }) => round > 1)) notes.push('Verdict and latency are those of the worst round.')
  if (suites.some(hasEndedEarly)) notes.push('* The lab ended early, so these figures cover only a part of it.')
  return [...groupBy(suites, ({ file }) => file)].map(([file, own]) => ({
    kind: 'comparison',
    title: layout === 'text' ? file : (own[0]?.title ?? file),
    head: COLUMNS,
    rows: rowsOf(own),
    notes,
    listColumn: COLUMNS.indexOf('verdict'),
  }))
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
