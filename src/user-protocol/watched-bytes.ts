/**
 * Finds writes into the byte arrays of a process's state. Node's functions do not accept a proxy of a Uint8Array, so a handler gets the
 * array itself, which is compared with a copy afterwards.
 */

import { equalBytes } from '../util/io/bytes.ts'
import type { Path } from './plain-data.ts'

/** Returns the path of a byte array's container and its key there, or null if it is no longer part of the state. */
type Locate = () => readonly [Path, key: string | number] | null

type Write = readonly ['set', Path, key: string | number, value: Uint8Array]

export class WatchedBytes {
  readonly #watched = new Map<Uint8Array, { readonly before: Uint8Array; readonly locate: Locate }>()
  readonly #keepsReferences: boolean
  #sizeAfterPruning = 0

  /** `keepsReferences`: whether the user's code can hold an array from one step to the next, so that it must stay watched. */
  constructor(keepsReferences: boolean) {
    this.#keepsReferences = keepsReferences
  }

  get isEmpty(): boolean {
    return this.#watched.size === 0
  }

  watch(bytes: Uint8Array, locate: Locate): void {
    if (!this.#watched.has(bytes)) this.#watched.set(bytes, { before: new Uint8Array(bytes), locate })
  }

  /** Returns a change for each array that was written to since the last call. */
  takeWrites(): Write[] {
    const writes: Write[] = []
    for (const [bytes, { before, locate }] of this.#watched) {
      const place = equalBytes(bytes, before) ? null : locate()
      if (place === null) continue
      before.set(bytes)
      writes.push(['set', ...place, bytes])
    }
    if (this.#keepsReferences) this.#prune()
    else this.#watched.clear()
    return writes
  }

  /** Forgets arrays that have left the state. It waits until the count has doubled, which amortises the search. */
  #prune(): void {
    if (this.#watched.size <= 2 * this.#sizeAfterPruning) return
    for (const [bytes, { locate }] of this.#watched) if (locate() === null) this.#watched.delete(bytes)
    this.#sizeAfterPruning = this.#watched.size
  }
}
