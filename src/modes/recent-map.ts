/**
 * A map that knows in which order its keys were set last. A plain Map knows that too, if each key is deleted before it is set. But then V8 builds
 * its table anew again and again, and each old table keeps the next one alive.
 */

interface Link<K, V> {
  readonly key: K
  value: V
  older: Link<K, V> | null
  newer: Link<K, V> | null
}

export class RecentMap<K, V> {
  readonly #links = new Map<K, Link<K, V>>()
  #oldest: Link<K, V> | null = null
  #newest: Link<K, V> | null = null

  get size(): number {
    return this.#links.size
  }

  /** What was set longest ago; null if the map is empty. */
  get oldest(): { readonly key: K; readonly value: V } | null {
    return this.#oldest
  }

  /** Changes nothing of the order. */
  get(key: K): V | undefined {
    return this.#links.get(key)?.value
  }

  /** The key is the newest from now on. */
  set(key: K, value: V): void {
    let link = this.#links.get(key)
    if (link === undefined) {
      link = { key, value, older: null, newer: null }
      this.#links.set(key, link)
    } else this.#takeOut(link)
    link.value = value
    link.older = this.#newest
    link.newer = null
    if (this.#newest === null) this.#oldest = link
    else this.#newest.newer = link
    this.#newest = link
  }

  delete(key: K): void {
    const link = this.#links.get(key)
    if (link === undefined) return
    this.#takeOut(link)
    this.#links.delete(key)
  }

  clear(): void {
    this.#links.clear()
    this.#oldest = null
    this.#newest = null
  }

  /** The oldest first. The map must not change meanwhile. */
  *[Symbol.iterator](): Generator<readonly [K, V], void> {
    for (let link = this.#oldest; link !== null; link = link.newer) yield [link.key, link.value]
  }

  #takeOut({ older, newer }: Link<K, V>): void {
    if (older === null) this.#oldest = newer
    else older.newer = newer
    if (newer === null) this.#newest = older
    else newer.older = older
  }
}
