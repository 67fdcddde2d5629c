/** Finds the evidence for a stale read: an operation which proves that the value had been overwritten. */
import { NONE } from '../int-column.ts'
import { NEVER, type Rows, type StepTable, selectRows } from '../linearizability/step-table.ts'
import { ValueMap } from '../linearizability/value-map.ts'

export function mayWrite(table: StepTable, row: number, value: number): boolean {
  return table.isMutation(row) && (table.after(row) === NONE || table.after(row) === value)
}

export interface OverwriteEvidence {
  /** A row that wrote or observed another value, and completed before the stale read began. */
  readonly by: number
  /** The rows that show when the stale value was written. If `by` only read the newer value, also the write of that value. */
  readonly writers: readonly number[]
}

/**
 * Proves that the key no longer held `value` at position `readBegin`, or returns null if no single operation shows it. `rows` holds the
 * key's operations except the stale read. The proof is an operation (`by`) that wrote or observed another value, and that began after every
 * possible writer of `value` had completed (or after its only write had been observed). If `value` was written once, a value derived from
 * it by cas is proof too, whenever `by` began.
 */
export function findOverwrite(table: StepTable, rows: Rows, value: number, readBegin: number): OverwriteEvidence | null {
  const writers = selectRows(rows, (row) => mayWrite(table, row, value))
  const isWrittenOnce = writers.length + (value === table.initial ? 1 : 0) === 1 && writers.every((row) => table.after(row) === value)
  const observers = selectRows(rows, (row) => isWrittenOnce && table.required(row) === value)
  const earliestEnd = (some: Rows): number => some.reduce((first, row) => Math.min(first, table.end(row)), NEVER)
  const writtenBy =
    isWrittenOnce && writers.length > 0
      ? Math.min(earliestEnd(writers), earliestEnd(observers))
      : writers.reduce((latest, row) => Math.max(latest, table.end(row)), -1)
  const later = isWrittenOnce ? casSuccessors(table, rows, value) : null
  // Ranks candidate evidence, best first: a write, then a client's read, then one of the lab's final reads. Ties go to the earliest.
  const rank = (row: number): number => (table.isMutation(row) ? 0 : table.isFinalRead(row) ? 2 : 1)
  let by = NONE
  for (const row of rows) {
    const after = table.after(row)
    const isProof = table.end(row) < readBegin && after !== NONE && after !== value && (table.begin(row) > writtenBy || later?.has(after))
    if (isProof && (by === NONE || (rank(row) - rank(by) || table.end(row) - table.end(by)) < 0)) by = row
  }
  if (by === NONE) return null
  const beganInTime = (row: number): boolean => table.begin(row) < table.end(by)
  const source = table.isMutation(by)
    ? undefined
    : rows.find((row) => table.isMutation(row) && beganInTime(row) && table.after(row) === table.after(by))
  const seen = observers.find((row) => table.end(row) === writtenBy)
  return { by, writers: [writers.findLast(beganInTime), seen, source].filter((row) => row !== undefined) }
}

/** Returns the values derived from `value` by a chain of cas operations, counting only values that were written once. */
function casSuccessors(table: StepTable, rows: Rows, value: number): ValueMap {
  const isWrittenAgain = new ValueMap(table, rows)
  // The cas operations that expect one value form a linked list of indices into `rows`.
  const lastCas = new ValueMap(table, rows)
  const previousCas = new Int32Array(rows.length)
  rows.forEach((row, at) => {
    const after = table.after(row)
    if (!table.isMutation(row) || after === NONE) return
    isWrittenAgain.set(after, isWrittenAgain.has(after) ? 1 : 0)
    if (table.kind(row) !== 'swap') return
    previousCas[at] = lastCas.get(table.required(row))
    lastCas.set(table.required(row), at)
  })
  const later = new ValueMap(table, rows)
  const unvisited = [value]
  for (let from = unvisited.pop(); from !== undefined; from = unvisited.pop()) {
    for (let at = lastCas.get(from); at !== NONE; at = previousCas[at] as number) {
      const to = table.after(rows[at] as number)
      if (to === value || isWrittenAgain.get(to) === 1) continue
      later.set(to, at)
      unvisited.push(to)
    }
  }
  return later
}
