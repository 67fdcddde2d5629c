/** Maps each distinct string to an id from 1. Id 0 stands for null or undefined. */
export class StringInterner {
  readonly #ids = new Map<string, number>()
  readonly #strings: (string | undefined)[] = [undefined]

  intern(text: string | null | undefined): number {
    if (text === null || text === undefined) return 0
    const existing = this.#ids.get(text)
    if (existing !== undefined) return existing
    const id = this.#strings.length
    this.#strings.push(text)
    this.#ids.set(text, id)
    return id
  }

  lookup(id: number): string | undefined {
    return this.#strings[id]
  }
}
