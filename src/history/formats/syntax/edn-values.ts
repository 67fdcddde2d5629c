/** Represents the values in imported histories: plain JSON, or a `Literal` for EDN types. Equal values have equal `canonicalText`. */

/** A value that JSON cannot hold: an EDN keyword, symbol, character, ratio, map or tagged value, or an overlong number. */
export class Literal {
  /** The canonical text, in the file's notation. */
  readonly text: string
  readonly #json: unknown

  /** `json` is the value's representation in JSON output. */
  constructor(text: string, json: unknown = text) {
    this.text = text
    this.#json = json
  }

  toJSON(): unknown {
    return toPlainJson(this.#json)
  }
}

/** Remembers the original brackets of EDN sets and tagged vectors, which are stored as plain arrays like any other list. */
const brackets = new WeakMap<readonly unknown[], readonly [string, string]>()
const VECTOR = ['[', ']'] as const

export function ednSet(elements: readonly unknown[]): unknown[] {
  const sorted = sortedByText(elements.map((element) => [canonicalText(element), element])).map(([, element]) => element)
  brackets.set(sorted, ['#{', '}'])
  return sorted
}

/** Builds an EDN map. `nameOf` names its keys in JSON output; if names would collide, the keys' canonical texts are used. */
export function ednMap(entries: readonly (readonly [unknown, unknown])[], nameOf: (key: unknown) => string): Literal {
  const texts = entries.map(([key, value]) => `${canonicalText(key)} ${canonicalText(value)}`)
  const distinct = new Set(entries.map(([key]) => nameOf(key))).size === entries.length
  const json = Object.fromEntries(entries.map(([key, value]) => [distinct ? nameOf(key) : canonicalText(key), value]))
  return new Literal(`{${texts.sort().join(', ')}}`, json)
}

export function ednTagged(tag: string, value: unknown): unknown {
  if (!Array.isArray(value)) return new Literal(`#${tag} ${canonicalText(value)}`, value)
  const [open, close] = brackets.get(value) ?? VECTOR
  brackets.set(value, [`#${tag} ${open}`, close])
  return value
}

/** Returns readable text that is identical for equal values, such as `#{1, 2}` or `{"a": 1}`. Map keys and set elements are sorted. */
export function canonicalText(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value !== 'object' || value === null) return String(value ?? null)
  if (value instanceof Literal) return value.text
  if (Array.isArray(value)) {
    const [open, close] = brackets.get(value) ?? VECTOR
    return `${open}${value.map(canonicalText).join(', ')}${close}`
  }
  const fields = sortedByText(Object.entries(value)).map(([name, field]) => `${JSON.stringify(name)}: ${canonicalText(field)}`)
  return `{${fields.join(', ')}}`
}

/** Converts a value to plain JSON, recursively: an EDN keyword or long number becomes a string, and an EDN map an object. */
export function toPlainJson(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (value instanceof Literal) return value.toJSON()
  if (Array.isArray(value)) return value.map(toPlainJson)
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, toPlainJson(field)]))
}

/** A Unicode noncharacter. As a prefix, it marks a string as the canonical text of some value. */
export const CANONICAL_MARKER = '\ufdd0'

function sortedByText(pairs: (readonly [string, unknown])[]): (readonly [string, unknown])[] {
  return pairs.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
}
