/** Reads typed values from a user's YAML file. Every error carries the line of the value and says what to write instead. */
import { isAlias, isMap, isScalar, isSeq, Lexer, LineCounter, type Node, type Pair, parseDocument, type YAMLError } from 'yaml'
import { nearestWord } from './nearest-word.ts'

export class YamlFileError extends Error {
  override readonly name = 'YamlFileError'
  /** The line of the mistake, from 1. */
  readonly line: number

  constructor(line: number, message: string) {
    super(message)
    this.line = line
  }
}

/** The deepest format, a service file, needs five levels. The YAML library is recursive, so deeper input could overflow the stack. */
const MAX_DEPTH = 16
/** The longest piece of the user's text that an error message repeats. */
const MAX_QUOTED_LENGTH = 60

/** Shortens a piece of the user's text, and puts it on one line, for use in an error message. */
export function excerpt(text: string, maxLength = MAX_QUOTED_LENGTH): string {
  return text.slice(0, maxLength).replace(/[\s\p{Cc}]+/gu, ' ') + (text.length > maxLength ? '…' : '')
}

/** Returns the end of an error message about an unknown word: the nearest known word, or else all of them. */
export function spellingHint(word: string, known: readonly string[], show = (name: string): string => name): string {
  const nearest = nearestWord(word, known)
  return nearest === undefined ? `Use one of: ${known.map(show).join(', ')}` : `Did you mean ${show(nearest)}?`
}

/** A value in the file, with the name by which error messages refer to it. */
export class Field {
  readonly label: string
  readonly line: number
  readonly #node: Node | null
  readonly #lines: LineCounter

  constructor(label: string, node: Node | null, line: number, lines: LineCounter) {
    this.label = label
    this.line = line
    this.#node = node
    this.#lines = lines
    if (isAlias(node))
      this.fail(
        `${label} uses the YAML alias *${excerpt(node.source)}, but aliases are not supported. Write the full value, or use quotes if the * is part of the text`,
      )
    if (node?.tag !== undefined)
      this.fail(
        `${label} begins with the YAML tag ${excerpt(node.tag)}, but tags are not supported. Remove the tag, or use quotes if the ! is part of the text`,
      )
  }

