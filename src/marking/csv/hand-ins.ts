/** Groups one student's CSV rows into hand-ins (successive submissions), and orders them. */

export interface HandIn<Row> {
  /** Identifies the hand-in across tables. */
  readonly id: string
  /** Sequence number, starting at 1. */
  readonly number: number
  readonly rows: readonly Row[]
}

export interface HandInFields {
  readonly work: string
  readonly block: string
  /** The hand-in number as written in the CSV's `handin` column; may be empty. */
  readonly handin: string
  /** The row's full contents, used to identify a row that has no submission hash (column `work`). */
  readonly content: string
}

/**
 * Groups a table's rows into hand-ins, oldest first. Hand-in numbers already in the table decide the order, so a teacher may sort the rows
 * or correct the numbers.
 */
export function groupHandIns<Row>(rows: readonly Row[], fieldsOf: (row: Row) => HandInFields): readonly HandIn<Row>[] {
  const groups = new Map<string, { readonly work: string; readonly written: number; readonly rows: Row[] }>()
  const countBlocks = occurrenceCounter()
  for (const row of rows) {
    const { work, block, handin } = fieldsOf(row)
    const written = /^[1-9]\d{0,5}$/.test(handin) ? Number(handin) : Number.MAX_SAFE_INTEGER
    // Rows with the same submission hash (`work`) form one hand-in. For rows without a hash, a new hand-in starts when a block name
    // repeats.
    const key = work !== '' ? work : `${written} ${countBlocks(`${written} ${block}`)}`
    const group = groups.get(key) ?? { work, written, rows: [] }
    group.rows.push(row)
    groups.set(key, group)
  }
  const countDuplicates = occurrenceCounter()
  const sorted = [...groups.values()].sort((a, b) => a.written - b.written)
  return renumber(
    sorted.map(({ work, written, rows: own }) => {
      const content = JSON.stringify(own.map((row) => fieldsOf(row).content).sort())
      return {
        id: work !== '' ? work : `${content} ${countDuplicates(content)}`,
        number: written === Number.MAX_SAFE_INTEGER ? 1 : written,
        rows: own,
      }
    }),
  )
}

/**
 * Merges a student's hand-ins from two tables. A hand-in found only in `theirs` is inserted before the hand-ins that follow it in `theirs`,
 * or at the end if `ours` has none of them.
 */
export function mergeHandIns<Row>(
  ours: readonly HandIn<Row>[],
  theirs: readonly HandIn<Row>[],
  mergeRows: (ours: readonly Row[], theirs: readonly Row[]) => readonly Row[],
): readonly HandIn<Row>[] {
  const all = ours.map((handIn) => ({ ...handIn, rows: mergeRows(handIn.rows, theirs.find(({ id }) => id === handIn.id)?.rows ?? []) }))
  for (const [at, handIn] of theirs.entries()) {
    if (all.some(({ id }) => id === handIn.id)) continue
    const later = new Set(theirs.slice(at + 1).map(({ id }) => id))
    const next = all.findIndex(({ id }) => later.has(id))
    all.splice(next < 0 ? all.length : next, 0, handIn)
  }
  return renumber(all)
}

function renumber<Row>(handIns: readonly HandIn<Row>[]): readonly HandIn<Row>[] {
  let last = 0
  return handIns.map((handIn) => {
    last = Math.max(last + 1, handIn.number)
    return { ...handIn, number: last }
  })
}

function occurrenceCounter(): (key: string) => number {
  const counts = new Map<string, number>()
  return (key) => {
    const count = (counts.get(key) ?? 0) + 1
    counts.set(key, count)
    return count
  }
}
