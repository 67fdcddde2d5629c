/**
 * A reader for JSON and for EDN, the Clojure notation of Jepsen, Knossos and Elle. It detects incomplete input and keeps numbers exact.
 * Lists, vectors and sets become arrays.
 *
 * Fields that checkers compare keep their EDN types (see `Literal`). In other fields, values that JSON lacks become their source text
 * (`:ok`, `1/2`), and tags are dropped.
 */
import { ednMap, ednSet, ednTagged, Literal } from './edn-values.ts'
import { parseExactNumber } from './exact-number.ts'

export type HistoryDialect = 'json' | 'edn'

/** Thrown if the input ends in the middle of a value. */
export class Unfinished extends Error {
  static override readonly name = 'Unfinished'
}

export class BadForm extends Error {
  static override readonly name = 'BadForm'
  /** The 0-based offset of the error in the text. */
  readonly at: number

  constructor(at: number, why: string) {
    super(why)
    this.at = at
  }
}

export const MAX_NESTING_DEPTH = 200
/** The fields that keep their EDN types: the key, the value, and the value that a failed cas found (`was`). */
const TYPED_FIELDS: ReadonlySet<string> = new Set(['key', 'value', 'was'])
const SPACE = 32
const COMMA = 44
const ZERO = 48
const CLOSING_BRACKET = 93
const MAX_SMALL_DIGITS = 9
const BLANK = /[\s,]*/y
const LINE_END = /[\r\n]/g
const PLAIN = /[^"\\]*/y
/** Matches a token. A colon ends a token in JSON, but is part of a keyword in EDN. */
const TOKEN = { json: /[^\s,()[\]{}":;]+/y, edn: /(?:\\[\s\S])?[^\s,()[\]{}";]*/y } as const
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', '"': '"', '\\': '\\', '/': '/' }
const JSON_CONSTANTS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ['null', null],
  ['true', true],
  ['false', false],
])
const EDN_CONSTANTS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ['nil', null],
  ['true', true],
  ['false', false],
])

export class JsonEdnReader {
  readonly text: string
  readonly #dialect: HistoryDialect
  at: number
  #typed = false

  constructor(text: string, dialect: HistoryDialect, at = 0) {
    this.text = text
    this.#dialect = dialect
    this.at = at
  }

  /** Skips whitespace, commas, comments and values discarded by `#_`. Returns the next character, or '' at the end of the text. */
  skip(depth = 0): string {
    for (;;) {
      this.#skipWhitespace()
      const char = this.text.charAt(this.at)
      if (this.#dialect === 'json') return char
      if (char === ';') {
        LINE_END.lastIndex = this.at
        if (!LINE_END.test(this.text)) throw new Unfinished()
        this.at = LINE_END.lastIndex
      } else if (char === '#' && this.text.charAt(this.at + 1) === '_') {
        this.at += 2
        this.value(depth + 1)
      } else return char
    }
  }

  /** Skips whitespace. A fast path for zero or one space avoids the cost of the regular expression. */
  #skipWhitespace(): void {
    if (this.text.charCodeAt(this.at) === SPACE) this.at += 1
    const code = this.text.charCodeAt(this.at)
    if (code > SPACE && code < 127 && code !== COMMA) return
    BLANK.lastIndex = this.at
    BLANK.test(this.text)
    this.at = BLANK.lastIndex
  }

