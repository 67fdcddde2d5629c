/** Splits chunks of text or of bytes into lines, in a single pass and in bounded memory. */

/** One line of input. Its offsets and length count characters if the chunks are strings, and bytes if they are buffers. */
export interface Line {
  readonly offset: number
  /** The offset after the line's terminator. */
  readonly next: number
  /** The line's text; null if the line exceeds the length limit. */
  readonly text: string | null
}

interface LineOptions {
  readonly maxLength?: number
  readonly offset?: number
  /** Whether CR and CRLF also end a line, as LF does. Offsets then count CRLF as one character. */
  readonly universalNewlines?: boolean
}

/** The default limit on line length. No event that the lab writes is longer than this. */
const DEFAULT_MAX_LENGTH = 8_000_000

export class LineSplitter {
  readonly #options: LineOptions
  readonly #maxLength: number
  #offset: number
  /** The unfinished line. Bytes are held as Latin-1, which has one character per byte. */
  #partial = ''
  #length = 0
  #holdsBytes = false
  /** Whether the last chunk ended with a CR, whose LF may start the next chunk. */
  #endedWithCarriageReturn = false

  constructor(options: LineOptions = {}) {
    this.#options = options
    this.#maxLength = options.maxLength ?? DEFAULT_MAX_LENGTH
    this.#offset = options.offset ?? 0
  }

  /** Whether the unfinished line exceeds the limit, so that a caller can refuse an endless line. */
  get isOverlong(): boolean {
    return this.#length > this.#maxLength
  }

  *feed(chunk: string | Buffer): Generator<Line, undefined> {
    this.#holdsBytes = typeof chunk !== 'string'
    const raw = typeof chunk === 'string' ? chunk : chunk.toString('latin1')
    const text = this.#options.universalNewlines && raw !== '' ? this.#normalizeNewlines(raw) : raw
    let from = 0
    for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', from)) {
      this.#append(text.slice(from, end))
      yield this.#takeLine(1)
      from = end + 1
    }
    this.#append(text.slice(from))
    return undefined
  }

  rest(): Line | null {
    return this.#length === 0 ? null : this.#takeLine(0)
  }

  #normalizeNewlines(chunk: string): string {
    const rest = this.#endedWithCarriageReturn && chunk.startsWith('\n') ? chunk.slice(1) : chunk
    this.#endedWithCarriageReturn = chunk.endsWith('\r')
    return rest.includes('\r') ? rest.replace(/\r\n?/g, '\n') : rest
  }

  #append(piece: string): void {
    this.#length += piece.length
    this.#partial = this.isOverlong ? '' : this.#partial + piece
  }

  #takeLine(terminatorLength: 0 | 1): Line {
    const offset = this.#offset
    const text = this.isOverlong ? null : this.#holdsBytes ? Buffer.from(this.#partial, 'latin1').toString() : this.#partial
    this.#offset += this.#length + terminatorLength
    this.#partial = ''
    this.#length = 0
    return { offset, next: this.#offset, text }
  }
}
