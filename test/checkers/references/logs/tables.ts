/** The reference for `tables`. Each row is a state machine of its own: one insert, then whole updates. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, possible, type Reference, succeeded } from '../reference.ts'
import { BY_COLUMNS, BY_ROWS, EMPTY_ROW, formatRow, type Layout, parseWrite, type Row, selectLines } from './table-rows.ts'
import { TABLE_FAULTS, TableStore } from './table-store.ts'

const plateOf = ({ f, invoke }: HistoryOperation): string => parseWrite(f, invoke.value)[0]

function copiesOf({ completion }: HistoryOperation, fact: string, plate: string): string[] {
  const lines = String(completion?.facts?.[fact] ?? '').split('\n')
  return lines.filter((line) => line.startsWith(`${plate} `))
}

const linesOf = (read: HistoryOperation, fact: string, plate: string): string => copiesOf(read, fact, plate).join()

function shows(layout: Layout, read: HistoryOperation, plate: string, row: Row | null): boolean {
  if (read.f === 'select') return linesOf(read, 'rows', plate) === (row === null ? '' : selectLines(read.invoke.value, plate, row).join())
  return layout
    .split(row ?? EMPTY_ROW)
    .every((part, at) => linesOf(read, `rows${at}`, plate) === (row === null || part === undefined ? '' : `${plate} ${formatRow(part)}`))
}

/**
 * A write of unknown outcome may be under way at any later time, but the last `table` must show all of it or nothing.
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

/** Returns every state of the row that the read can meet. */
function statesAt(read: HistoryOperation, writes: readonly HistoryOperation[]): Stored[] {
  // An update that precedes every acknowledged insert shows that the row may be from an earlier run.
  const insertedFrom = Math.min(...succeeded(writes, 'insert').map(({ begin }) => begin))
  const mayBeOlder = writes.some(({ f, end }) => f === 'update' && end <= insertedFrom)
  const states: Stored[] = []
  possible<Stored>([...writes, read], null, (stored, operation) => {
    if (operation !== read) return afterWrite(stored, operation, mayBeOlder)
    states.push(stored)
    return []
  })
  return states
}

const rowOf = (stored: Stored): Row | null => stored && { ...stored.inserted, ...stored.updated }
const isReadable = (row: Row): boolean => !Object.values(row).includes('both')
const isComplete = (row: Row | null): row is Row => row !== null && Object.keys(EMPTY_ROW).every((column) => column in row)

/** Each read is judged by itself. */
function explains(layout: Layout, read: HistoryOperation, plate: string, writes: readonly HistoryOperation[]): boolean {
  return statesAt(read, writes).some((stored) => {
    if (!writes.some(({ f }) => f === 'insert')) return showsOlderRow(read, plate, stored)
    const row = rowOf(stored)
    return (row === null || (isComplete(row) && isReadable(row))) && shows(layout, read, plate, row)
  })
}

/** The manual's list under "Tables", for a `select` of an inserted row while updates may be under way. */
function explainsDuringUpdates(layout: Layout, select: HistoryOperation, plate: string, writes: readonly HistoryOperation[]): boolean {
  // "An update that sets the column which splits the rows may move the row."
  const moves = writes.filter(
    ({ f, invoke, end }) => layout === BY_ROWS && f === 'update' && end > select.begin && 'city' in parseWrite(f, invoke.value)[1],
  )
  // "Each copy may be as old as the start of that update."
  const since = Math.min(select.begin, ...moves.map(({ begin }) => begin))
  // "An update that overlaps a select counts as one of unknown outcome."
  const seen = writes.map((write): HistoryOperation => {
    return write.f === 'update' && write.end > since ? { ...write, outcome: 'info', end: Number.POSITIVE_INFINITY } : write
  })
  const rows = statesAt(select, seen).map(rowOf).filter(isComplete)
  if (layout === BY_COLUMNS) {
    // "The select reads each fragment at its own moment."
    const [left, right] = [0, 1].map((at) => rows.map((row) => layout.split(row)[at]).filter(isReadable))
    return left.some((one) => right.some((other) => shows(layout, select, plate, { ...one, ...other })))
  }
  const readable = rows.filter(isReadable)
  if (moves.length === 0) return readable.some((row) => shows(layout, select, plate, row))
  const lines = readable.flatMap((row) => selectLines(select.invoke.value, plate, row))
  return readable.length > 0 && copiesOf(select, 'rows', plate).every((copy) => lines.includes(copy))
}

function hasExecution(layout: Layout, operations: readonly HistoryOperation[]): boolean {
  const allWrites = attempted(operations, 'insert', 'update')
  const last = succeeded(operations, 'table').slice(-1)
  return [...new Set(allWrites.map(plateOf))].every((plate) =>
    [...succeeded(operations, 'select'), ...last].every((read) => {
      const writes = allWrites.filter((write) => plateOf(write) === plate && write.begin < read.end)
      if (writes.length === 0) return read.f === 'select' || isWhole(layout, read, plate)
      const underWay = writes.filter((write) => isWrittenDuring(read, write, last.includes(read)))
      if (underWay.length === 0) return explains(layout, read, plate, writes)
      // The manual leaves out a row that is written during the last `table`, inserted during a `select`, or from an earlier run.
      const isLeftOut = read.f === 'table' || underWay.some(({ f }) => f === 'insert') || !writes.some(({ f }) => f === 'insert')
      return isLeftOut || explainsDuringUpdates(layout, read, plate, writes)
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
