/** Text in pieces to lines: each is handed over once it is whole, and looked through once. */

import { BadHistory } from '../bad-history.ts'
import type { Reading } from './reading.ts'

/** Characters. Beyond twice as many JavaScript has no text. */
const LONGEST = 2 ** 28

export class Lines implements Reading {
  readonly #take: (text: string, line: number, ended: boolean) => void
  readonly #file: string
  #parts: string[] = []
  #length = 0
  #line = 0
  /** The last piece ended with \r, which a \n may belong to. */
  #halfEnd = false

  /** `line`: from 1. `ended`: false for a last line without an end of line. */
  constructor(file: string, take: (text: string, line: number, ended: boolean) => void) {
    this.#file = file
    this.#take = take
  }

  push(piece: string): void {
    if (piece === '') return
    const rest = this.#halfEnd && piece.startsWith('\n') ? piece.slice(1) : piece
    const text = rest.includes('\r') ? rest.replace(/\r\n?/g, '\n') : rest
    this.#halfEnd = piece.endsWith('\r')
    let from = 0
    for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', from)) {
      this.#give(text.slice(from, end), true)
      from = end + 1
    }
    if (from === text.length) return
    this.#parts.push(text.slice(from))
    this.#length += text.length - from
    if (this.#length > LONGEST) throw new BadHistory(this.#line + 1, `longer than ${LONGEST} characters`, this.#file)
  }

  end(): void {
    if (this.#parts.length > 0) this.#give('', false)
  }

  /** `last`: the part of the line that is not in `#parts`. */
  #give(last: string, ended: boolean): void {
    let text = last
    if (this.#parts.length > 0) {
      text = this.#parts.join('') + last
      this.#parts = []
      this.#length = 0
    }
    this.#line += 1
    this.#take(text, this.#line, ended)
  }
}
