/**
 * `select users city="Tel Aviv" show=fname`: asks the fragments that may know something, all at the same time, and puts their answers together. Each is
 * read for itself, so a row that changes meanwhile may show in part as it was and in part as it is.
 */
import { alignedLines } from '../../../machine/aligned.ts'
import { askRow, spellingsOf } from './copies.ts'
import { byKey } from './keys.ts'
import { readRecord } from './record.ts'
import { cellsOf, columnNames, homesOf, keyOf, keyRow, type Row, readAll, readStored, rowText, whyUnfit } from './rows.ts'
import type { Fragment, Table } from './schema.ts'
import { fieldsText, readValues, valueText } from './words.ts'
import { type Answer, askAll, askedOf, refused, type Scene, silentWords, type Work } from './work.ts'

/** Rows on the one line that says what is missing. */
const MOST_TOLD = 5

export interface Question {
  /** All of them hold. */
  readonly where: Row
  readonly show: readonly string[]
}

export function* select(scene: Scene, text: string): Work {
  const { table, bug } = scene
  const question = readQuestion(table, text)
  if (typeof question === 'string') return refused('malformed', question)
  const { where, show } = question
  const why = whyUnfit(table, where)
  if (why !== null) return refused('malformed', why)
  const asked = whoMayKnow(table, question)
  const key = keyOf(table, where)
  const keys = key === null ? [null] : spellingsOf(scene, key)
  const reads = asked.flatMap((fragment) => keys.map((key) => ({ fragment, key })))
  const answers = yield reads.map(({ fragment, key }) => (key === null ? askAll(scene, fragment) : askRow(scene, fragment, key)))
  const heard = answers.map((answer, i) => rowsIn(answer, reads[i]?.key ?? null))
  const rows = joined(table, heard)
    .filter(([, row]) => matches(row, where))
    .toSorted(([a], [b]) => byKey(a, b))
  const count = askedOf(scene, asked)
  const silent = reads.filter((_, i) => answers[i]?.outcome !== 'ok').map(({ fragment }) => fragment)
  if (silent.length > 0 && bug !== 'gather-ignores-silent') return partial(silentWords(scene, silent, answers), rows, show, count)
  const cells = rows.map(([, row]) => cellsOf(row, show))
  const lines = cells.length === 0 ? ['no rows'] : alignedLines([show, ...cells])
  return { outcome: 'ok', value: [...lines, count].join('\n'), facts: factsOf(rows, show, count) }
}

/** A part of an answer must never pass for the whole. */
function partial(why: string, rows: readonly Keyed[], show: readonly string[], count: string): Answer {
  const shown = rows.map(([, row]) => rowText(row, show))
  const more = shown.length > MOST_TOLD ? `; and ${shown.length - MOST_TOLD} more` : ''
  const came = shown.length === 0 ? 'no row came' : `what came: ${shown.slice(0, MOST_TOLD).join('; ')}${more}`
  return { outcome: 'info', code: 'partial', why: `${why}, so this is not all; ${came} (${count})` }
}

export type Keyed = readonly [key: string, row: Row]

/** For programs: the rows as text, each on a line, as a group answers them. */
function factsOf(rows: readonly Keyed[], show: readonly string[], asked: string): NonNullable<Answer['facts']> {
  const lines = rows.map(
    ([key, row]) =>
      `${valueText(key)} ${fieldsText(show.flatMap((name) => (row.has(name) ? [[name, row.get(name) ?? null] as const] : [])))}`,
  )
  return { asked, count: rows.length, rows: lines.join('\n') }
}

/** A sentence says what is wrong with it. */
export function readQuestion(table: Table, text: string): Question | string {
  const names = columnNames(table)
  const where = new Map<string, string | null>()
  let show = names
  for (const { name, value } of readValues(text)) {
    if (name === null) return `select takes column=value, and show=column,column; not ${value}`
    if (name === 'show') show = (value ?? '').split(',')
    else if (where.has(name)) return `${name} is given twice`
    else where.set(name, value)
  }
  const unknown = [...where.keys(), ...show].find((name) => !names.includes(name))
  return unknown === undefined ? { where, show } : `${table.name} has no column ${unknown || '""'}; it has ${names.join(' ')}`
}

/** Rows apart: those whose range may hold them. Columns apart: those that have a column that is asked for. */
export function whoMayKnow(table: Table, { where, show }: Question): readonly Fragment[] {
  const { rangeColumn, fragments } = table
  if (rangeColumn !== null) return where.has(rangeColumn) ? homesOf(table, where) : fragments
  const wanted = new Set([...where.keys(), ...show])
  const known = fragments.filter(({ columns }) => columns.some((name) => wanted.has(name)))
  // The key alone stands in each of them.
  return known.length > 0 ? known : fragments.slice(0, 1)
}

export function rowsIn({ outcome, value = null }: Answer, key: string | null): ReadonlyMap<string, Row> {
  if (outcome !== 'ok' || value === null) return new Map()
  if (key === null) return readAll(value)
  const { columns } = readRecord(value)
  return new Map(columns === null ? [] : [[key, readStored(columns)]])
}

/** Columns apart: what has the same key is one row. Rows apart: each is whole, and one that stands in two fragments is two rows. */
export function joined(table: Table, heard: readonly ReadonlyMap<string, Row>[]): readonly Keyed[] {
  const rows = heard.flatMap((fragment) => [...fragment].map(([key, row]): Keyed => [key, new Map([...keyRow(table, key), ...row])]))
  if (table.rangeColumn !== null) return rows
  const all = new Map<string, Row>()
  for (const [key, row] of rows) all.set(key, new Map([...(all.get(key) ?? []), ...row]))
  return [...all]
}

export function matches(row: Row, where: Row): boolean {
  return [...where].every(([name, value]) => row.has(name) && row.get(name) === value)
}
