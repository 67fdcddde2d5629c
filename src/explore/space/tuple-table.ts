/** A set of integer tuples in typed arrays. Tuples are compared in full, so a hash collision never hides one. */

const CHUNK_BITS = 12
const CHUNK_MASK = (1 << CHUNK_BITS) - 1
const EMPTY = new Int32Array(0)

export class TupleTable {
  size = 0
  readonly #keyWidth: number
  readonly #width: number
  /** The rows, stored in chunks so that growing the table never has to copy them. */
  readonly #chunks: Int32Array[] = []
  /** The hash index, with open addressing and linear probing. A slot holds a row's number plus one, or 0 if empty. */
  #slots = new Int32Array(1024)

  /** Each row has `keyWidth` integers that form its key, followed by `extraWidth` integers of payload. */
  constructor(keyWidth: number, extraWidth: number) {
    this.#keyWidth = keyWidth
    this.#width = keyWidth + extraWidth
  }

  /** The number of bytes that the hash index will allocate when it next grows. */
  get growthBytes(): number {
    return this.#slots.byteLength * 2
  }

  /** Returns the first row that has this key and satisfies `accepts`, or -1. Several rows may share a key. */
  find(tuple: Int32Array, accepts?: (row: number) => boolean): number {
    const slots = this.#slots
    const mask = slots.length - 1
    const keyWidth = this.#keyWidth
    for (let slot = this.#hash(tuple, 0) & mask; ; slot = (slot + 1) & mask) {
      const row = (slots[slot] ?? 0) - 1
      if (row < 0) return -1
      const chunk = this.#chunks[row >>> CHUNK_BITS] ?? EMPTY
      const start = (row & CHUNK_MASK) * this.#width
      let at = 0
      while (at < keyWidth && chunk[start + at] === tuple[at]) at++
      if (at === keyWidth && (accepts === undefined || accepts(row))) return row
    }
  }

  add(tuple: Int32Array): number {
    const row = this.size++
    if ((row & CHUNK_MASK) === 0) this.#chunks.push(new Int32Array(this.#width << CHUNK_BITS))
    this.#chunks[row >>> CHUNK_BITS]?.set(tuple, (row & CHUNK_MASK) * this.#width)
    if (this.size * 2 > this.#slots.length) {
      this.#slots = new Int32Array(this.#slots.length * 2)
      for (let earlier = 0; earlier < row; earlier++) this.#index(earlier)
    }
    this.#index(row)
    return row
  }

  word(row: number, at: number): number {
    return this.#chunks[row >>> CHUNK_BITS]?.[(row & CHUNK_MASK) * this.#width + at] ?? 0
  }

  read(row: number, into: Int32Array): void {
    const chunk = this.#chunks[row >>> CHUNK_BITS] ?? EMPTY
    const start = (row & CHUNK_MASK) * this.#width
    for (let at = 0; at < this.#width; at++) into[at] = chunk[start + at] ?? 0
  }

  #index(row: number): void {
    const slots = this.#slots
    const mask = slots.length - 1
    let slot = this.#hash(this.#chunks[row >>> CHUNK_BITS] ?? EMPTY, (row & CHUNK_MASK) * this.#width) & mask
    while (slots[slot] !== 0) slot = (slot + 1) & mask
    slots[slot] = row + 1
  }

  #hash(words: Int32Array, start: number): number {
    let hash = 0
    for (let at = 0; at < this.#keyWidth; at++) {
      hash = Math.imul(hash ^ (words[start + at] ?? 0), 0x9e3779b1)
      hash ^= hash >>> 15
    }
    return Math.imul(hash, 0x85ebca6b) >>> 4
  }
}
