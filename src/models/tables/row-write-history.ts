/** The writes of each table row in a history, and the values that a read may therefore return. */
import type { RecordedOperation } from '../../protocol/mode-specific-store.ts'
import { parseInsertRow, parseRowUpdate } from './statements.ts'
import { primaryKeyOf, type TableRow } from './table-row.ts'
import type { FragmentedTable } from './table-schema.ts'

export interface RowWrite {
  readonly operation: RecordedOperation
  readonly sets: TableRow
}

const MAX_POSSIBLE_ROWS = 4_096

/** Says for some columns which of their values are wanted. */
export type ColumnTests = ReadonlyMap<string, (value: string | null) => boolean>

/** The start and end of a read, as positions in the history. */
export type ReadInterval = Pick<RecordedOperation, 'begin' | 'end'>

/** The writes of one row that may have taken effect: those that were acknowledged, and those of unknown outcome. */
export class RowWriteHistory {
  readonly #writes: RowWrite[] = []

  add(write: RowWrite): void {
    this.#writes.push(write)
  }

  get operations(): readonly RecordedOperation[] {
    return this.#writes.map(({ operation }) => operation)
  }

  /** Whether the read must find the row. That is so if a write was acknowledged before the read began, as rows are never deleted. */
  mustExist({ begin }: ReadInterval): boolean {
    return this.#writes.some(({ operation }) => operation.outcome === 'ok' && operation.end < begin)
  }

  /** Whether the history has the row's insert before the read. Otherwise the row is from an earlier run, and some columns are unknown. */
  hasInsert({ end }: ReadInterval): boolean {
    return this.#writes.some(({ operation }) => isInsert(operation) && operation.begin < end)
  }

  /** Returns the writes that overlapped the read. A write of unknown outcome counts as never ending, so it overlaps all later reads. */
  concurrentWrites({ begin, end }: ReadInterval): readonly RowWrite[] {
    return this.#writes.filter(({ operation }) => operation.begin < end && operation.end > begin)
  }

  /** Returns the values that a read may see in a column: all that were written, except those certainly overwritten before the read. */
  possibleValues(column: string, { begin, end }: ReadInterval): readonly (string | null)[] {
    const writes = this.#writes.filter(({ operation, sets }) => sets.has(column) && operation.begin < end)
    const lastBegin = latestBegin(
      writes.filter(({ operation }) => !isInsert(operation) && operation.outcome === 'ok' && operation.end < begin),
    )
    return writes.filter(({ operation }) => operation.end >= lastBegin).map(({ sets }) => sets.get(column) ?? null)
  }

