/** Lets a file leave its further cases to the deep round, which sets SPLITBRAIN_DEEP. A whole test gets the tag `deep` instead. */
const IS_DEEP = process.env.SPLITBRAIN_DEEP === '1'

/** The number of repetitions of a seeded case: `quick` in `npm test` and in CI, and `deep` in the deep round. */
export function repetitions(quick: number, deep: number): number {
  return IS_DEEP ? deep : quick
}

/** Returns these rows of a table in the deep round, and otherwise none. */
export function deepOnly<T>(...cases: T[]): T[] {
  return IS_DEEP ? cases : []
}

/** Returns every n-th row of a table, starting with the first, and in the deep round all. */
export function sampled<T>(n: number, cases: readonly T[]): T[] {
  return cases.filter((_, at) => IS_DEEP || at % n === 0)
}
