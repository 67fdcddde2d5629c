/**
 * The values of a history file, with their types: JSON values as JavaScript has them, and a Literal for what it has no type for. Two values are equal
 * exactly if their `canonicalText` is.
 */

/** A keyword, symbol, character, ratio, EDN map or tagged value, or a number that JavaScript would round. */
export class Literal {
  /** Canonical, in the notation of the file. */
  readonly text: string
  readonly #json: unknown

  /** `json`: how JSON output shows it. */
  constructor(text: string, json: unknown = text) {
    this.text = text
    this.#json = json
  }

  toJSON(): unknown {
    return plainJson(this.#json)
  }
}

/** Sets and tagged vectors stay arrays, so that their elements are read like those of any list. This holds their opening and closing brackets. */
const brackets = new WeakMap<readonly unknown[], readonly [string, string]>()
const VECTOR = ['[', ']'] as const

export function ednSet(elements: readonly unknown[]): unknown[] {
  const sorted = sortedByText(elements.map((element) => [canonicalText(element), element])).map(([, element]) => element)
  brackets.set(sorted, ['#{', '}'])
  return sorted
}

/** `nameOf`: the name of a key in JSON output. Keys that would share a name keep their canonical text. */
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

/** Readable, and the same for equal values: `"1"`, `1`, `:a`, `[1, 2]`, `#{1, 2}`, `{"a": 1}`. Map keys and set elements are sorted. */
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

/** Without Literals: a keyword or a long number becomes text, an EDN map an object. */
export function plainJson(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (value instanceof Literal) return value.toJSON()
  if (Array.isArray(value)) return value.map(plainJson)
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plainJson(field)]))
}

/** A Unicode noncharacter. It marks a string as the canonical text of a value, where strings stand for values of any type. */
export const CANONICAL = '\ufdd0'

function sortedByText(pairs: (readonly [string, unknown])[]): (readonly [string, unknown])[] {
  return pairs.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
}
