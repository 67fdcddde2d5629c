/** The order of a column's values, and ranges of them. */
import { compareDecimals } from '../../util/decimal.ts'

export type ColumnKind = 'text' | 'number' | 'date'

/** A range of values, which never holds null. A null bound is open-ended, and a single value has equal bounds. */
export interface ValueRange {
  readonly from: string | null
  readonly to: string | null
  /** The bounds are inclusive, except for those of `>` and `<`. */
  readonly excludesFrom?: boolean
  readonly excludesTo?: boolean
}

export const ALL_VALUES: ValueRange = { from: null, to: null }

/** Splits `1..9`, `1..` or `..9` into its bounds. Returns null for any other text. */
export function splitRange(text: string): ValueRange | null {
  const at = text.indexOf('..')
  return at === -1 ? null : { from: text.slice(0, at) || null, to: text.slice(at + 2) || null }
}

/**
 * Orders two values, like a sort comparator. Among texts, those of only digits come first, in numeric order. The text `007` does not equal
 * `7`, because it may be a postcode. Stored rows were placed by this order, so it must not change.
 */
export function compareValues(kind: ColumnKind, a: string, b: string): number {
  const numeric = kind === 'number' ? compareDecimals(a, b) : null
  if (numeric !== null) return numeric
  const [first, second] = [/^\d+$/.test(a), /^\d+$/.test(b)]
  if (first !== second) return first ? -1 : 1
  if (first && Number(a) !== Number(b)) return Number(a) - Number(b)
  return a === b ? 0 : a < b ? -1 : 1
}

/** Whether all the ranges have a point in common. That is so unless one of them ends before one begins. */
export function rangesOverlap(kind: ColumnKind, ranges: readonly ValueRange[]): boolean {
  return !ranges.some((left) => ranges.some((right) => endsBefore(kind, left, right)))
}

function endsBefore(kind: ColumnKind, { to, excludesTo = false }: ValueRange, { from, excludesFrom = false }: ValueRange): boolean {
  if (to === null || from === null) return false
  const order = compareValues(kind, to, from)
  return order < 0 || (order === 0 && (excludesTo || excludesFrom))
}

/** Sorts after every character, because texts are compared by their UTF-16 code units. */
const LAST_CODE_UNIT = '\uffff'

/**
 * Extends a range of texts to those that begin with its upper bound, so that `N..Z` holds `Zoe`. It ends where one of `others` begins. A
 * single value stays as it is, and so does a bound of only digits, which is ordered as a number.
 */
export function withPrefixOfUpperBound(range: ValueRange, others: readonly ValueRange[]): ValueRange {
  const { from, to } = range
  if (to === null || from === to || /^\d+$/.test(to)) return range
  const starts = others.flatMap((other) => (other.from !== null && other.from !== to && other.from.startsWith(to) ? other.from : []))
  return { from, to: starts.toSorted()[0] ?? to + LAST_CODE_UNIT, excludesTo: true }
}

/** Returns a value that is both a lower and an upper bound, so that no other value is in all the ranges. Otherwise returns null. */
export function singleValueOf(kind: ColumnKind, ranges: readonly ValueRange[]): string | null {
  const isUpperBound = (value: string): boolean => ranges.some(({ to }) => to !== null && compareValues(kind, to, value) === 0)
  return ranges.map(({ from }) => from).find((from) => from !== null && isUpperBound(from)) ?? null
}

export function rangeContains(kind: ColumnKind, range: ValueRange, value: string | null): boolean {
  return value !== null && rangesOverlap(kind, [range, { from: value, to: value }])
}
