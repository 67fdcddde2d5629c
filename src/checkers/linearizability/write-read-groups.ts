/** Groups each write of a unique value with the reads of that value, for Gibbons and Korach's linearizability (zone) test. */
import { IntColumn, NONE } from '../int-column.ts'
import { ABSENT } from './compact-value-table.ts'
import type { Rows, StepTable } from './step-table.ts'
import { ValueMap } from './value-map.ts'

export interface UniqueWrites {
  /** The row that wrote each value. */
  readonly writerOf: ValueMap
  /** The number of writes, including the deletes. */
  readonly count: number
  /** Deletes that no read observed. Each is treated as the write of a distinct value. */
  readonly deletes: readonly number[]
}

/**
 * Indexes a key's writes by value. Returns null unless the key has only gets, puts and cas operations, no value is written twice, and each
 * failed cas reports the value it found. Deletes all write the same value (absent), so they are allowed only if no operation found the key
 * absent.
 */
export function findUniqueWrites(table: StepTable, rows: Rows): UniqueWrites | null {
  const writerOf = new ValueMap(table, rows)
  const deletes: number[] = []
  let count = 0
  let hasDelete = false
  let absenceSeen = false
  for (const row of rows) {
    const kind = table.kind(row)
    if (kind === 'none') continue
    if (kind !== 'see' && kind !== 'write' && kind !== 'swap') return null
    absenceSeen ||= table.required(row) === ABSENT
    if (kind === 'see') continue
    count += 1
    const value = table.after(row)
    if (kind === 'write' && value === ABSENT) {
      hasDelete = true
      if (!table.isOpen(row)) deletes.push(row)
    } else if (value === ABSENT || value === table.initial || writerOf.has(value)) return null
    else writerOf.set(value, row)
  }
  return absenceSeen && hasDelete ? null : { writerOf, count, deletes }
}

/**
 * A cluster is a write of a unique value and all operations that observed it. It is an index into these columns, and cluster 0 is that of
 * the key's initial value. A missing row or cluster is NONE.
 */
export class WriteClusters {
  /** The write that produced the value. */
  readonly writer: IntColumn
  /** The row with the earliest completion among the write and its reads: the value had been written by then. */
  readonly firstEnded: IntColumn
  /** The row with the latest invocation among the write and its reads: the value had not yet been overwritten then. */
  readonly lastBegun: IntColumn
  /** The next cluster in a chain of cas operations, each of which replaces the previous value. */
  readonly next: IntColumn
  /** The first observer of the value, which proves that a write with unknown outcome took effect. */
  readonly seenBy: IntColumn
  /** The clusters below this number have a value. Those from here to `count` are deletes. */
  readonly valueCount: number
  count = 1
  readonly #table: StepTable
  readonly #byValue: ValueMap

  /** Creates a cluster for each write that took effect, without its reads. */
  constructor(table: StepTable, rows: Rows, { writerOf, count, deletes }: UniqueWrites) {
    this.writer = new IntColumn(count + 1)
    this.firstEnded = new IntColumn(count + 1)
    this.lastBegun = new IntColumn(count + 1)
    this.next = new IntColumn(count + 1)
    this.seenBy = new IntColumn(count + 1)
    this.#table = table
    this.#byValue = new ValueMap(table, rows)
    this.#byValue.set(table.initial, 0)
    for (const row of rows) {
      if (table.isMutation(row) && !table.isOpen(row) && table.after(row) !== ABSENT) this.#byValue.set(table.after(row), this.#add(row))
    }
    if (this.count + deletes.length <= count) this.#addObservedOpenWrites(rows, writerOf)
    this.valueCount = this.count
    for (const row of deletes) this.#add(row)
  }

  of(value: number): number {
    return this.#byValue.get(value)
  }

  /** The position of the completion of `firstEnded`; -1 for the initial value. */
  firstEnd(cluster: number): number {
    return this.#table.end(this.firstEnded.get(cluster))
  }

  /** The position of the invocation of `lastBegun`; -1 for an initial value that nobody read. */
  lastBegin(cluster: number): number {
    return this.#table.begin(this.lastBegun.get(cluster))
  }

  addObservation(cluster: number, row: number): void {
    if (this.seenBy.get(cluster) === NONE) this.seenBy.set(cluster, row)
    if (this.#table.end(row) < this.firstEnd(cluster)) this.firstEnded.set(cluster, row)
    if (this.#table.begin(row) > this.lastBegin(cluster)) this.lastBegun.set(cluster, row)
  }

  /** A write with unknown outcome took effect only if its value was read, or was replaced by a cas that took effect. */
  #addObservedOpenWrites(rows: Rows, writerOf: ValueMap): void {
    const table = this.#table
    for (const kind of ['swap', 'see'] as const) {
      for (let at = rows.length - 1; at >= 0; at--) {
        const row = rows[at] as number
        if (table.kind(row) !== kind || table.isOpen(row)) continue
        for (let value = table.required(row); value !== NONE && this.of(value) === NONE && writerOf.has(value);) {
          const writer = writerOf.get(value)
          this.#byValue.set(value, this.#add(writer))
          value = table.required(writer)
        }
      }
    }
  }

  #add(writer: number): number {
    this.writer.set(this.count, writer)
    this.firstEnded.set(this.count, writer)
    this.lastBegun.set(this.count, writer)
    return this.count++
  }
}
