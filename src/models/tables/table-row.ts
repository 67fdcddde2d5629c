/** Table rows: their encoding, formatting, validation and assignment to fragments. */

import { formatFieldValue, formatRowFields, parseNormalizedFields, parseRowFields } from './field-syntax.ts'
import { decodePrimaryKey, encodePrimaryKey } from './primary-keys.ts'
import { columnOf, type FragmentedTable, fragmentAccepts, type TableFragment, validateValue } from './table-schema.ts'

/** Values by column name. A column is missing if its fragment lacks the row or was not read. */
export type TableRow = ReadonlyMap<string, string | null>

export function encodeColumns({ columns }: Pick<TableFragment, 'columns'>, row: TableRow): string {
  return formatRowFields(columns.map((name) => [name, row.get(name) ?? null]))
}

export function decodeColumns(text: string): TableRow {
  return new Map(parseNormalizedFields(text).flatMap(({ name, value }) => (name === null ? [] : [[name, value] as const])))
}

export function parseFragmentScan(text: string): ReadonlyMap<string, TableRow> {
  const lines = text.split('\n').filter((line) => line !== '')
  return new Map(lines.map((line) => [parseRowFields(line)[0]?.value ?? '', decodeColumns(line)]))
}

/** Formats columns as the cells of an aligned table. A missing column shows as `?`. */
export function formatRowCells(row: TableRow, columns: readonly string[]): readonly string[] {
  return columns.map((name) => {
    const value = row.get(name)
    if (value === undefined) return '?'
    // In an aligned table, a value needs no quotes just because it has single spaces between its words.
    return value !== null && /^[^\s?"\\]+( [^\s?"\\]+)*$/.test(value) && value !== 'null' ? value : formatFieldValue(value)
  })
}

export function formatTableRow(row: TableRow, columns: readonly string[]): string {
  return columns.map((name) => (row.has(name) ? formatFieldValue(row.get(name) ?? null) : '?')).join(' ')
}

export function columnNames({ columns }: Pick<FragmentedTable, 'columns'>): readonly string[] {
  return columns.map(({ name }) => name)
}

export function primaryKeyOf({ key }: Pick<FragmentedTable, 'key'>, row: TableRow): string | null {
  const values = key.map((name) => row.get(name) ?? '')
  return values.includes('') ? null : encodePrimaryKey(values)
}

/** Decodes a row's primary key into column values. A fragment stores these values only in the key, not in the row's record. */
export function primaryKeyColumns({ key }: Pick<FragmentedTable, 'key'>, text: string): TableRow {
  const values = decodePrimaryKey(text)
  return new Map(key.map((name, i) => [name, values[i]?.normalize('NFC') ?? null]))
}

export function validateRow({ columns }: FragmentedTable, row: TableRow): string | null {
  return columns.reduce<string | null>((why, column) => why ?? validateValue(column, row.get(column.name) ?? null), null)
}

/** Returns the fragments that store a row: all of them if the table is split by columns, else the one whose range or hash matches, if any. */
export function fragmentsForRow({ columns, rangeColumn, fragments }: FragmentedTable, row: TableRow): readonly TableFragment[] {
  if (rangeColumn === null) return fragments
  const { kind } = columnOf({ columns }, rangeColumn)
  return fragments.filter((fragment) => fragmentAccepts(fragment, kind, row.get(rangeColumn) ?? null))
}

/** Formats an error such as `users is split by the column account, but Gold is in none of its ranges: Normal, Premium, null`. */
export function formatNoFragmentError({ name, rangeColumn, fragments }: FragmentedTable, row: TableRow): string {
  const ranges = fragments.map((fragment) => fragment.name).join(', ')
  return `${name} is split by the column ${rangeColumn}, but ${formatFieldValue(row.get(rangeColumn ?? '') ?? null)} is in none of its ranges: ${ranges}`
}
