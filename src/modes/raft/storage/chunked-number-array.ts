/** A list of numbers stored in fixed-size chunks, to save memory. Dropping a prefix does not change the remaining indexes. */

const CHUNK_LENGTH = 4_096

export class NumberColumn {
  readonly #chunks: Float64Array[] = []
  #droppedChunks = 0
  #first = 0
  #length = 0

  /** The length, including the dropped prefix. */
  get length(): number {
    return this.#length
  }

  push(value: number): void {
    const at = Math.floor(this.#length / CHUNK_LENGTH) - this.#droppedChunks
    if (at === this.#chunks.length) this.#chunks.push(new Float64Array(CHUNK_LENGTH))
    const chunk = this.#chunks[at]
    if (chunk !== undefined) chunk[this.#length % CHUNK_LENGTH] = value
    this.#length++
  }

  /** Returns the number at `index`, or undefined if the index is out of range or was dropped. */
  at(index: number): number | undefined {
    if (index < this.#first || index >= this.#length) return undefined
    return this.#chunks[Math.floor(index / CHUNK_LENGTH) - this.#droppedChunks]?.[index % CHUNK_LENGTH]
  }

  truncate(length: number): void {
    if (length >= this.#length) return
    this.#length = Math.max(length, this.#first)
    this.#chunks.length = Math.min(this.#chunks.length, Math.ceil(this.#length / CHUNK_LENGTH) - this.#droppedChunks)
  }

  dropBefore(before: number): void {
    this.#first = Math.max(this.#first, Math.min(before, this.#length))
    const count = Math.floor(this.#first / CHUNK_LENGTH) - this.#droppedChunks
    this.#chunks.splice(0, count)
    this.#droppedChunks += count
  }

  /** Empties the list; the next value pushed gets the index `length`. */
  resetTo(length: number): void {
    this.#chunks.length = 0
    this.#droppedChunks = Math.floor(length / CHUNK_LENGTH)
    this.#first = length
    this.#length = length
  }
}
