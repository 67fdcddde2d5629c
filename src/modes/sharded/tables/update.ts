/** `update users 101 account=Premium`: changes columns of one row. Where rows are apart and the column of the ranges changes, the row moves. */
import { type Copy, type Reading, readCopies, replace, storedKey } from './copies.ts'
import { keyText, keyValues } from './keys.ts'
import { moveRow, resolveLock } from './row-move.ts'
import { columnNames, homesOf, keyRow, type Row, readStored, storedText, whyNowhere, whyUnfit } from './rows.ts'
import { type Fragment, KINDS, type Table } from './schema.ts'
import { fieldsText, readValues, valueText } from './words.ts'
import { type Answer, askedOf, refused, type Scene, type Work } from './work.ts'
import { writtenTo } from './written.ts'

/** An update reads the row again after it met a move. It gives up if other clients keep moving the row. */
const MAX_READS = 8

interface Wanted {
  readonly key: string
  readonly changes: Row
}

export function* update(scene: Scene, text: string): Work {
  const { table } = scene
  const wanted = readWanted(table, text)
  if (typeof wanted === 'string') return refused('malformed', wanted)
  const { key, changes } = wanted
  const why = whyUnfit(table, new Map([...keyRow(table, key), ...changes]))
  if (why !== null) return refused('malformed', why)
  if (table.rangeColumn !== null && changes.has(table.rangeColumn) && homesOf(table, changes).length === 0)
    return refused('no-range', whyNowhere(table, changes))
  const asked = whoMayHave(table, wanted)
  const stored = yield* storedKey(scene, asked, key)
  if (typeof stored !== 'string') return stored
  let before: readonly Copy[] = []
  for (let reads = 0; reads < MAX_READS; reads++) {
    const reading = yield* readCopies(scene, asked, stored)
    const { copies, silence } = reading
    const locked = copies.find(({ lock }) => lock !== undefined)
    if (locked !== undefined) {
      const target = copies.find(({ fragment }) => fragment.part === locked.lock?.to)
      const failure = target === undefined ? silence : yield* resolveLock(locked, target)
      if (failure !== null) return failure
    } else if (table.rangeColumn === null) return yield* changeColumns(scene, wanted, reading, asked)
    else if (isSettled(reading, before)) return yield* changeRow(scene, wanted, reading, asked)
    before = copies
  }
  return refused('conflict', `other clients keep moving row ${key}; nothing was changed (${askedOf(scene, asked)})`)
}

/**
 * Fragments are not read at one instant, so during a move they may show the row twice, or only tombstones. Such a reading counts only if it equals the one
 * before it.
 */
function isSettled({ copies, silence }: Reading, before: readonly Copy[]): boolean {
  if (silence !== null || copies.filter(hasRow).length === 1) return true
  return copies.every(({ text }, i) => text === (before[i]?.text ?? null))
}

function hasRow({ columns }: Copy): boolean {
  return columns !== null
}

/** The key, then at least one column with its new value. */
export function readWanted(table: Table, text: string): Wanted | string {
  const words = readValues(text)
  const [values, rest] = [words.slice(0, table.key.length), words.slice(table.key.length)]
  const key = values.flatMap(({ name, value }) => (name !== null || value === null || value === '' ? [] : [value]))
  if (key.length < table.key.length) return `which row? update ${table.name} ${exampleKey(table)} column=value`
  const changes = new Map<string, string | null>()
  for (const { name, value } of rest) {
    if (name === null) return `update takes column=value, not ${value}`
    if (table.key.includes(name)) return `${name} is ${table.key.length > 1 ? 'in ' : ''}the key, which does not change`
    if (!columnNames(table).includes(name)) return `${table.name} has no column ${name}; it has ${columnNames(table).join(' ')}`
    if (changes.has(name)) return `${name} is given twice`
    changes.set(name, value)
  }
  const typed = key.map(valueText).join(' ')
  return changes.size === 0 ? `what changes? update ${table.name} ${typed} column=value` : { key: keyText(key), changes }
}

