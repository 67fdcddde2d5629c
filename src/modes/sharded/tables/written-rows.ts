/** What clients wrote to a table, row by row, and what of it a read may show. */
import type { ToldOperation } from '../../own-stores.ts'
import { readRow } from './insert.ts'
import { keyOf, type Row } from './rows.ts'
import type { Table } from './schema.ts'
import { readWanted } from './update.ts'

interface Write {
  readonly operation: ToldOperation
  readonly sets: Row
}

/** When something was read: positions in the history. */
type Moment = Pick<ToldOperation, 'begin' | 'end'>

/** The writes of one row that happened or may have. */
export class WrittenRow {
  readonly #writes: Write[] = []

  add(write: Write): void {
    this.#writes.push(write)
  }

  get operations(): readonly ToldOperation[] {
    return this.#writes.map(({ operation }) => operation)
  }

  /** Somebody was told before that it is there, so it must be. Rows are never deleted. */
  mustBeThere({ begin }: Moment): boolean {
    return this.#writes.some(({ operation }) => isInsert(operation) && operation.outcome === 'ok' && operation.end < begin)
  }

  /** A write was under way while somebody read, or nobody knows what became of it. */
  isUncertain({ begin, end }: Moment): boolean {
    return this.#writes.some(({ operation }) => operation.begin < end && operation.end > begin)
  }

  /** What a read may show in this column: whatever was written and not surely replaced before. */
  possible(column: string, { begin, end }: Moment): readonly (string | null)[] {
    const writes = this.#writes.filter(({ operation, sets }) => sets.has(column) && operation.begin < end)
    const lastBegin = latestBegin(writes.filter(({ operation }) => operation.outcome === 'ok' && operation.end < begin))
    return writes.filter(({ operation }) => operation.end >= lastBegin).map(({ sets }) => sets.get(column) ?? null)
  }

  /** A write that was acknowledged ran during the read, or an unknown one began during it: the fragments may show different moments. */
  changesDuring({ begin, end }: Moment): boolean {
    return this.#writes.some(
      ({ operation }) => operation.begin < end && (operation.outcome === 'ok' ? operation.end : operation.begin) > begin,
    )
  }

  /**
   * Whether `row` is one insert followed by whole updates: every acknowledged one and any of the unknown ones, in an order that real time allows.
   * The order is built backwards. An update can come last if the row has all of its values, and then its columns ask nothing of earlier writes. Taking
   * the candidate that ended last rules out the fewest others, so no backtracking is needed. Each round settles a column.
   */
  explains(row: Row, read: Moment): boolean {
    const writes = this.#writes.filter(({ operation }) => operation.begin < read.end)
    const updates = writes.filter(({ operation }) => !isInsert(operation))
    const open = new Set(row.keys())
    const agrees = ({ sets }: Write): boolean => [...sets].every(([column, value]) => !open.has(column) || row.get(column) === value)
    for (let earliestEnd = Number.POSITIVE_INFINITY; ; ) {
      // An acknowledged update that the row contradicts must come before the next one that is taken.
      const contradicted = updates.filter((write) => write.operation.outcome === 'ok' && !agrees(write))
      const after = latestBegin(contradicted)
      const candidates = updates.filter((write) => {
        const { operation, sets } = write
        return (
          operation.begin < earliestEnd && operation.end > after && agrees(write) && [...sets.keys()].some((column) => open.has(column))
        )
      })
      if (candidates.length === 0) {
        const inserts = writes.filter(({ operation }) => isInsert(operation))
        const isInserted = inserts.length === 0 || inserts.some(agrees)
        return contradicted.length === 0 && isInserted && inserts.every((write) => write.operation.outcome !== 'ok' || agrees(write))
      }
      const last = candidates.reduce((best, write) => (write.operation.end > best.operation.end ? write : best))
      for (const column of last.sets.keys()) open.delete(column)
      earliestEnd = Math.min(earliestEnd, last.operation.end)
    }
  }

  /** Null where two writes at the same time leave open which was last. */
  certain(columns: readonly string[], read: Moment): Row | null {
    const values = columns.map((column) => [column, new Set(this.possible(column, read))] as const)
    return values.every(([, some]) => some.size === 1) ? new Map(values.map(([column, [value = null]]) => [column, value])) : null
  }
}

function latestBegin(writes: readonly Write[]): number {
  return writes.reduce((latest, { operation }) => Math.max(latest, operation.begin), Number.NEGATIVE_INFINITY)
}

function isInsert({ f }: ToldOperation): boolean {
  return f === 'insert'
}

/** By key. What was refused changed nothing. */
export function rowsWritten(table: Table, operations: readonly ToldOperation[]): ReadonlyMap<string, WrittenRow> {
  const rows = new Map<string, WrittenRow>()
  for (const operation of operations) {
    const write = operation.outcome === 'fail' ? null : writeOf(table, operation)
    if (write === null) continue
    const row = rows.get(write.key) ?? new WrittenRow()
    row.add({ operation, sets: write.sets })
    rows.set(write.key, row)
  }
  return rows
}

function writeOf(table: Table, { f, value: text }: ToldOperation): { readonly key: string; readonly sets: Row } | null {
  if (f === 'insert') {
    const row = readRow(table, text)
    const key = typeof row === 'string' ? null : keyOf(table, row)
    return typeof row === 'string' || key === null ? null : { key, sets: row }
  }
  const wanted = f === 'update' ? readWanted(table, text) : ''
  return typeof wanted === 'string' ? null : { key: wanted.key, sets: wanted.changes }
}
