/** Splits streamed text into lines, with a limit on the length of an unfinished line. */
export class BoundedLineSplitter {
  readonly #maxLength: number
  #partial = ''

  constructor(maxLength: number) {
    this.#maxLength = maxLength
  }

  /** Returns the lines that `text` completes. Throws if the unfinished line exceeds the limit. */
  feed(text: string): readonly string[] {
    const lines = `${this.#partial}${text}`.split('\n')
    this.#partial = lines.pop() ?? ''
    if (this.#partial.length > this.#maxLength) throw new Error(`a line of more than ${this.#maxLength} characters`)
    return lines
  }
}