  /** Whether the row may have changed during the read: an acknowledged write overlapped it, or one of unknown outcome began during it. */
  changesDuring({ begin, end }: ReadInterval): boolean {
    return this.#writes.some(
      ({ operation }) => operation.begin < end && (operation.outcome === 'ok' ? operation.end : operation.begin) > begin,
    )
  }

  /**
   * Whether `row` can result from one insert followed by atomic updates, in an order consistent with real time. The updates that were
   * acknowledged before the read must be used; the others are optional. `row` may have only some of the columns.
   *
   * The order is built backwards. An update can come last if the row has all its
   * values, and the columns that it sets then no longer constrain earlier writes. Of several candidates, the one that ended last is taken,
   * because it rules out the fewest others; so no backtracking is needed. Each round accounts for at least one column, so the loop ends.
   */
  canProduce(row: TableRow, read: ReadInterval): boolean {
    const writes = this.#writes.filter(({ operation }) => operation.begin < read.end)
    const updates = writes.filter(({ operation }) => !isInsert(operation)).map((write) => asKnownAt(read.begin, write))
    const unexplained = new Set(row.keys())
    const agrees = ({ sets }: RowWrite): boolean =>
      [...sets].every(([column, value]) => !unexplained.has(column) || row.get(column) === value)
    for (let earliestEnd = Number.POSITIVE_INFINITY; ;) {
      // If the row lacks an acknowledged update's values, that update was overwritten, so it must precede the update chosen next.
      const contradicted = updates.filter((write) => write.operation.outcome === 'ok' && !agrees(write))
      const after = latestBegin(contradicted)
      const candidates = updates.filter((write) => {
        const { operation, sets } = write
        return (
          operation.begin < earliestEnd &&
          operation.end > after &&
          agrees(write) &&
          [...sets.keys()].some((column) => unexplained.has(column))
        )
      })
      if (candidates.length === 0) {
        const inserts = writes.filter(({ operation }) => isInsert(operation))
        const isInserted = inserts.length === 0 || inserts.some(agrees)
        return contradicted.length === 0 && isInserted && inserts.every((write) => write.operation.outcome !== 'ok' || agrees(write))
      }
      const last = candidates.reduce((best, write) => (write.operation.end > best.operation.end ? write : best))
      for (const column of last.sets.keys()) unexplained.delete(column)
      earliestEnd = Math.min(earliestEnd, last.operation.end)
    }
  }

  /** Whether the read can see, at one moment, values in `columns` that pass `tests`. Returns null if there are too many rows to try. */
  canShow(columns: readonly string[], tests: ColumnTests, read: ReadInterval): boolean | null {
    const choices = columns
      .filter((column) => tests.has(column) || this.#differsAmongInserts(column, read))
      .map((column) => ({ column, values: [...new Set(this.possibleValues(column, read))].filter(tests.get(column) ?? (() => true)) }))
    if (choices.some(({ values }) => values.length === 0)) return false
    let tried = 0
    for (const row of combinationsOf(choices)) {
      if (this.canProduce(row, read)) return true
      if (++tried > MAX_POSSIBLE_ROWS) return null
    }
    return false
  }

  /** Such a column fits no read until an update has set it, so it matters even to a read that does not show it. */
  #differsAmongInserts(column: string, { end }: ReadInterval): boolean {
    const inserts = this.#writes.filter(({ operation }) => isInsert(operation) && operation.begin < end)
    return new Set(inserts.map(({ sets }) => sets.get(column))).size > 1
  }
}

function* combinationsOf(choices: readonly { readonly column: string; readonly values: readonly (string | null)[] }[]): Iterable<TableRow> {
  const [first, ...rest] = choices
  if (first === undefined) yield new Map()
  else for (const row of combinationsOf(rest)) for (const value of first.values) yield new Map(row).set(first.column, value)
}

/** A write that was not yet answered at that position counts as one of unknown outcome. */
function asKnownAt(position: number, write: RowWrite): RowWrite {
  const { operation } = write
  if (operation.outcome !== 'ok' || operation.end < position) return write
  return { ...write, operation: { ...operation, outcome: 'info', end: Number.POSITIVE_INFINITY } }
}

function latestBegin(writes: readonly RowWrite[]): number {
  return writes.reduce((latest, { operation }) => Math.max(latest, operation.begin), Number.NEGATIVE_INFINITY)
}

function isInsert({ f }: RecordedOperation): boolean {
  return f === 'insert'
}

/** Groups a history's writes by primary key, ignoring those that failed. */
export function writeHistoriesByRow(
  table: FragmentedTable,
  operations: readonly RecordedOperation[],
): ReadonlyMap<string, RowWriteHistory> {
  const rows = new Map<string, RowWriteHistory>()
  for (const operation of operations) {
    const write = operation.outcome === 'fail' ? null : writeOf(table, operation)
    if (write === null) continue
    const row = rows.getOrInsertComputed(write.key, () => new RowWriteHistory())
    row.add({ operation, sets: write.sets })
  }
  return rows
}

function writeOf(table: FragmentedTable, { f, value: text }: RecordedOperation): { readonly key: string; readonly sets: TableRow } | null {
  if (f === 'insert') {
    const row = parseInsertRow(table, text)
    const key = typeof row === 'string' ? null : primaryKeyOf(table, row)
    return typeof row === 'string' || key === null ? null : { key, sets: row }
  }
  const rowUpdate = f === 'update' ? parseRowUpdate(table, text) : ''
  return typeof rowUpdate === 'string' ? null : { key: rowUpdate.key, sets: rowUpdate.changes }
}
