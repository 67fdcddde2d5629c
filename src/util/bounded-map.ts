/** A map that evicts its oldest entry when full, so that long runs use bounded memory. */
export class BoundedMap<K, V> {
  readonly #capacity: number
  readonly #entries = new Map<K, V>()

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  get size(): number {
    return this.#entries.size
  }

  get(key: K): V | undefined {
    return this.#entries.get(key)
  }

  getOrInsert(key: K, value: V): V {
    const existing = this.#entries.get(key)
    if (existing !== undefined) return existing
    if (this.#entries.size >= this.#capacity) for (const oldest of this.#entries.keys()) if (this.#entries.delete(oldest)) break
    this.#entries.set(key, value)
    return value
  }
}
