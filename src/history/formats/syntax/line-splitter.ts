/** Splits chunks of text into lines, in a single pass. */

import { BadHistory } from '../../bad-history-error.ts'
import type { ChunkParser } from '../chunk-parser.ts'

/** Half of V8's maximum string length. */
const MAX_LINE_CHARS = 2 ** 28

export class HistoryLineSplitter implements ChunkParser {
  readonly #onLine: (text: string, line: number, ended: boolean) => void
  readonly #file: string
  #parts: string[] = []
  #length = 0
  #line = 0
  /** Whether the last chunk ended with a carriage return, whose line feed may start the next chunk. */
  #endedWithCarriageReturn = false

  /** `onLine` gets the 1-based line number. `ended` is false for a last line without a line terminator. */
  constructor(file: string, onLine: (text: string, line: number, ended: boolean) => void) {
    this.#file = file
    this.#onLine = onLine
  }

  push(chunk: string): void {
    if (chunk === '') return
    const rest = this.#endedWithCarriageReturn && chunk.startsWith('\n') ? chunk.slice(1) : chunk
    const text = rest.includes('\r') ? rest.replace(/\r\n?/g, '\n') : rest
    this.#endedWithCarriageReturn = chunk.endsWith('\r')
    let from = 0
    for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', from)) {
      this.#emitLine(text.slice(from, end), true)
      from = end + 1
    }
    if (from === text.length) return
    this.#parts.push(text.slice(from))
    this.#length += text.length - from
    if (this.#length > MAX_LINE_CHARS) throw new BadHistory(this.#line + 1, `longer than ${MAX_LINE_CHARS} characters`, this.#file)
  }

  end(): void {
    if (this.#parts.length > 0) this.#emitLine('', false)
  }

  /** Emits the buffered parts followed by `last` as one line. */
  #emitLine(last: string, ended: boolean): void {
    let text = last
    if (this.#parts.length > 0) {
      text = this.#parts.join('') + last
      this.#parts = []
      this.#length = 0
    }
    this.#line += 1
    this.#onLine(text, this.#line, ended)
  }
}
