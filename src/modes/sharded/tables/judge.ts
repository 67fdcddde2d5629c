/** What the check `tables` asks of a history. */
import type { OwnStore, StoreVerdict, ToldOperation } from '../../own-stores.ts'
import { byKey, keyIn } from './keys.ts'
import { tableTold } from './known.ts'
import { TABLE_NAMES } from './lecture.ts'
import { columnNames, keyRow, type Row, readAll, rowText } from './rows.ts'
import { OPERATIONS, type Table, takes } from './schema.ts'
import { joined, type Keyed, matches, readQuestion } from './select.ts'
import { valueText } from './words.ts'
import { rowsWritten, type WrittenRow } from './written-rows.ts'

/**
 * Whether the table that its fragments make, put together again, is the table that clients wrote. Where rows are apart each must stand in one fragment,
 * and in that of its value; where columns are apart, in every one. What a select showed as whole must have been whole.
 */
export const tables: OwnStore = {
  name: 'tables',
  help: 'the fragments of each table, put together, are what was written: no row is lost, doubled, half there or mixed',
  operations: OPERATIONS,
  look: 'table',
  absent: 'no-table',
  isAsked: ({ key, error, facts }) => TABLE_NAMES.includes(key ?? '') || error === 'no-table' || facts?.asked !== undefined,
  judge,
}

function judge(operations: readonly ToldOperation[]): StoreVerdict {
  const last = operations.findLast(({ f, outcome }) => f === 'table' && outcome === 'ok')
  const facts = last?.facts
  const name = last?.key ?? operations[0]?.key ?? ''
  const table = facts === undefined ? null : tableTold(name, facts)
  if (last === undefined || facts === undefined || table === null) {
    return { verdict: 'unknown', why: `${name}: nobody could look at all of its fragments`, shown: [] }
  }
  const written = rowsWritten(table, operations)
  const fragments = table.fragments.map((_, i) => rowsTold(facts[`rows${i}`]))
  const rows = joined(table, fragments)
  const broken =
    misplaced(table, fragments, written, last) ??
    notAsWritten(table, rows, written, last) ??
    wrongSelect(table, operations, written) ??
    null
  if (broken !== null) return broken
  const late = operations.some(({ f, begin, end, outcome }) => {
    return (f === 'insert' || f === 'update') && outcome !== 'fail' && (begin > last.begin || (outcome === 'ok' && end > last.begin))
  })
  if (late) return { verdict: 'unknown', why: `${name}: it was written after the last look at its fragments`, shown: [] }
  return {
    verdict: 'valid',
    why: `${name}: ${rows.length} ${rows.length === 1 ? 'row' : 'rows'}, each whole, in its place, and as it was written`,
    shown: [],
  }
}

/** By composed key, as writes name them: earlier versions stored a key as it was typed. */
function rowsTold(fact: string | number | undefined): ReadonlyMap<string, Row> {
  return new Map([...readAll(String(fact ?? ''))].map(([key, row]) => [keyIn('NFC', key), row]))
}

function invalid(why: string, shown: readonly ToldOperation[]): StoreVerdict {
  return { verdict: 'invalid', why, shown }
}

/** A row in two fragments or in the wrong one; or, where each fragment has some columns, not in all. */
function misplaced(
  table: Table,
  fragments: readonly ReadonlyMap<string, Row>[],
  written: ReadonlyMap<string, WrittenRow>,
  look: ToldOperation,
): StoreVerdict | null {
  const { name, rangeColumn } = table
  const keys = [...new Set(fragments.flatMap((rows) => [...rows.keys()]))].toSorted(byKey)
  for (const key of keys) {
    if (written.get(key)?.changesDuring(look) === true) continue
    const has = table.fragments.filter((_, i) => fragments[i]?.has(key))
    const lacks = table.fragments.filter((_, i) => fragments[i]?.has(key) !== true)
    const names = (some: Table['fragments']): string => some.map((fragment) => fragment.name).join(' and ')
    const broken = (why: string): StoreVerdict => invalid(`${name}: ${why}`, written.get(key)?.operations ?? [])
    if (rangeColumn === null) {
      if (lacks.length > 0) return broken(`half of row ${key} is missing: it has ${names(has)}, and no ${names(lacks)}`)
      continue
    }
    if (has.length > 1) return broken(`row ${key} is in two fragments, ${names(has)}`)
    const [home] = has
    const value = home === undefined ? null : fragments[table.fragments.indexOf(home)]?.get(key)?.get(rangeColumn)
    const own = table.key.includes(rangeColumn) ? (keyRow(table, key).get(rangeColumn) ?? null) : (value ?? null)
    if (home !== undefined && !takes(home, own)) return broken(`row ${key} has ${rangeColumn} ${valueText(own)}, and is in ${home.name}`)
  }
  return null
}

/** The table put together, against what clients were told. */
function notAsWritten(
  table: Table,
  rows: readonly Keyed[],
  written: ReadonlyMap<string, WrittenRow>,
  look: ToldOperation,
): StoreVerdict | null {
  const there = new Map(rows)
  for (const [key, row] of written) {
    if (row.changesDuring(look)) continue
    const found = there.get(key)
    const broken = (why: string): StoreVerdict => invalid(`${table.name}: row ${key} ${why}`, [...row.operations, look])
    if (found === undefined && row.mustBeThere(look)) return broken('was inserted, and is in no fragment')
    if (found === undefined || row.explains(found, look)) continue
    const columns = columnNames(table)
    const wrong = columns.find((column) => isStrange(row, column, found, look))
    if (wrong !== undefined) return broken(`has ${wrong} ${shown(found, wrong)}, which is not what was written last`)
    return broken(`is ${rowText(found, columns)}, a mix of different writes that no order of them leaves`)
  }
  return null
}

function isStrange(written: WrittenRow, column: string, row: Row, read: ToldOperation): boolean {
  const possible = written.possible(column, read)
  return possible.length > 0 && !possible.includes(row.get(column) ?? null)
}

function shown(row: Row, column: string): string {
  return valueText(row.get(column) ?? null)
}

/** An answer that was told as whole, and lacked a row that it had to show. */
function wrongSelect(table: Table, operations: readonly ToldOperation[], written: ReadonlyMap<string, WrittenRow>): StoreVerdict | null {
  for (const select of operations) {
    const question = select.f === 'select' && select.outcome === 'ok' ? readQuestion(table, select.value) : ''
    if (typeof question === 'string') continue
    const answered = rowsTold(select.facts?.rows)
    for (const [key, row] of written) {
      // While it changes, a select may see it in part as it was.
      if (row.isUncertain(select) || !row.mustBeThere(select)) continue
      const now = row.certain(columnNames(table), select)
      if (now === null) continue
      const name = `${select.who}'s select ${select.value}`.trim()
      const found = answered.get(key)
      if (found === undefined) {
        if (matches(now, question.where)) return invalid(`${table.name}: ${name} did not show row ${key}`, [...row.operations, select])
        continue
      }
      if (!matches(now, question.where))
        return invalid(`${table.name}: ${name} showed row ${key}, which does not match`, [...row.operations, select])
      const wrong = question.show.find((column) => found.get(column) !== now.get(column))
      if (wrong !== undefined)
        return invalid(`${table.name}: ${name} did not show ${wrong} of row ${key} as it was written last`, [...row.operations, select])
    }
  }
  return null
}
