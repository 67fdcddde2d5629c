/** Stands for a missing id in a column. */
export const NONE = -1

/** A growable list of 32-bit integers, outside the garbage collector's heap. The initial items, and the item at NONE, are NONE. */
export class IntColumn {
  #items: Int32Array
  length: number

  constructor(length = 0) {
    this.#items = new Int32Array(Math.max(length, 16)).fill(NONE)
    this.length = length
  }

  get(index: number): number {
    return index < 0 ? NONE : (this.#items[index] ?? NONE)
  }

  /** Replaces an item. `index` must be below `length`. */
  set(index: number, value: number): void {
    this.#items[index] = value
  }

  /** Appends an item and returns its index. */
  push(value: number): number {
    if (this.length === this.#items.length) {
      const larger = new Int32Array(this.length * 2)
      larger.set(this.#items)
      this.#items = larger
    }
    this.#items[this.length] = value
    return this.length++
  }
}
