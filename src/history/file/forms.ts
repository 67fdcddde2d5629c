/**
 * The values of JSON and of EDN, the notation of Clojure in which Jepsen, Knossos and Elle write histories. One reader for both, as they differ in
 * little: it takes a value from a text that may go on later, and keeps numbers exact. Lists, vectors and sets are arrays.
 *
 * What checks compare is read with its types (`values.ts`). In the other fields of an entry, what JSON has no word for becomes text as it was written
 * (`:ok`, `\a`, `1/2`), and a tagged value or a record is what follows its tag.
 */
import { exactNumber } from './exact-number.ts'
import { ednMap, ednSet, ednTagged, Literal } from './values.ts'

export type Dialect = 'json' | 'edn'

/** The text ends before the value does. */
export class Unfinished extends Error {
  static override readonly name = 'Unfinished'
}

/** No value can begin so, or go on so. */
export class BadForm extends Error {
  static override readonly name = 'BadForm'
  /** In the text, from 0. */
  readonly at: number

  constructor(at: number, why: string) {
    super(why)
    this.at = at
  }
}

export const MAX_DEPTH = 200
/** The fields of an entry that are read with their types. */
const TYPED_FIELDS: ReadonlySet<string> = new Set(['key', 'value', 'was'])
const SPACE = 32
const COMMA = 44
const BLANK = /[\s,]*/y
const LINE_END = /[\r\n]/g
const PLAIN = /[^"\\]*/y
/** What a token ends at. JSON has colons between names and values, EDN has them in words. */
const TOKEN = { json: /[^\s,()[\]{}":;]+/y, edn: /(?:\\[\s\S])?[^\s,()[\]{}";]*/y } as const
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', '"': '"', '\\': '\\', '/': '/' }
const JSON_WORDS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ['null', null],
  ['true', true],
  ['false', false],
])
const EDN_WORDS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ['nil', null],
  ['true', true],
  ['false', false],
])

export class FormReader {
  readonly text: string
  readonly #dialect: Dialect
  /** Where the next value, or what is before it, begins. */
  at: number
  #typed = false

  constructor(text: string, dialect: Dialect, at = 0) {
    this.text = text
    this.#dialect = dialect
    this.at = at
  }

  /** Past blanks, commas, comments and values that `#_` takes out. Answers the sign found there; empty at the end of the text. */
  skip(depth = 0): string {
    for (;;) {
      this.#passBlanks()
      const sign = this.text.charAt(this.at)
      if (this.#dialect === 'json') return sign
      if (sign === ';') {
        LINE_END.lastIndex = this.at
        if (!LINE_END.test(this.text)) throw new Unfinished()
        this.at = LINE_END.lastIndex
      } else if (sign === '#' && this.text.charAt(this.at + 1) === '_') {
        this.at += 2
        this.value(depth + 1)
      } else return sign
    }
  }

  /** Nearly always one space or none, which costs less to see than to search. */
  #passBlanks(): void {
    if (this.text.charCodeAt(this.at) === SPACE) this.at += 1
    const code = this.text.charCodeAt(this.at)
    if (code > SPACE && code < 127 && code !== COMMA) return
    BLANK.lastIndex = this.at
    BLANK.test(this.text)
    this.at = BLANK.lastIndex
  }

  /** The next value. Throws Unfinished or BadForm, and may then stand anywhere. */
  value(depth = 0): unknown {
    if (depth > MAX_DEPTH) throw new BadForm(this.at, `values stand more than ${MAX_DEPTH} deep in each other`)
    const sign = this.skip(depth)
    switch (sign) {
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
        throw new BadForm(this.at, `${sign} closes nothing here`)
    }
    return this.#word()
  }

  /** The same, with keywords, maps, tags and long numbers as Literals. */
  typedValue(depth = 0): unknown {
    this.#typed = true
    try {
      return this.value(depth)
    } finally {
      this.#typed = false
    }
  }

