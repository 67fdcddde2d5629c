/** Under which keys the rows of a table are stored. The key names the part, so that all rows of a fragment are in one group. */
import { type Fragment, isBefore, type Table } from './schema.ts'

/** `users@p16/101`, `orders@p16/Europe,7` */
const ROW_KEY = /^[a-z][a-z0-9_-]*@p(\d{1,3})\/[^/]*$/

/** `row`: its key as text, by `keyText`. */
export function rowKey({ name }: Pick<Table, 'name'>, { part }: Pick<Fragment, 'part'>, row: string): string {
  return `${name}@${part}/${row}`
}

/** Under this key a group answers with all rows of the fragment. */
export function allRowsKey(table: Pick<Table, 'name'>, fragment: Pick<Fragment, 'part'>): string {
  return rowKey(table, fragment, '')
}

/** The number of the part that the key of a row names; null for any other key. */
export function partInKey(key: string): number | null {
  const part = ROW_KEY.exec(key)?.[1]
  return part === undefined ? null : Number(part)
}

export function asksForAllRows(key: string): boolean {
  return key.endsWith('/') && partInKey(key) !== null
}

/** The key of a row as one text: `101`, `Europe,7`. The three signs that have a meaning in it are written as in a web address. */
export function keyText(values: readonly string[]): string {
  return values.map((value) => value.replace(/[%,/]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`)).join(',')
}

export function keyValues(text: string): readonly string[] {
  return text.split(',').map((value) => value.replace(/%(25|2c|2f)/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16))))
}

/** The same key with its accents composed or decomposed. Value by value, so that an accent never joins the last digit of an escape. */
export function keyIn(form: 'NFC' | 'NFD', key: string): string {
  return keyText(keyValues(key).map((value) => value.normalize(form)))
}

/** In which order rows are shown. */
export function byKey(a: string, b: string): number {
  const [first, second] = [keyValues(a), keyValues(b)]
  const at = first.findIndex((value, i) => value !== second[i])
  const [one = '', other = ''] = [first[at], second[at]]
  return at === -1 ? 0 : isBefore(one, other) ? -1 : isBefore(other, one) ? 1 : 0
}