  get isList(): boolean {
    return isSeq(this.#node)
  }

  /** Whether the value is a map. A placeholder without quotes, such as `{front}`, is a map only to YAML. */
  get hasKeys(): boolean {
    return isMap(this.#node) && this.#node.items.some(({ value }) => value !== null)
  }

  /** Whether the value is a placeholder without quotes. `text` then says how to write it. */
  get isPlaceholder(): boolean {
    return isMap(this.#node) && this.#node.flow === true && this.#node.items.length === 1 && !this.hasKeys
  }

  get isText(): boolean {
    return isScalar(this.#node) && this.#node.source !== ''
  }

  fail(message: string, line = this.line): never {
    throw new YamlFileError(line, message)
  }

  /** Returns a scalar exactly as it is written, so that `007` and `no` stay text. `expected` completes the sentence "KEY takes …". */
  text(expected: string): string {
    const node = this.#node
    if (isMap(node) && this.isPlaceholder)
      this.fail(`in ${this.label}, YAML reads { as the start of a map. Put the text in quotes: "{${excerpt(String(node.items[0]?.key))}}"`)
    if (!isScalar(node) || (node.type === 'PLAIN' && node.source === '')) return this.fail(`${this.label} takes ${expected}`)
    const text = String(node.value)
    if (text.includes('\0')) this.fail(`${this.label} contains a NUL character. Remove it`)
    if (node.type === 'PLAIN' && /^[“”„‘’]/.test(text)) this.fail(`${this.label} has typographic quotes. Use straight ones: "`)
    return text
  }

  /** Returns the line of the character at `offset` in this field's text. Only a `|` block keeps the line breaks that this needs. */
  lineOfOffset(offset: number): number {
    const node = this.#node
    if (!isScalar(node)) return this.line
    const first = this.#lineOf(node)
    return node.type === 'BLOCK_LITERAL' ? first + String(node.value).slice(0, offset).split('\n').length : first
  }

  list(expected: string): Field[] {
    if (!isSeq(this.#node) || this.#node.items.length === 0) return this.fail(`${this.label} takes ${expected}`)
    return (this.#node.items as Node[]).map((item) => new Field(this.label, item, this.#lineOf(item), this.#lines))
  }

  /** Returns a map's values by key. If `known` is given, any other key is an error. */
  map(expected: string, known?: readonly string[]): Map<string, Field> {
    if (!isMap(this.#node)) return this.fail(`${this.label || 'a service file'} takes ${expected}`)
    const fields = new Map<string, Field>()
    for (const { key: keyNode, value } of this.#node.items as Pair<Node | null, Node | null>[]) {
      const line = this.#lineOf(keyNode)
      const key = new Field(`a key of ${this.label || 'the file'}`, keyNode, line, this.#lines).text('a plain word')
      const shown = excerpt(key)
      if (value === null && key.includes(':')) this.fail(`${shown} needs a space after the colon`, line)
      if (known !== undefined && !known.includes(key))
        this.fail(`unknown key ${shown}${this.label === '' ? '' : ` in ${this.label}`}. ${spellingHint(key, known)}`, line)
      const earlier = fields.get(key)
      if (earlier !== undefined) this.fail(`${shown} is already set on line ${earlier.line}. Remove one of the two`, line)
      fields.set(key, new Field(this.label === '' ? shown : `${this.label}.${shown}`, value, line, this.#lines))
    }
    return fields
  }

  #lineOf(node: Node | null): number {
    return node?.range == null ? this.line : this.#lines.linePos(node.range[0]).line
  }
}

/** Parses the text, and returns its top-level value. Throws YamlFileError. */
export function readYaml(written: string): Field {
  const text = written.replace(/\r\n?/g, '\n')
  const lines = new LineCounter()
  checkDepth(text)
  // The failsafe schema reads every scalar as a string. `Field.map` finds duplicate keys, since the library's own check is quadratic.
  const options = { lineCounter: lines, prettyErrors: false, logLevel: 'error', schema: 'failsafe', uniqueKeys: false } as const
  const { errors, contents } = parseDocument(text, options)
  const [error] = errors
  if (error !== undefined) {
    const line = lines.linePos(Math.min(error.pos[0], text.trimEnd().length)).line
    throw new YamlFileError(line, explain(error, text.split('\n')[line - 1] ?? ''))
  }
  return new Field('', contents, contents?.range == null ? 1 : lines.linePos(contents.range[0]).line, lines)
}

/** Refuses deeply nested brackets and `- - -` chains before the recursive parser sees them. */
function checkDepth(text: string): void {
  let [line, brackets, indicators] = [1, 0, 0]
  for (const token of new Lexer().lex(text)) {
    if (token === '[' || token === '{') brackets++
    else if (token === ']' || token === '}') brackets = Math.max(0, brackets - 1)
    else if (brackets === 0 && (token === '-' || token === '?' || token === ':')) indicators++
    else if (token.includes('\n')) [line, indicators] = [line + token.split('\n').length - 1, 0]
    if (brackets + indicators > MAX_DEPTH)
      throw new YamlFileError(line, `this value is nested more than ${MAX_DEPTH} levels deep. Check the brackets`)
  }
}

function explain({ code, message }: YAMLError, line: string): string {
  if (code === 'TAB_AS_INDENT' || /^ *\t/.test(line)) return 'this line is indented with a tab. YAML needs spaces'
  if (code === 'MULTIPLE_DOCS') return 'a second YAML document begins here. A file holds only one; remove the ---'
  if (line.startsWith('```')) return 'this line marks a Markdown code block and is not YAML. Remove the lines that begin with ```'
  if (/[“”„‘’]/.test(line)) return 'this line has typographic quotes. Use straight ones: "'
  if (line.includes('\u00a0')) return 'this line has a no-break space. Replace it with an ordinary space'
  const reason = excerpt(message.split('\n')[0] ?? '')
  return `this is not valid YAML (${reason}). Check the indentation and brackets up to here, and put a text with { } [ ] , : or # in quotes`
}
