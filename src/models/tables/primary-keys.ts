/** The primary key of a table row, as one string. */
import { columnOf, type FragmentedTable } from './table-schema.ts'
import { compareValues } from './value-ranges.ts'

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

export function comparePrimaryKeys(table: FragmentedTable, a: string, b: string): number {
  const [first, second] = [decodePrimaryKey(a), decodePrimaryKey(b)]
  const at = first.findIndex((value, i) => value !== second[i])
  const [left = '', right = ''] = [first[at], second[at]]
  return at === -1 ? 0 : compareValues(columnOf(table, table.key[at] ?? '').kind, left, right)
}
