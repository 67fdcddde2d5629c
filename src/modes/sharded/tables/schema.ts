/** What a table is, and how it is cut: by ranges of one column, or some columns here and some there. */
import { type Placement, partsOf } from '../placement.ts'

export const OPERATIONS = ['insert', 'select', 'update', 'table'] as const
export type TableOperation = (typeof OPERATIONS)[number]

export function isTableOperation(f: string): f is TableOperation {
  return (OPERATIONS as readonly string[]).includes(f)
}

export interface Column {
  readonly name: string
  readonly kind: 'text' | 'number' | 'date'
}

/** `to` belongs to it. Null: without an end. A single value is both. */
export interface Range {
  readonly from: string | null
  readonly to: string | null
}

export interface Piece {
  readonly name: string
  readonly ranges: readonly Range[]
}

export type Cut =
  | { readonly by: 'rows'; readonly column: string; readonly pieces: readonly Piece[] }
  /** Without the key, which stands in each. */
  | { readonly by: 'columns'; readonly sets: readonly (readonly string[])[] }

export interface Definition {
  readonly name: string
  /** Together they name a row. */
  readonly key: readonly string[]
  readonly columns: readonly Column[]
  readonly cut: Cut
  /** How a history names the cut: its word for a table that is always there, the whole definition for one of somebody's own. */
  readonly told: string
}

/** A piece of a table. It is in one part of the keys, and so in one group. */
export interface Fragment {
  readonly name: string
  /** `p16` */
  readonly part: string
  /** Without the key. */
  readonly columns: readonly string[]
  /** Rows cut: the values of the column; `null` for the place of null. Columns cut: it has every row. */
  readonly range: readonly Range[] | 'null' | null
}

export interface Table extends Omit<Definition, 'cut'> {
  /** The column whose value decides where a row is; null where columns are apart. */
  readonly rangeColumn: string | null
  readonly fragments: readonly Fragment[]
}

export function tableFrom({ cut, ...base }: Definition, placement: Placement): Table {
  const others = base.columns.map(({ name }) => name).filter((name) => !base.key.includes(name))
  if (cut.by === 'columns') {
    const fragments = cut.sets.map((set, i) => ({
      name: set.join(' '),
      part: spread(i, cut.sets.length, placement),
      columns: set,
      range: null,
    }))
    return { ...base, rangeColumn: null, fragments }
  }
  const ranged = cut.pieces.map(({ name, ranges }, i) => ({
    name,
    part: spread(i, cut.pieces.length, placement),
    columns: others,
    range: ranges,
  }))
  // The key is never null. No range holds null, so it has a place of its own.
  const last = placement === 'mod' ? cut.pieces.length : partsOf(placement).length - 1
  const nowhere: Fragment = { name: 'null', part: `p${last}`, columns: others, range: 'null' }
  return { ...base, rangeColumn: cut.column, fragments: base.key.includes(cut.column) ? ranged : [...ranged, nowhere] }
}

/** Pieces lie apart, so that each group has its share of them. Where groups take parts in turn, so do the pieces. */
function spread(i: number, count: number, placement: Placement): string {
  return `p${placement === 'mod' ? i : Math.floor(((i + 0.5) * partsOf(placement).length) / count)}`
}

/** Whether each fragment has a part for itself, and there are so many parts. */
export function hasRoom({ fragments }: Table, placement: Placement): boolean {
  const parts = new Set(fragments.map(({ part }) => part))
  return parts.size === fragments.length && fragments.every(({ part }) => Number(part.slice(1)) < partsOf(placement).length)
}

/** Whether a row with this value in the column of the ranges belongs there. */
export function takes({ range }: Fragment, value: string | null): boolean {
  if (range === null) return true
  if (range === 'null' || value === null) return range === 'null' && value === null
  return range.some(({ from, to }) => (from === null || !isBefore(value, from)) && (to === null || !isBefore(to, value)))
}

export function overlap(a: Range, b: Range): boolean {
  const isLeft = (one: Range, other: Range): boolean => one.to !== null && other.from !== null && isBefore(one.to, other.from)
  return !isLeft(a, b) && !isLeft(b, a)
}

/** Numbers by their size and before all else, which is in the order of its text; dates are written so that this is theirs. `007` is no `7`: it may be a postcode. */
export function isBefore(a: string, b: string): boolean {
  const [first, second] = [isNumber(a), isNumber(b)]
  if (first !== second) return first
  return first && Number(a) !== Number(b) ? Number(a) < Number(b) : a < b
}

function isNumber(value: string): boolean {
  return /^\d+$/.test(value)
}

interface Kind {
  readonly words: string
  readonly example: string
  accepts(value: string): boolean
}

export const KINDS: Readonly<Record<Column['kind'], Kind>> = {
  text: { words: 'a text', example: 'Oslo', accepts: () => true },
  number: { words: 'a whole number like 101', example: '101', accepts: (value) => /^(0|[1-9]\d{0,14})$/.test(value) },
  date: { words: 'a date like 1984-12-30', example: '1984-12-30', accepts: isDate },
}

/** A day of the Gregorian calendar. */
function isDate(value: string): boolean {
  const [, year = 0, month = 0, day = 0] = /^(\d{4})-(\d\d)-(\d\d)$/.exec(value)?.map(Number) ?? []
  const isLeapYear = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0)
  const days = [31, isLeapYear ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1] ?? 0
  return day >= 1 && day <= days
}

/** Why it cannot stand in this column; null if it can. */
export function unfit({ name, kind }: Column, value: string | null): string | null {
  if (value === null || KINDS[kind].accepts(value)) return null
  return `${name} is ${KINDS[kind].words}, not ${value.length > 40 ? `${value.slice(0, 39)}…` : value}`
}
