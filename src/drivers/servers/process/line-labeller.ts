/** Puts a label before each line of a stream. It passes on whole lines only, so that programs which share a log do not mix theirs. */

/** A longer line is broken, so that a program which never ends its line takes bounded memory. */
const MAX_PENDING_CHARACTERS = 16_384

export class LineLabeller {
  readonly #label: string
  #pending = ''

  constructor(label: string) {
    this.#label = label
  }

  /** Returns the lines that this text completes. */
  add(text: string): string {
    const lines = (this.#pending + text).split('\n')
    this.#pending = lines.pop() ?? ''
    const labelled = lines.map((line) => `${this.#label} |${line === '' ? '' : ' '}${line}\n`).join('')
    return this.#pending.length > MAX_PENDING_CHARACTERS ? labelled + this.flush() : labelled
  }

  /** Returns the unfinished line, if there is one. */
  flush(): string {
    const line = this.#pending
    this.#pending = ''
    return line === '' ? '' : this.add(`${line}\n`)
  }
}
