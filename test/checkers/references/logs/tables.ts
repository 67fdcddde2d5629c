/** The reference for `tables`. Each row is a state machine of its own: one insert, then whole updates. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, possible, type Reference, succeeded } from '../reference.ts'
import { EMPTY_ROW, formatRow, type Layout, parseWrite, type Row, selectLines } from './table-rows.ts'
import { TABLE_FAULTS, TableStore } from './table-store.ts'

const plateOf = ({ f, invoke }: HistoryOperation): string => parseWrite(f, invoke.value)[0]

function linesOf({ completion }: HistoryOperation, fact: string, plate: string): string {
  const lines = String(completion?.facts?.[fact] ?? '').split('\n')
  return lines.filter((line) => line.startsWith(`${plate} `)).join()
}

function shows(layout: Layout, read: HistoryOperation, plate: string, row: Row | null): boolean {
  if (read.f === 'select') return linesOf(read, 'rows', plate) === (row === null ? '' : selectLines(read.invoke.value, plate, row).join())
  return layout
    .split(row ?? EMPTY_ROW)
    .every((part, at) => linesOf(read, `rows${at}`, plate) === (row === null || part === undefined ? '' : `${plate} ${formatRow(part)}`))
}

/**
 * A read is no snapshot, so it may show anything of a row that is written meanwhile. A write of unknown outcome may be under way at any
 * later time, but the last `table` must show all of it or nothing.
 */
function isWrittenDuring(read: HistoryOperation, write: HistoryOperation, isLast: boolean): boolean {
  const end = isLast && write.outcome === 'info' ? write.begin : write.end
  return write.begin < read.end && read.begin < end
}

/** What the inserts and the updates have set. Null if the row does not exist. */
type Stored = { readonly inserted: Row; readonly updated: Row } | null

/** Two inserts of one key may both succeed. A column in which they differ fits no read until an update sets it. */
function afterWrite(stored: Stored, { f, invoke }: HistoryOperation, mayBeOlder: boolean): Stored[] {
  const [, columns] = parseWrite(f, invoke.value)
  if (f === 'update')
    return stored === null && !mayBeOlder ? [] : [{ inserted: stored?.inserted ?? {}, updated: { ...stored?.updated, ...columns } }]
  const merged = Object.entries(columns).map(([column, value]) => [column, (stored?.inserted[column] ?? value) === value ? value : 'both'])
  return [{ inserted: Object.fromEntries(merged), updated: stored?.updated ?? {} }]
}

/** A row without an insert is from an earlier run, so only the last `table` is judged, by the columns that were updated. */
function showsOlderRow(read: HistoryOperation, plate: string, stored: Stored): boolean {
  const cells = cellsOf(read, plate)
  return (
    read.f === 'select' ||
    stored === null ||
    formatRow(stored.updated)
      .split(' ')
      .every((cell) => cells.includes(cell))
  )
}

/** A row that no statement has written yet may be from an earlier run, but must be whole and in the right fragment. */
function isWhole(layout: Layout, read: HistoryOperation, plate: string): boolean {
  const cells = cellsOf(read, plate)
  return cells.length === 0 || shows(layout, read, plate, { ...EMPTY_ROW, ...Object.fromEntries(cells.map((cell) => cell.split('='))) })
}

function cellsOf(read: HistoryOperation, plate: string): string[] {
  return [0, 1, 2].flatMap((at) => linesOf(read, `rows${at}`, plate).split(' ').slice(1))
}

/** Each read is judged by itself. */
function explains(layout: Layout, read: HistoryOperation, plate: string, writes: readonly HistoryOperation[]): boolean {
  const inserts = writes.filter(({ f }) => f === 'insert')
  // An update that precedes every acknowledged insert shows that the row may be from an earlier run.
  const insertedFrom = Math.min(...succeeded(inserts, 'insert').map(({ begin }) => begin))
  const mayBeOlder = writes.some(({ f, end }) => f === 'update' && end <= insertedFrom)
  return possible<Stored>([...writes, read], null, (stored, operation) => {
    if (operation !== read) return afterWrite(stored, operation, mayBeOlder)
    if (inserts.length === 0) return showsOlderRow(read, plate, stored) ? [stored] : []
    const row = stored && { ...stored.inserted, ...stored.updated }
    if (row !== null && Object.keys(EMPTY_ROW).some((column) => !(column in row))) return []
    return !Object.values(row ?? {}).includes('both') && shows(layout, read, plate, row) ? [stored] : []
  })
}

function hasExecution(layout: Layout, operations: readonly HistoryOperation[]): boolean {
  const allWrites = attempted(operations, 'insert', 'update')
  const last = succeeded(operations, 'table').slice(-1)
  return [...new Set(allWrites.map(plateOf))].every((plate) =>
    [...succeeded(operations, 'select'), ...last].every((read) => {
      const writes = allWrites.filter((write) => plateOf(write) === plate && write.begin < read.end)
      if (writes.length === 0) return read.f === 'select' || isWhole(layout, read, plate)
      if (writes.some((write) => isWrittenDuring(read, write, last.includes(read)))) return true
      return explains(layout, read, plate, writes)
    }),
  )
}

export function tables(layout: Layout): Reference {
  return {
    name: layout.name,
    faults: TABLE_FAULTS,
    store: (random, fault) => new TableStore(layout, random, fault),
    hasExecution: (operations) => hasExecution(layout, operations),
    lacksEvidence(operations) {
      const last = succeeded(operations, 'table').at(-1)
      const writes = attempted(operations, 'insert', 'update')
      return last === undefined || writes.some((write) => (write.outcome === 'ok' ? write.end : write.begin) > last.begin)
    },
  }
}
