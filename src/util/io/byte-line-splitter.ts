/** Splits chunks of bytes into lines with their file offsets. The text of an overlong line is discarded. */

const NEWLINE = 0x0a

export interface ByteLine {
  /** The offset of the line's first byte. */
  readonly offset: number
  /** The offset after the line's terminator. */
  readonly next: number
  /** The line's text; null if it exceeds the length limit. */
  readonly text: string | null
}

/** No event that the lab writes is longer than this. */
const MAX_LINE_BYTES = 8_000_000

export class ByteLineSplitter {
  #offset = 0
  #pieces: Buffer[] = []
  #length = 0

  constructor(offset = 0) {
    this.#offset = offset
  }

  *feed(chunk: Buffer): Generator<ByteLine, undefined> {
    let from = 0
    for (let end = chunk.indexOf(NEWLINE); end !== -1; end = chunk.indexOf(NEWLINE, from)) {
      this.#buffer(chunk.subarray(from, end))
      yield this.#takeLine(1)
      from = end + 1
    }
    this.#buffer(chunk.subarray(from))
    return undefined
  }

  /** Returns the unterminated last line, or null if there is none. */
  rest(): ByteLine | null {
    return this.#length === 0 ? null : this.#takeLine(0)
  }

  /** Buffers part of a line. Beyond the limit, only its length is tracked. */
  #buffer(piece: Buffer): void {
    this.#length += piece.length
    if (this.#length > MAX_LINE_BYTES) this.#pieces = []
    else if (piece.length > 0) this.#pieces.push(piece)
  }

  #takeLine(terminatorBytes: 0 | 1): ByteLine {
    const offset = this.#offset
    const next = offset + this.#length + terminatorBytes
    const text = this.#length > MAX_LINE_BYTES ? null : Buffer.concat(this.#pieces).toString('utf8')
    this.#offset = next
    this.#pieces = []
    this.#length = 0
    return { offset, next, text }
  }
}
