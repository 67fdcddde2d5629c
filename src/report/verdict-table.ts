/** Builds a run's verdict table: a row per lab and a column per mode. A lab that ran in several modes also gets a row per checker. */

import { plural } from '../util/plural.ts'
import { conclude } from '../verdict/conclusion.ts'
import { closingVerdicts } from './closing-verdicts.ts'
import { exitCodeLabel, exitOfSuite, suiteLabel } from './exit-codes.ts'
import { titleWithSimulation } from './formats/simulation-phrases.ts'
import type { RunResult, SuiteResult } from './result.ts'
import { runName } from './run-name.ts'
import type { Table, TableLayout } from './table.ts'

export interface VerdictTable {
  /** The names of the columns: the modes or configurations that ran. */
  readonly modes: readonly string[]
  /** A row for each lab. */
  readonly labs: readonly VerdictLabRow[]
}

export interface VerdictLabRow {
  /** The lab file. */
  readonly file: string
  /** The lab's title. */
  readonly title: string
  /** The result by mode, such as `failed (3 of 4)` if three of four runs failed. Modes that did not run are absent. */
  readonly result: Readonly<Record<string, string>>
  /** Each checker's verdict per mode, from the last repetition of the lab. Empty if the lab ran in only one mode. */
  readonly verdicts: readonly VerdictRow[]
}

export interface VerdictRow {
  /** A checker's name, or `operations` for the row of operation counts. */
  readonly name: string
  /** The verdict or the counts in each mode. */
  readonly byMode: Readonly<Record<string, string>>
}

export function verdictTableOf({ suites }: Pick<RunResult, 'suites'>): VerdictTable {
  const files = [...new Set(suites.map(({ file }) => file))]
  return { modes: modesOf(suites), labs: files.map((file) => labRow(suites.filter((suite) => suite.file === file))) }
}

/**
 * A document has a table for each lab that ran in several modes. Text first lists the other labs, and then has a table for each set of
 * modes, so that no lab gets a column for a mode that it did not run in.
 */
export function verdictTables(suites: readonly SuiteResult[], layout: TableLayout): readonly Table[] {
  const { labs } = verdictTableOf({ suites })
  const compared = labs.filter(({ verdicts }) => verdicts.length > 0)
  if (layout === 'document')
    return compared.map(({ file, title, result, verdicts }) => {
      const ofLab = suites.filter((suite) => suite.file === file)
      const own = Object.keys(result)
      const rows = [{ name: 'result', byMode: result }, ...verdicts].map(({ name, byMode }) => [name, ...across(own, byMode)])
      return { kind: 'verdict', title: titleWithSimulation(title, ofLab), head: ['check', ...own], rows, notes: [] }
    })
  const single = labs.filter(({ verdicts }) => verdicts.length === 0)
  const bySetOfModes = Map.groupBy(compared, ({ result }) => JSON.stringify(Object.keys(result).sort()))
  const grids = [...bySetOfModes.values()].map((group) => modeGrid('verdict', group))
  return single.length === 0 ? grids : [resultList(single), ...grids]
}

/** Lists labs that each ran in one mode. A mode that all share is named once, in the head. */
function resultList(labs: readonly VerdictLabRow[]): Table {
  if (modesOfLabs(labs).length === 1) return modeGrid('result', labs)
  const rows = labs.flatMap(({ file, result }) => Object.entries(result).map(([mode, cell]) => [file, cell, mode]))
  return { kind: 'result', title: null, head: ['lab', 'result', 'mode'], rows, notes: [] }
}

function modeGrid(kind: Table['kind'], labs: readonly VerdictLabRow[]): Table {
  const modes = modesOfLabs(labs)
  const rows = labs.flatMap(({ file, result, verdicts }) => [
    [file, ...across(modes, result)],
    ...verdicts.map(({ name, byMode }) => [`  ${name}`, ...across(modes, byMode)]),
  ])
  return { kind, title: null, head: ['lab', ...modes], rows, notes: [] }
}

function modesOfLabs(labs: readonly VerdictLabRow[]): readonly string[] {
  return [...new Set(labs.flatMap(({ result }) => Object.keys(result)))]
}

function across(modes: readonly string[], byMode: Readonly<Record<string, string>>): readonly string[] {
  return modes.map((mode) => byMode[mode] ?? '–')
}

function modesOf(suites: readonly SuiteResult[]): readonly string[] {
  return [...new Set(suites.map(runName))]
}

function labRow(suites: readonly SuiteResult[]): VerdictLabRow {
  const modes = modesOf(suites)
  const inMode = (mode: string): readonly SuiteResult[] => suites.filter((suite) => runName(suite) === mode)
  const [first] = suites
  return {
    file: first?.file ?? '',
    title: first?.title ?? '',
    result: Object.fromEntries(modes.map((mode) => [mode, resultCell(inMode(mode))])),
    verdicts: modes.length < 2 ? [] : verdictRows(modes.flatMap((mode) => inMode(mode).slice(-1))),
  }
}

/** Builds one row per check, in order of first appearance. `suites` holds one suite for each mode. */
function verdictRows(suites: readonly SuiteResult[]): readonly VerdictRow[] {
  const perMode = suites.map((suite) => ({ mode: runName(suite), verdicts: verdictsOf(suite) }))
  const names = [...new Set(perMode.flatMap(({ verdicts }) => [...verdicts.keys()]))]
  const row = (name: string): VerdictRow => ({
    name,
    byMode: Object.fromEntries(perMode.flatMap(({ mode, verdicts }) => (verdicts.has(name) ? [[mode, verdicts.get(name) ?? '']] : []))),
  })
  const ran = suites.filter(({ skipped }) => skipped === undefined)
  const operations = { name: 'operations', byMode: Object.fromEntries(ran.map((suite) => [runName(suite), operationCounts(suite)])) }
  return [operations, ...names.map(row)]
}

/** Returns each check's verdict, in the order of checking. */
export function verdictsOf(suite: SuiteResult): ReadonlyMap<string, string> {
  const { verdicts, checks } = suite
  const closing = closingVerdicts(suite)
  const known = [...closing, ...checks]
  const inOrderOfChecking = [...verdicts, ...checks, ...closing].flatMap(({ name }) => known.findLast((one) => one.name === name) ?? [])
  return new Map(inOrderOfChecking.map(({ name, verdict }) => [name, verdict]))
}

function operationCounts({ operations: { ok, fail, info, conflicts = 0 } }: SuiteResult): string {
  const parts = [`${ok} ok`]
  if (fail > conflicts) parts.push(`${fail - conflicts} fail`)
  if (info > 0) parts.push(`${info} unknown`)
  if (conflicts > 0) parts.push(plural(conflicts, 'conflict'))
  return parts.join(', ')
}

export function resultCell(suites: readonly SuiteResult[]): string {
  const first = suites[0]
  if (first === undefined) return '–'
  if (suites.length === 1 || suites.every(({ skipped }) => skipped !== undefined)) return suiteLabel(first)
  const exits = suites.map(exitOfSuite)
  const worst = conclude({ codes: exits })
  return `${exitCodeLabel(worst)} (${exits.filter((code) => code === worst).length} of ${suites.length})`
}