function exampleKey({ key, columns }: Table): string {
  return key.map((name) => KINDS[columns.find((column) => column.name === name)?.kind ?? 'text'].example).join(' ')
}

/** Rows apart: only the key's own ranges tell where a row is. Columns apart: those that have the columns. */
function whoMayHave(table: Table, { key, changes }: Wanted): readonly Fragment[] {
  const { rangeColumn, fragments } = table
  if (rangeColumn !== null && table.key.includes(rangeColumn)) return homesOf(table, keyRow(table, key))
  return rangeColumn === null ? fragments.filter(({ columns }) => columns.some((name) => changes.has(name))) : fragments
}

function noRow(scene: Scene, key: string, asked: readonly Fragment[]): Answer {
  return refused('no-row', `${scene.table.name} has no row ${key}, or only a part of it (${askedOf(scene, asked)})`)
}

function changed({ columns }: Copy, changes: Row): Row {
  return new Map([...readStored(columns ?? ''), ...changes])
}

function* changeColumns(scene: Scene, { key, changes }: Wanted, { copies, silence }: Reading, asked: readonly Fragment[]): Work {
  if (silence !== null) return silence
  if (!copies.every(hasRow)) return noRow(scene, key, asked)
  return writtenTo(scene, asked, yield copies.map((copy) => replace(copy, { columns: storedText(copy.fragment, changed(copy, changes)) })))
}

function* changeRow(scene: Scene, wanted: Wanted, { copies, silence }: Reading, asked: readonly Fragment[]): Work {
  const { table } = scene
  const { key, changes } = wanted
  const found = copies.filter(hasRow)
  const [first] = found
  if (silence !== null && found.length !== 1) return silence
  if (first === undefined) return noRow(scene, key, asked)
  const why = whyAmbiguous(table, wanted, found)
  if (why !== null) return refused('two-rows', why)
  const row = new Map([...keyRow(table, key), ...changed(first, changes)])
  const [home] = homesOf(table, row)
  if (home === undefined) return refused('no-range', whyNowhere(table, row))
  const to = copies.find(({ fragment }) => fragment === home)
  if (to === undefined) return refused('timeout', silence?.why ?? 'no answer in time')
  const columns = storedText(home, row)
  const from = found.filter((copy) => copy !== to)
  if (from.length > 0) return yield* moveRow(scene, { from, to, columns, asked })
  const [answer = { outcome: 'info' }] = yield [replace(to, { columns })]
  return writtenTo(
    scene,
    asked,
    asked.map(() => answer),
  )
}

/**
 * Two inserts of one key leave two copies, and so did an interrupted move of an earlier version. Either may hold acknowledged values, so they are merged
 * only by an update that names every column in which they differ. Null if this one does.
 */
function whyAmbiguous(table: Table, { key, changes }: Wanted, found: readonly Copy[]): string | null {
  const rows = found.map((copy) => changed(copy, changes))
  const valuesOf = (column: string): readonly (string | null)[] => [...new Set(rows.map((row) => row.get(column) ?? null))]
  const open = columnNames(table).filter((column) => valuesOf(column).length > 1)
  if (open.length === 0) return null
  const places = found.map(({ fragment }) => fragment.name).join(' and in ')
  const choices = open
    .filter((column) => column !== table.rangeColumn)
    .map((column) => `${column} is ${valuesOf(column).map(valueText).join(' or ')}`)
  const question = choices.length === 0 ? 'say where it belongs' : `${choices.join(', ')}; say which values stay`
  const fields = fieldsText([...changes, ...open.map((column) => [column, valuesOf(column)[0] ?? null] as const)])
  return `row ${key} is in ${places}; ${question}: update ${table.name} ${keyValues(key).map(valueText).join(' ')} ${fields}`
}
