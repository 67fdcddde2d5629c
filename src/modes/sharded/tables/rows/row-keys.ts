/** The store keys of table rows. A row's key names its shard, so that all rows of a fragment are in one group. */
import { shardNumberInKey } from '../../shard-map/placement.ts'
import { type FragmentedTable, isValueLess, type TableFragment } from '../schema/table-schema.ts'

/** Returns a row's store key. `row` is the primary key as encoded by `encodePrimaryKey`. */
export function rowKey({ name }: Pick<FragmentedTable, 'name'>, { part }: Pick<TableFragment, 'part'>, row: string): string {
  return `${name}@${part}/${row}`
}

/** The special key whose read returns all rows of the fragment. */
export function fragmentScanKey(table: Pick<FragmentedTable, 'name'>, fragment: Pick<TableFragment, 'part'>): string {
  return rowKey(table, fragment, '')
}

export function isFragmentScanKey(key: string): boolean {
  return key.endsWith('/') && shardNumberInKey(key) !== null
}

/** Joins primary key values into one string, such as `Europe,7`. The characters `%`, `,` and `/` are percent-encoded. */
export function encodePrimaryKey(values: readonly string[]): string {
  return values.map((value) => value.replace(/[%,/]/g, (character) => `%${character.charCodeAt(0).toString(16)}`)).join(',')
}

export function decodePrimaryKey(text: string): readonly string[] {
  return text.split(',').map((value) => value.replace(/%(25|2c|2f)/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16))))
}

/** Unicode-normalises each value in a primary key separately, so that a combining accent never merges with a preceding `%` escape. */
export function normalizePrimaryKey(form: 'NFC' | 'NFD', key: string): string {
  return encodePrimaryKey(decodePrimaryKey(key).map((value) => value.normalize(form)))
}

export function comparePrimaryKeys(a: string, b: string): number {
  const [first, second] = [decodePrimaryKey(a), decodePrimaryKey(b)]
  const at = first.findIndex((value, i) => value !== second[i])
  const [left = '', right = ''] = [first[at], second[at]]
  return at === -1 ? 0 : isValueLess(left, right) ? -1 : isValueLess(right, left) ? 1 : 0
}
