/** Table schemas and their fragmentation: horizontal (rows, by ranges or a hash of one column) or vertical (sets of columns). */
import { DECIMAL_PLACES, normalizeDecimal } from '../../util/decimal.ts'
import { portableCrc32 } from '../../util/portable-crc32.ts'
import { ALL_VALUES, type ColumnKind, rangeContains, rangesOverlap, type ValueRange } from './value-ranges.ts'

export const TABLE_OPERATIONS = ['insert', 'select', 'update', 'table'] as const
export type TableOperation = (typeof TABLE_OPERATIONS)[number]

export function isTableOperation(f: string): f is TableOperation {
  return (TABLE_OPERATIONS as readonly string[]).includes(f)
}

export interface TableColumn {
  readonly name: string
  readonly kind: ColumnKind
  /** Set for the key of a built-in table, which is a number without a sign or a fraction. */
  readonly isWhole?: boolean
}

/** The values whose hash leaves the remainder `index` when divided by `count`. */
interface HashBucket {
  readonly index: number
  readonly count: number
}

export interface RowFragmentSpec {
  readonly name: string
  readonly ranges: readonly ValueRange[]
  readonly bucket?: HashBucket
}

/** A hash keeps no order, so each of these fragments has values from the column's whole range. */
export function hashFragments(count: number): readonly RowFragmentSpec[] {
  return Array.from({ length: count }, (_, index) => ({ name: `hash ${index}`, ranges: [ALL_VALUES], bucket: { index, count } }))
}

export type Fragmentation =
  | { readonly by: 'rows'; readonly column: string; readonly pieces: readonly RowFragmentSpec[] }
  /** Vertical fragmentation: one set of columns per fragment. The sets omit the primary key, which every fragment has. */
  | { readonly by: 'columns'; readonly sets: readonly (readonly string[])[] }

export interface TableDefinition {
  readonly name: string
  readonly key: readonly string[]
  readonly columns: readonly TableColumn[]
  readonly cut: Fragmentation
  /** How a history records the fragmentation: its name for a built-in table, or the whole definition for a user's table. */
  readonly told: string
}

export interface TableFragment {
  readonly name: string
  /** The id of the shard that stores this fragment, such as `p16`. */
  readonly part: string
  /** The fragment's columns, without the primary key. */
  readonly columns: readonly string[]
  /**
   * The values that belong in this fragment: a list of ranges, or the string `'null'` for the fragment that takes null values. The field is
   * null if the table is split by columns, since each fragment then has every row.
   */
  readonly range: readonly ValueRange[] | 'null' | null
  readonly bucket?: HashBucket
}

export interface FragmentedTable extends Omit<TableDefinition, 'cut'> {
  /** The column whose value selects a row's fragment; null under vertical fragmentation. */
  readonly rangeColumn: string | null
  readonly fragments: readonly TableFragment[]
}

/** `shards` is the number of shards to spread the fragments over, or null to give them consecutive shards. */
export function buildTable({ cut, ...base }: TableDefinition, shards: number | null): FragmentedTable {
  const others = base.columns.map(({ name }) => name).filter((name) => !base.key.includes(name))
  if (cut.by === 'columns') {
    const fragments = cut.sets.map((set, i) => ({
      name: set.join(' '),
      part: shardForFragment(i, cut.sets.length, shards),
      columns: set,
      range: null,
    }))
    return { ...base, rangeColumn: null, fragments }
  }
  const ranged = cut.pieces.map(({ ranges, ...piece }, i) => ({
    ...piece,
    part: shardForFragment(i, cut.pieces.length, shards),
    columns: others,
    range: ranges,
  }))
  // No range contains null, so rows with a null in the range column get an extra fragment. A key column needs none.
  const last = shards === null ? cut.pieces.length : shards - 1
  const nullFragment: TableFragment = { name: 'null', part: `p${last}`, columns: others, range: 'null' }
  return { ...base, rangeColumn: cut.column, fragments: base.key.includes(cut.column) ? ranged : [...ranged, nullFragment] }
}

/** Returns the shard for fragment `i` of `count`. Fragments are spread evenly over the shards, so that each group gets a share. */
function shardForFragment(i: number, count: number, shards: number | null): string {
  return `p${shards === null ? i : Math.floor(((i + 0.5) * shards) / count)}`
}

