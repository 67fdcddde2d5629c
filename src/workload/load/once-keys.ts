/** Sends a share of a load's writes to keys that are written only once, so that no later write can hide their loss. */
import type { GeneratedOperation } from '../types.ts'

/** At most this many puts in a row keep their key, unless they all fall into `ONCE_INTERVAL_NS`. */
export const PUTS_BETWEEN_ONCE_KEYS = 3
/** The shortest time between two such keys. It bounds the number of final reads. */
export const ONCE_INTERVAL_NS = 100e6

export function isOnceKey(key: string): boolean {
  return /^k\d+-once-\d+-\d+$/.test(key)
}

export class OnceKeys {
  readonly #epoch: number
  /** For the clients of each zone: their puts since the last such key, and its time. */
  readonly #since = new Map<string | undefined, { puts: number; atNs: number }>()
  #count = 0

  /** `epoch` is the number of the load within the run. */
  constructor(epoch: number) {
    this.#epoch = epoch
  }

  /** The new key begins with the chosen one, so that it also follows the load's keys in a store that places keys by range. */
  redirect(operation: GeneratedOperation, zone: string | undefined, nowNs: number): GeneratedOperation {
    if (operation.f !== 'put') return operation
    const since = this.#since.getOrInsertComputed(zone, () => ({ puts: PUTS_BETWEEN_ONCE_KEYS, atNs: Number.NEGATIVE_INFINITY }))
    if (since.puts++ < PUTS_BETWEEN_ONCE_KEYS || nowNs - since.atNs < ONCE_INTERVAL_NS) return operation
    this.#since.set(zone, { puts: 0, atNs: nowNs })
    return { ...operation, key: `${operation.key}-once-${this.#epoch}-${++this.#count}` }
  }
}
