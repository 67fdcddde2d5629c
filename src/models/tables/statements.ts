/** The syntax and meaning of table statements, which the client that runs them and the checker that judges them share. */
import { formatFieldValue, parseNormalizedFields, type RowField } from './field-syntax.ts'
import { encodePrimaryKey } from './primary-keys.ts'
import { columnNames, primaryKeyColumns, type TableRow } from './table-row.ts'
import { COLUMN_TYPES, canonicalValue, columnOf, type FragmentedTable } from './table-schema.ts'

/** Parses fields into their stored spelling. `positional` lists the columns of the values that have no name. */
function parseValues(table: FragmentedTable, text: string, positional: readonly string[]): readonly RowField[] {
  return parseNormalizedFields(text).map(({ name, value }, i) => ({
    name,
    value: value === null ? null : canonicalValue(columnOf(table, name ?? positional[i] ?? ''), value),
  }))
}

export function parseInsertRow(table: FragmentedTable, text: string): TableRow | string {
  const names = columnNames(table)
  const fields = parseValues(table, text, names)
  const values = fields.filter(({ name }) => name === null)
  const unknown = fields.find(({ name }) => name !== null && !names.includes(name))
  if (unknown !== undefined) return `${table.name} has no column ${unknown.name}; available columns: ${names.join(', ')}`
  const duplicate = fields.find(({ name }, i) => name !== null && fields.findIndex((field) => field.name === name) < i)
  if (duplicate !== undefined) return `${duplicate.name} is given twice`
  if (values.length === 0) return new Map(names.map((name) => [name, fields.find((field) => field.name === name)?.value ?? null]))
  if (values.length < fields.length) return 'give a column name for every value, or for none'
  if (values.length !== names.length) {
    return `${table.name} has ${names.length} columns (${names.join(', ')}), but you gave ${values.length === 1 ? '1 value' : `${values.length} values`}. Write null for an empty column`
  }
  return new Map(names.map((name, i) => [name, values[i]?.value ?? null]))
}

export interface RowUpdate {
  readonly key: string
  readonly changes: TableRow
}

export function parseRowUpdate(table: FragmentedTable, text: string): RowUpdate | string {
  const fields = parseValues(table, text, table.key)
  const [values, rest] = [fields.slice(0, table.key.length), fields.slice(table.key.length)]
  const key = values.flatMap(({ name, value }) => (name !== null || value === null || value === '' ? [] : [value]))
  if (key.length < table.key.length) return `missing row key; usage: update ${table.name} ${exampleKey(table)} column=value`
  const changes = new Map<string, string | null>()
  for (const { name, value } of rest) {
    if (name === null) return `update takes column=value, not ${value}`
    if (table.key.includes(name)) return `${name} is ${table.key.length > 1 ? 'in ' : ''}the primary key, so it cannot be updated`
    if (!columnNames(table).includes(name))
      return `${table.name} has no column ${name}; available columns: ${columnNames(table).join(', ')}`
    if (changes.has(name)) return `${name} is given twice`
    changes.set(name, value)
  }
  const typed = key.map(formatFieldValue).join(' ')
  return changes.size === 0
    ? `missing new value; usage: update ${table.name} ${typed} column=value`
    : { key: encodePrimaryKey(key), changes }
}

function exampleKey({ key, columns }: FragmentedTable): string {
  return key.map((name) => COLUMN_TYPES[columns.find((column) => column.name === name)?.kind ?? 'text'].example).join(' ')
}

export type KeyedRow = readonly [key: string, row: TableRow]

/** Reassembles rows: joins vertical fragments on the primary key, or concatenates horizontal ones (keeping duplicate keys). */
export function reconstructRows(table: FragmentedTable, fragmentRows: readonly ReadonlyMap<string, TableRow>[]): readonly KeyedRow[] {
  const rows = fragmentRows.flatMap((fragment) =>
    [...fragment].map(([key, row]): KeyedRow => [key, new Map([...primaryKeyColumns(table, key), ...row])]),
  )
  if (table.rangeColumn !== null) return rows
  const all = new Map<string, TableRow>()
  for (const [key, row] of rows) all.set(key, new Map([...(all.get(key) ?? []), ...row]))
  return [...all]
}