export function isHashed({ fragments }: FragmentedTable): boolean {
  return fragments.some(({ bucket }) => bucket !== undefined)
}

/** An unknown column counts as text. The statement that names it reports the error. */
export function columnOf({ columns }: Pick<TableDefinition, 'columns'>, name: string): TableColumn {
  return columns.find((column) => column.name === name) ?? { name, kind: 'text' }
}

export function fragmentAccepts({ range, bucket }: TableFragment, kind: ColumnKind, value: string | null): boolean {
  if (range === null) return true
  if (range === 'null' || value === null) return range === 'null' && value === null
  if (bucket !== undefined) return hashOf(value) % bucket.count === bucket.index
  return range.some((one) => rangeContains(kind, one, value))
}

const WHOLE_NUMBER = /^(0|[1-9]\d{0,14})$/

/** A whole number is its own hash, so that textbook examples such as 101 % 2 = 1 hold. Stored rows depend on this function. */
function hashOf(value: string): number {
  return WHOLE_NUMBER.test(value) ? Number(value) : portableCrc32(new TextEncoder().encode(value))
}

interface ColumnType {
  readonly description: string
  readonly example: string
  accepts(value: string): boolean
}

export const COLUMN_TYPES: Readonly<Record<TableColumn['kind'], ColumnType>> = {
  text: { description: 'a text', example: 'Oslo', accepts: () => true },
  number: {
    description: `a number like 101 or -49.99 (up to 15 digits and ${DECIMAL_PLACES} decimal places)`,
    example: '101',
    accepts: (value) => parseNumber(value) !== null,
  },
  date: { description: 'a date like 1984-11-21', example: '1984-11-21', accepts: isDate },
}

const WHOLE_TYPE: ColumnType = { description: 'a whole number like 101', example: '101', accepts: (value) => WHOLE_NUMBER.test(value) }

/** Returns a number in its shortest form, or null. `007` is refused, because it may be a postcode whose zeros matter. */
function parseNumber(value: string): string | null {
  return WHOLE_NUMBER.test(value.replace(/^[+-]|\..*/g, '')) ? normalizeDecimal(value) : null
}

/** Returns the one spelling in which a value is stored and hashed: `10` for the number `10.0`. An invalid value stays as it is. */
export function canonicalValue({ kind, isWhole = false }: TableColumn, value: string): string {
  return kind === 'number' && !isWhole ? (parseNumber(value) ?? value) : value
}

function isDate(value: string): boolean {
  const [, year = 0, month = 0, day = 0] = /^(\d{4})-(\d\d)-(\d\d)$/.exec(value)?.map(Number) ?? []
  const isLeapYear = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0)
  const days = [31, isLeapYear ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1] ?? 0
  return day >= 1 && day <= days
}

export function validateValue({ name, kind, isWhole = false }: TableColumn, value: string | null): string | null {
  const type = isWhole ? WHOLE_TYPE : COLUMN_TYPES[kind]
  if (value === null || type.accepts(value)) return null
  return `${name} is ${type.description}, not ${value.length > 40 ? `${value.slice(0, 39)}…` : value}`
}

const DATE_BOUND = /^\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])$/

export function validateRange(column: TableColumn, range: ValueRange): string | null {
  for (const end of [range.from, range.to]) {
    // A date bound is only compared, so it need not be a real date: `..2024-02-31` means up to the end of February.
    const why = column.kind === 'date' && DATE_BOUND.test(end ?? '') ? null : validateValue(column, end)
    if (why !== null) return why
  }
  if (rangesOverlap(column.kind, [range])) return null
  const advice = textOrderAdvice(column, [range.from, range.to])
  return `${range.from}..${range.to} is an empty range: put the lower bound first${advice === null ? '' : `. ${advice}`}`
}

/** Returns advice if a text column has a signed or fractional number, which it does not order by value. */
export function textOrderAdvice({ name, kind }: TableColumn, values: readonly (string | null)[]): string | null {
  const hasNumber = values.some((value) => value !== null && parseNumber(value) !== null && !WHOLE_NUMBER.test(value))
  return kind === 'text' && hasNumber ? `${name} is a text column; to compare numbers, declare it as ${name}=number` : null
}
