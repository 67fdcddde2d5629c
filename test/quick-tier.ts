/**
 * Lets a quick file leave its further cases to CI.
 * Only a plain `npm test` sets SPLITBRAIN_QUICK, so a file that is run by hand is also run in full.
 */
const IS_QUICK = process.env.SPLITBRAIN_QUICK === '1'

/** The options of a test that `npm test` skips. */
export const SLOW = { skip: IS_QUICK }

/** Chooses a count, a size or a list of cases. */
export function quickOr<T>(quick: T, full: T): T {
  return IS_QUICK ? quick : full
}

/** Returns every n-th case in `npm test`, starting with the first, and otherwise all. */
export function everyNth<T>(n: number, cases: readonly T[]): readonly T[] {
  return cases.filter((_, at) => !IS_QUICK || at % n === 0)
}
