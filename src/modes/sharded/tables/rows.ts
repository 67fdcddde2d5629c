/** Rows as fragments store them, and put together again. */
import { keyText, keyValues } from './keys.ts'
import { type Fragment, type Table, takes, unfit } from './schema.ts'
import { fieldsText, readValues, readWords, valueText } from './words.ts'

/** By column. One that is not there: the fragment that has it does not know the row, or was not asked. */
export type Row = ReadonlyMap<string, string | null>

/** The columns of a row that stand in this fragment, as it stores them. */
export function storedText({ columns }: Pick<Fragment, 'columns'>, row: Row): string {
  return fieldsText(columns.map((name) => [name, row.get(name) ?? null]))
}

export function readStored(text: string): Row {
  return new Map(readValues(text).flatMap(({ name, value }) => (name === null ? [] : [[name, value] as const])))
}

/** What a group answers for all rows of a fragment, by their keys. */
export function readAll(text: string): ReadonlyMap<string, Row> {
  const lines = text.split('\n').filter((line) => line !== '')
  return new Map(lines.map((line) => [readWords(line)[0]?.value ?? '', readStored(line)]))
}

/** The values of some columns, to stand below each other. One that is missing shows as `?`. */
export function cellsOf(row: Row, columns: readonly string[]): readonly string[] {
  return columns.map((name) => {
    const value = row.get(name)
    if (value === undefined) return '?'
    // Blanks need no quotes between columns.
    return value !== null && /^[^\s?"\\]+( [^\s?"\\]+)*$/.test(value) && value !== 'null' ? value : valueText(value)
  })
}

/** The same on one line: `101 Rubi "Tel Aviv"`. */
export function rowText(row: Row, columns: readonly string[]): string {
  return columns.map((name) => (row.has(name) ? valueText(row.get(name) ?? null) : '?')).join(' ')
}

export function columnNames({ columns }: Pick<Table, 'columns'>): readonly string[] {
  return columns.map(({ name }) => name)
}

/** The key of this row as text; null where it is not whole. */
export function keyOf({ key }: Pick<Table, 'key'>, row: Row): string | null {
  const values = key.map((name) => row.get(name) ?? '')
  return values.includes('') ? null : keyText(values)
}

/** The columns of the key, which no fragment stores among the others. */
export function keyRow({ key }: Pick<Table, 'key'>, text: string): Row {
  const values = keyValues(text)
  return new Map(key.map((name, i) => [name, values[i]?.normalize('NFC') ?? null]))
}

/** Why the row cannot be in the table; null if it can. */
export function whyUnfit({ columns }: Table, row: Row): string | null {
  return columns.reduce<string | null>((why, column) => why ?? unfit(column, row.get(column.name) ?? null), null)
}

/** Where the row belongs: one fragment where rows are apart, each where columns are. Empty: its value is in no range. */
export function homesOf({ rangeColumn, fragments }: Table, row: Row): readonly Fragment[] {
  return rangeColumn === null ? fragments : fragments.filter((fragment) => takes(fragment, row.get(rangeColumn) ?? null))
}

/** `users is cut by account, and Gold is in none of its ranges: Normal, Premium, null` */
export function whyNowhere({ name, rangeColumn, fragments }: Table, row: Row): string {
  const ranges = fragments.map((fragment) => fragment.name).join(', ')
  return `${name} is cut by ${rangeColumn}, and ${valueText(row.get(rangeColumn ?? '') ?? null)} is in none of its ranges: ${ranges}`
}
