/** The hand-ins of one student: which rows belong together, and which came first. */

export interface HandIn<Row> {
  /** The same in every table that has this hand-in. */
  readonly id: string
  /** From 1. */
  readonly number: number
  readonly rows: readonly Row[]
}

export interface RowFacts {
  readonly work: string
  readonly block: string
  /** As it stands in the table; may be empty. */
  readonly handin: string
  /** All that the row says, for rows without a `work`. */
  readonly content: string
}

/** Of one table, oldest first. A number that is written stays, so a teacher may sort the table, or correct the order. */
export function handInsOf<Row>(rows: readonly Row[], factsOf: (row: Row) => RowFacts): readonly HandIn<Row>[] {
  const groups = new Map<string, { readonly work: string; readonly written: number; readonly rows: Row[] }>()
  const blocks = counter()
  for (const row of rows) {
    const { work, block, handin } = factsOf(row)
    const written = /^[1-9]\d{0,5}$/.test(handin) ? Number(handin) : Number.MAX_SAFE_INTEGER
    // Without a `work`, a block that comes again belongs to the next hand-in.
    const key = work !== '' ? work : `${written} ${blocks(`${written} ${block}`)}`
    const group = groups.get(key) ?? { work, written, rows: [] }
    group.rows.push(row)
    groups.set(key, group)
  }
  const alike = counter()
  const sorted = [...groups.values()].sort((a, b) => a.written - b.written)
  return numbered(
    sorted.map(({ work, written, rows: own }) => {
      const content = JSON.stringify(own.map((row) => factsOf(row).content).sort())
      return {
        id: work !== '' ? work : `${content} ${alike(content)}`,
        number: written === Number.MAX_SAFE_INTEGER ? 1 : written,
        rows: own,
      }
    }),
  )
}

/** Of two tables. One that only `theirs` has is the newest, unless `theirs` has it before one that both have. */
export function mergeHandIns<Row>(
  ours: readonly HandIn<Row>[],
  theirs: readonly HandIn<Row>[],
  mergeRows: (ours: readonly Row[], theirs: readonly Row[]) => readonly Row[],
): readonly HandIn<Row>[] {
  const all = ours.map((one) => ({ ...one, rows: mergeRows(one.rows, theirs.find(({ id }) => id === one.id)?.rows ?? []) }))
  for (const [at, one] of theirs.entries()) {
    if (all.some(({ id }) => id === one.id)) continue
    const later = new Set(theirs.slice(at + 1).map(({ id }) => id))
    const next = all.findIndex(({ id }) => later.has(id))
    all.splice(next < 0 ? all.length : next, 0, one)
  }
  return numbered(all)
}

/** Each number is higher than the one before. */
function numbered<Row>(handIns: readonly HandIn<Row>[]): readonly HandIn<Row>[] {
  let last = 0
  return handIns.map((one) => {
    last = Math.max(last + 1, one.number)
    return { ...one, number: last }
  })
}

/** Answers how often it has been given this key. */
function counter(): (key: string) => number {
  const counts = new Map<string, number>()
  return (key) => {
    const count = (counts.get(key) ?? 0) + 1
    counts.set(key, count)
    return count
  }
}