  /** Reads the next value. Throws Unfinished or BadForm, after which the reader's position is unreliable. */
  value(depth = 0): unknown {
    // An entry has depth 0, so the innermost list of its deepest value may have the maximum depth, and that list's items one more.
    if (depth > MAX_NESTING_DEPTH + 1) throw this.#tooDeep()
    const char = this.skip(depth)
    if (depth > MAX_NESTING_DEPTH && /[{[(]/.test(char)) throw this.#tooDeep()
    switch (char) {
      case '':
        throw new Unfinished()
      case '"':
        return this.#string()
      case '{':
        return this.#map(depth)
      case '[':
        return this.#list(']', depth)
      case '(':
        if (this.#dialect === 'edn') return this.#list(')', depth)
        break
      case '#':
        if (this.#dialect === 'edn') return this.#tagged(depth)
        break
      case ']':
      case ')':
      case '}':
        throw new BadForm(this.at, `${char} has no matching opening bracket`)
    }
    return this.#atom()
  }

  /** Like `value`, but returns keywords, maps, tagged values and long numbers as Literals. */
  typedValue(depth = 0): unknown {
    this.#typed = true
    try {
      return this.value(depth)
    } finally {
      this.#typed = false
    }
  }

  #tooDeep(): BadForm {
    return new BadForm(this.at, `values are nested more than ${MAX_NESTING_DEPTH} levels deep`)
  }

  #list(closing: string, depth: number): unknown[] {
    this.at += 1
    const values: unknown[] = []
    for (;;) {
      if (depth < MAX_NESTING_DEPTH) this.#readSmallIntegers(values)
      if (this.skip(depth) === closing) break
      values.push(this.value(depth + 1))
    }
    this.at += 1
    return values
  }

  /** Reads a run of short unsigned integers into `values`. Such lists make up most of a history of appends, and `#atom` is far slower. */
  #readSmallIntegers(values: unknown[]): void {
    const { text } = this
    let number = 0
    for (let at = this.at, from = at; at < text.length && at - from <= MAX_SMALL_DIGITS; at++) {
      const code = text.charCodeAt(at)
      if (code >= ZERO && code <= ZERO + 9) {
        number = number * 10 + code - ZERO
        continue
      }
      if (code !== SPACE && code !== COMMA && code !== CLOSING_BRACKET) return
      if (at > from) values.push(number)
      this.at = at
      if (code === CLOSING_BRACKET) return
      number = 0
      from = at + 1
    }
  }

  #map(depth: number): unknown {
    this.at += 1
    if (!this.#typed) return this.#fields(depth)
    const entries: [unknown, unknown][] = []
    while (this.skip(depth) !== '}') entries.push([this.#mapKey(depth), this.value(depth + 1)])
    this.at += 1
    return this.#dialect === 'edn' ? ednMap(entries, fieldNameOf) : Object.fromEntries(entries)
  }

  /** Reads the rest of a map whose keys are the names of fields, such as an entry. Assigning is much faster than `Object.fromEntries`. */
  #fields(depth: number): Record<string, unknown> {
    let fields: Record<string, unknown> = {}
    while (this.skip(depth) !== '}') {
      const name = fieldNameOf(this.#mapKey(depth))
      const value = TYPED_FIELDS.has(name.toLowerCase()) ? this.typedValue(depth + 1) : this.value(depth + 1)
      // An assignment to this name would set the prototype.
      if (name === '__proto__') fields = { ...fields, [name]: value }
      else fields[name] = value
    }
    this.at += 1
    return fields
  }

  #mapKey(depth: number): unknown {
    const key = this.value(depth + 1)
    if (this.#dialect === 'json') this.#colon()
    return key
  }

  #colon(): void {
    const char = this.skip()
    if (char === '') throw new Unfinished()
    if (char !== ':') throw new BadForm(this.at, 'expected a colon after the field name')
    this.at += 1
  }

  /** Reads a value that starts with `#`: a set `#{…}`, `#inst "…"`, `#jepsen.history.Op{…}` or `##Inf`. */
  #tagged(depth: number): unknown {
    this.at += 1
    const next = this.text.charAt(this.at)
    if (next === '') throw new Unfinished()
    if (next === '{') return ednSet(this.#list('}', depth))
    const tag = next === '"' ? '' : this.#token()
    if (tag.startsWith('#')) return this.#literal(`#${tag}`)
    const value = this.value(depth + 1)
    return this.#typed ? ednTagged(tag, value) : value
  }

  #literal(text: string): Literal | string {
    return this.#typed ? new Literal(text) : text
  }

  #string(): string {
    let plain = this.#unescapedRun(this.at + 1)
    while (this.text.charAt(this.at) === '\\') plain += this.#escaped(this.at) + this.#unescapedRun(this.at)
    if (this.at >= this.text.length) throw new Unfinished()
    this.at += 1
    return plain
  }

  #unescapedRun(from: number): string {
    PLAIN.lastIndex = from
    PLAIN.test(this.text)
    this.at = PLAIN.lastIndex
    return this.text.slice(from, this.at)
  }

  #escaped(at: number): string {
    const letter = this.text.charAt(at + 1)
    if (letter === '') throw new Unfinished()
    if (letter !== 'u') {
      const char = ESCAPES[letter]
      if (char === undefined) throw new BadForm(at, `invalid escape \\${letter} in a string`)
      this.at = at + 2
      return char
    }
    const digits = this.text.slice(at + 2, at + 6)
    if (digits.length < 4) throw new Unfinished()
    if (!/^[\da-fA-F]{4}$/.test(digits)) throw new BadForm(at, `\\u${digits} is not a valid Unicode escape`)
    this.at = at + 6
    return String.fromCharCode(Number.parseInt(digits, 16))
  }

  #atom(): unknown {
    const from = this.at
    const token = this.#token()
    const constants = this.#dialect === 'json' ? JSON_CONSTANTS : EDN_CONSTANTS
    if (constants.has(token)) return constants.get(token)
    if (this.#dialect === 'json') {
      const number = parseExactNumber(token)
      if (number === undefined) throw new BadForm(from, `${token === '' ? this.text.charAt(from) : token.slice(0, 20)} is not a JSON value`)
      return typeof number === 'number' ? number : this.#literal(number)
    }
    if (token === '') throw new BadForm(from, `unexpected character ${this.text.charAt(from)}`)
    if (!/^[+-]?\d/.test(token)) return this.#literal(token)
    const number = parseExactNumber(token.replace(/^([+-]?\d+(?:\.\d*)?(?:[eE][+-]?\d+)?)[NM]$/, '$1')) ?? token
    return typeof number === 'number' ? number : this.#literal(number)
  }

  /** Reads a token. Throws Unfinished at the end of the text, since the token may continue in the next chunk. */
  #token(): string {
    const pattern = TOKEN[this.#dialect]
    pattern.lastIndex = this.at
    const token = pattern.exec(this.text)?.[0] ?? ''
    this.at += token.length
    if (this.at >= this.text.length) throw new Unfinished()
    return token
  }
}

/** Normalizes a field name, so that `:process` and `"process"` are the same. */
function fieldNameOf(rawKey: unknown): string {
  const key = rawKey instanceof Literal ? rawKey.toJSON() : rawKey
  if (typeof key !== 'string') return JSON.stringify(key)
  return key.startsWith(':') ? key.slice(1) : key
}
