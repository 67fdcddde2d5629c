/** Caches the ring of each membership history in a run, because building one takes an MD5 hash per token. */

import { buildRing, type PartitionedRing } from '../ring/ring-builder.ts'
import type { RingChange } from '../ring/ring-types.ts'
import type { DynamoOptions } from '../settings.ts'

export class RingCache {
  readonly #options: DynamoOptions
  readonly #built = new Map<string, PartitionedRing>()

  constructor(options: DynamoOptions) {
    this.#options = options
  }

  get(history: readonly RingChange[]): PartitionedRing {
    const cacheKey = JSON.stringify(history)
    const ring = this.#built.get(cacheKey) ?? buildRing(history, this.#options, { distinct: true })
    this.#built.set(cacheKey, ring)
    return ring
  }
}
