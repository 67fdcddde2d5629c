/** Stands for a missing id in a column. */
export const NONE = -1

const BLOCK_BITS = 14
const BLOCK_ITEMS = 1 << BLOCK_BITS
const MIN_ITEMS = 16

/**
 * A growable list of 32-bit integers, outside the garbage collector's heap. The initial items, and the item at NONE, are NONE. A long
 * column grows by blocks, because the arrays that doubling leaves behind stay in memory until a full collection.
 */
export class IntColumn {
  readonly #blocks: Int32Array[] = []
  #capacity = 0
  length: number

  constructor(length = 0) {
    const size = Math.min(Math.max(length, MIN_ITEMS), BLOCK_ITEMS)
    for (; this.#capacity < Math.max(length, 1); this.#capacity += size) this.#blocks.push(new Int32Array(size).fill(NONE))
    this.length = length
  }

  get(index: number): number {
    return index < 0 ? NONE : (this.#blocks[index >> BLOCK_BITS]?.[index & (BLOCK_ITEMS - 1)] ?? NONE)
  }

  /** Replaces an item. `index` must be below `length`. Setting the item at NONE does nothing. */
  set(index: number, value: number): void {
    const block = this.#blocks[index >> BLOCK_BITS]
    if (block !== undefined) block[index & (BLOCK_ITEMS - 1)] = value
  }

  /** Appends an item and returns its index. */
  push(value: number): number {
    if (this.length === this.#capacity) this.#grow()
    this.set(this.length, value)
    return this.length++
  }

  #grow(): void {
    const block = new Int32Array(Math.min(2 * this.#capacity, BLOCK_ITEMS))
    if (this.#capacity < BLOCK_ITEMS) {
      block.set(this.#blocks.pop() as Int32Array)
      this.#capacity = 0
    }
    this.#blocks.push(block)
    this.#capacity += block.length
  }
}
