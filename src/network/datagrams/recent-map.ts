/** A map of bounded size, which removes the entry that was set the longest time ago. */
export class RecentMap<V> {
  readonly #entries = new Map<string, V>()
  readonly #maxSize: number
  readonly #onRemoved: (value: V) => void

  constructor(maxSize: number, onRemoved: (value: V) => void = () => {}) {
    this.#maxSize = maxSize
    this.#onRemoved = onRemoved
  }

  get(key: string): V | undefined {
    return this.#entries.get(key)
  }

  set(key: string, value: V): void {
    this.#entries.delete(key)
    this.#entries.set(key, value)
    if (this.#entries.size <= this.#maxSize) return
    const [oldest = key] = this.#entries.keys()
    this.delete(oldest)
  }

  delete(key: string): void {
    const value = this.#entries.get(key)
    if (value === undefined) return
    this.#entries.delete(key)
    this.#onRemoved(value)
  }

  clear(): void {
    for (const key of this.#entries.keys()) this.delete(key)
  }
}
