/** Keeps the last `capacity` items, and counts the older ones that were dropped. */
export class TailBuffer<T> {
  readonly #capacity: number
  #items: T[] = []
  #dropped = 0

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  push(item: T): void {
    this.#items.push(item)
    // Grow to twice the capacity before trimming, so that a push takes amortised constant time.
    if (this.#items.length < this.#capacity * 2) return
    this.#dropped += this.#items.length - this.#capacity
    this.#items = this.#items.slice(-this.#capacity)
  }

  get all(): readonly T[] {
    return this.#items.slice(-this.#capacity)
  }

  get left(): number {
    return this.#dropped + Math.max(0, this.#items.length - this.#capacity)
  }
}

export function mergeByTime<T extends { readonly atNs: number }>(...lists: readonly (readonly T[])[]): readonly T[] {
  return lists.flat().sort((a, b) => a.atNs - b.atNs)
}
