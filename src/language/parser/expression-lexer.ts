/** The lexer for node sets and for the expressions of `expect` and `let`. */
import { reject } from './parse-errors.ts'
import { isBlank, readQuoted } from './tokenizer.ts'

export interface ExprToken {
  readonly kind: 'word' | 'quoted' | 'punct' | 'end'
  readonly text: string
  readonly column: number
  /** Offset after the token, in the source line. */
  readonly end: number
}

const PUNCT = /^(?:!=|<=|>=|[()=<>,|])/

/** Splits text in which brackets, commas and operators need no surrounding spaces: `commit(leader)>=$c`. */
export class ExpressionLexer {
  readonly #source: string
  readonly #end: number
  #at: number

  /** Reads the line from `start` to `end`. Columns refer to the whole line. */
  constructor(source: string, start: number, end: number) {
    this.#source = source
    this.#at = start
    this.#end = end
  }

  get column(): number {
    this.#skipBlanks()
    return this.#at + 1
  }

  peek(): ExprToken {
    const before = this.#at
    const token = this.next()
    this.#at = before
    return token
  }

  next(): ExprToken {
    this.#skipBlanks()
    const start = this.#at
    const column = start + 1
    if (start >= this.#end) return { kind: 'end', text: '', column, end: start }
    if (this.#source.charAt(start) === '"') {
      const quoted = readQuoted(this.#source, start)
      this.#at = quoted.end
      return { kind: 'quoted', text: quoted.text, column, end: quoted.end }
    }
    const punct = PUNCT.exec(this.#source.slice(start, start + 2))?.[0]
    this.#at = punct === undefined ? this.#wordEnd(start) : start + punct.length
    return { kind: punct === undefined ? 'word' : 'punct', text: this.#source.slice(start, this.#at), column, end: this.#at }
  }

  take(text: string): boolean {
    const token = this.peek()
    if (token.kind === 'quoted' || token.text !== text || token.kind === 'end') return false
    this.next()
    return true
  }

  need(text: string, why: string): void {
    const token = this.peek()
    if (!this.take(text)) reject(`${why}: "${text}" is missing${token.kind === 'end' ? '' : ` before "${token.text}"`}`, token.column)
  }

  /** Reads an opening bracket, and the word or quoted text after it. `usage` is the error if either is missing. */
  firstText(usage: string): string {
    this.need('(', usage)
    const { kind, text, column } = this.next()
    return kind === 'word' || kind === 'quoted' ? text : reject(usage, column)
  }

  /** Reads two arguments in brackets, such as `(n1, n2)`. `usage` begins the error for a missing bracket or comma. */
  pair<T>(usage: string, readArgument: () => T): [T, T] {
    this.need('(', usage)
    const first = readArgument()
    this.need(',', usage)
    const second = readArgument()
    this.need(')', usage)
    return [first, second]
  }

  finish(what: string): void {
    const token = this.peek()
    if (token.kind !== 'end') reject(`unexpected "${token.text}" after ${what}`, token.column)
  }

  #skipBlanks(): void {
    while (this.#at < this.#end && isBlank(this.#source.charAt(this.#at))) this.#at += 1
  }

  #wordEnd(start: number): number {
    let at = start
    while (at < this.#end) {
      const char = this.#source.charAt(at)
      if (isBlank(char) || char === '"' || PUNCT.test(this.#source.slice(at, at + 2))) break
      at += 1
    }
    return at
  }
}