  #list(closing: string, depth: number): unknown[] {
    this.at += 1
    const values: unknown[] = []
    while (this.skip(depth) !== closing) values.push(this.value(depth + 1))
    this.at += 1
    return values
  }

  #map(depth: number): unknown {
    this.at += 1
    const entries: [unknown, unknown][] = []
    while (this.skip(depth) !== '}') {
      const key = this.value(depth + 1)
      if (this.#dialect === 'json') this.#colon()
      if (this.#typed) entries.push([key, this.value(depth + 1)])
      else {
        const name = nameOf(key)
        entries.push([name, TYPED_FIELDS.has(name) ? this.typedValue(depth + 1) : this.value(depth + 1)])
      }
    }
    this.at += 1
    return this.#typed && this.#dialect === 'edn' ? ednMap(entries, nameOf) : Object.fromEntries(entries)
  }

  #colon(): void {
    const sign = this.skip()
    if (sign === '') throw new Unfinished()
    if (sign !== ':') throw new BadForm(this.at, 'a name without a colon after it')
    this.at += 1
  }

  /** `#{…}` a set, `#inst "…"`, `#jepsen.history.Op{…}`, `##Inf`. */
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
    let plain = this.#plain(this.at + 1)
    while (this.text.charAt(this.at) === '\\') plain += this.#escaped(this.at) + this.#plain(this.at)
    if (this.at >= this.text.length) throw new Unfinished()
    this.at += 1
    return plain
  }

  /** From here to the next quote or backslash; goes there. */
  #plain(from: number): string {
    PLAIN.lastIndex = from
    PLAIN.test(this.text)
    this.at = PLAIN.lastIndex
    return this.text.slice(from, this.at)
  }

  /** The sign that an escape stands for; goes past it. */
  #escaped(at: number): string {
    const letter = this.text.charAt(at + 1)
    if (letter === '') throw new Unfinished()
    if (letter !== 'u') {
      const sign = ESCAPES[letter]
      if (sign === undefined) throw new BadForm(at, `no text has \\${letter} in it`)
      this.at = at + 2
      return sign
    }
    const digits = this.text.slice(at + 2, at + 6)
    if (digits.length < 4) throw new Unfinished()
    if (!/^[\da-fA-F]{4}$/.test(digits)) throw new BadForm(at, `\\u${digits} is no letter`)
    this.at = at + 6
    return String.fromCharCode(Number.parseInt(digits, 16))
  }

  #word(): unknown {
    const from = this.at
    const token = this.#token()
    const known = this.#dialect === 'json' ? JSON_WORDS : EDN_WORDS
    if (known.has(token)) return known.get(token)
    if (this.#dialect === 'json') {
      const number = exactNumber(token)
      if (number === undefined) throw new BadForm(from, `${token === '' ? this.text.charAt(from) : token.slice(0, 20)} is no value of JSON`)
      return typeof number === 'number' ? number : this.#literal(number)
    }
    if (token === '') throw new BadForm(from, `nothing begins with ${this.text.charAt(from)}`)
    if (!/^[+-]?\d/.test(token)) return this.#literal(token)
    const number = exactNumber(token.replace(/^([+-]?\d+(?:\.\d*)?(?:[eE][+-]?\d+)?)[NM]$/, '$1')) ?? token
    return typeof number === 'number' ? number : this.#literal(number)
  }

  /** A word that reaches the end of the text may go on. */
  #token(): string {
    const pattern = TOKEN[this.#dialect]
    pattern.lastIndex = this.at
    const token = pattern.exec(this.text)?.[0] ?? ''
    this.at += token.length
    if (this.at >= this.text.length) throw new Unfinished()
    return token
  }
}

/** The name of a field: `:process` and `"process"` are one. */
function nameOf(given: unknown): string {
  const key = given instanceof Literal ? given.toJSON() : given
  if (typeof key !== 'string') return JSON.stringify(key)
  return key.startsWith(':') ? key.slice(1) : key
}
