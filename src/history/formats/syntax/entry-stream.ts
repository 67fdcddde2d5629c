import { BadHistory } from '../../bad-history-error.ts'
import { BadForm, type HistoryDialect, JsonEdnReader, Unfinished } from './json-edn-reader.ts'

const MAX_ENTRY_CHARS = 2 ** 28
const LINE_END = /\r(?!\n)|\n/g
const CLOSING: Readonly<Record<string, string>> = { '[': ']', '(': ')' }

export interface UnparsedTail {
  /** The text and line of a truncated last entry; null if all entries are complete. */
  readonly cut: { readonly text: string; readonly line: number } | null
  /** Whether the enclosing list was never closed. */
  readonly open: boolean
}

/**
 * A streaming parser for JSON or EDN entries, in a list or one after another. It reports each entry with its starting line. After finding
 * an entry incomplete, it waits until the buffer has doubled before it retries, which keeps the total cost linear.
 */
export class EntryStream {
  readonly #dialect: HistoryDialect
  readonly #file: string
  readonly #onEntry: (value: unknown, line: number) => void
  #chunks: string[] = []
  #length = 0
  #pendingCarriageReturn = ''
  #retryAtLength = 0
  #line = 1
  /** The closing bracket of the enclosing list; empty outside a list. */
  #closing = ''

  constructor(dialect: HistoryDialect, file: string, onEntry: (value: unknown, line: number) => void) {
    this.#dialect = dialect
    this.#file = file
    this.#onEntry = onEntry
  }

  push(chunk: string): void {
    // Hold back a trailing carriage return, because the next chunk may start with its line feed.
    const piece = this.#pendingCarriageReturn + chunk
    this.#pendingCarriageReturn = piece.endsWith('\r') ? '\r' : ''
    this.#chunks.push(piece.slice(0, piece.length - this.#pendingCarriageReturn.length))
    this.#length += piece.length
    if (this.#length > MAX_ENTRY_CHARS) throw new BadHistory(this.#line, 'an entry that begins here is not closed', this.#file)
    if (this.#length >= this.#retryAtLength) this.#read()
  }

  end(): UnparsedTail {
    // Append a newline to terminate a final token or comment.
    this.#chunks.push(this.#pendingCarriageReturn, '\n')
    this.#read()
    const text = this.#chunks.join('')
    return { cut: text.trim() === '' ? null : { text, line: this.#line }, open: this.#closing !== '' }
  }

  #read(): void {
    const reader = new JsonEdnReader(this.#chunks.join(''), this.#dialect)
    let done = 0
    const nextLine = (from: number): number => {
      LINE_END.lastIndex = from
      return LINE_END.test(reader.text) ? LINE_END.lastIndex : Number.POSITIVE_INFINITY
    }
    let lineBegins = nextLine(0)
    const advance = (to: number): void => {
      for (; lineBegins <= to; lineBegins = nextLine(lineBegins)) this.#line += 1
      done = to
    }
    try {
      for (let char = reader.skip(); char !== ''; char = reader.skip()) {
        advance(reader.at)
        const closing = CLOSING[char]
        if (this.#closing === '' && closing !== undefined) this.#closing = closing
        else if (char === this.#closing) this.#closing = ''
        else {
          const value = reader.value()
          this.#onEntry(value, this.#line)
          advance(reader.at)
          continue
        }
        reader.at += 1
        advance(reader.at)
      }
      advance(reader.at)
    } catch (error) {
      if (error instanceof BadForm) {
        const entryLine = this.#line
        advance(error.at)
        // Add the entry's first line to the error message, since the real mistake may be a missing bracket on that line.
        const where = entryLine === this.#line ? '' : `, in the entry that begins on line ${entryLine}`
        throw new BadHistory(this.#line, `${error.message}${where}`, this.#file)
      }
      if (!(error instanceof Unfinished)) throw error
    }
    const rest = reader.text.slice(done)
    this.#chunks = [rest]
    this.#length = rest.length
    this.#retryAtLength = 2 * rest.length
  }
}
