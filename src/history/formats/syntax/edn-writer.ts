/** Writes values as EDN, the notation of Jepsen's result files. */
import type { Json } from '../../../util/exact-json.ts'

/** The keys of a plain object are written as keywords, and those of a Map as they are. `{ $keyword: NAME }` is written as `:NAME`. */
export type EdnValue =
  Json | readonly EdnValue[] | ReadonlySet<EdnValue> | ReadonlyMap<EdnValue, EdnValue> | { readonly [keyword: string]: EdnValue }

export function keyword(name: string): EdnValue {
  return { $keyword: name }
}

/** A number that is written with a decimal point even if it is whole, with the precision of a 32-bit float. */
export function ednFloat(value: number): EdnValue {
  const text = String(Number(value.toPrecision(8)))
  return { $number: /[.e]/.test(text) ? text : `${text}.0` }
}

const LINE_WIDTH = 80
/** An object key that does not match, such as `3` or `two words`, cannot be a keyword and is written as a string. */
const KEYWORD_NAME = /^[a-zA-Z_*!?<>=][\w*!?<>=.+-]*$/

/** Returns the value as EDN on one line. */
export function toEdn(value: EdnValue): string {
  if (value === null) return 'nil'
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value === 'number' && !Number.isFinite(value)) return Number.isNaN(value) ? '##NaN' : value > 0 ? '##Inf' : '##-Inf'
  if (typeof value !== 'object') return String(value)
  if (Array.isArray(value)) return `[${value.map(toEdn).join(' ')}]`
  if (value instanceof Set) return `#{${[...value].map(toEdn).join(' ')}}`
  const pairs = (): string[] => entriesOf(value).map(([key, field]) => `${key} ${toEdn(field)}`)
  return literalOf(value) ?? `{${pairs().join(', ')}}`
}

/** Returns the value as EDN. An object that does not fit in 80 columns gets a line for each entry. `column` is where the value starts. */
export function toPrettyEdn(value: EdnValue, column = 0): string {
  const flat = toEdn(value)
  if (typeof value !== 'object' || value === null || column + flat.length <= LINE_WIDTH || literalOf(value) !== null) return flat
  const newline = `\n${' '.repeat(column + 1)}`
  if (value instanceof Set || (value instanceof Map && [...value.values()].every((field) => typeof field !== 'object'))) return flat
  if (Array.isArray(value)) {
    const hasOnlyScalars = value.every((element) => typeof element !== 'object')
    return hasOnlyScalars ? flat : `[${value.map((element) => toPrettyEdn(element, column + 1)).join(newline)}]`
  }
  const entries = entriesOf(value).map(([key, field]) => `${key} ${toPrettyEdn(field, column + key.length + 2)}`)
  return `{${entries.join(`,${newline}`)}}`
}

/** Returns the text of a `$keyword` or `$number` object, or null for any other object. */
function literalOf(value: object): string | null {
  if (!('$keyword' in value || '$number' in value) || Object.keys(value).length !== 1) return null
  if ('$keyword' in value)
    return typeof value.$keyword === 'string' && /^[^\s,;"()[\]{}]+$/.test(value.$keyword) ? `:${value.$keyword}` : null
  return typeof value.$number === 'string' && /^-?\d[\d.eE+-]*$/.test(value.$number) ? value.$number : null
}

/** Returns a map's entries, with each key already written as EDN. */
function entriesOf(map: object): (readonly [string, EdnValue])[] {
  if (map instanceof Map) return [...map].map(([key, field]) => [toEdn(key), field])
  const defined = Object.entries(map).filter(([, field]) => field !== undefined)
  return defined.map(([key, field]) => [KEYWORD_NAME.test(key) ? `:${key}` : JSON.stringify(key), field])
}
