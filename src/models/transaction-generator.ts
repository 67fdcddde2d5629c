/** Generates random transactions for the transaction checkers, with the distribution of keys that Elle's generator uses. */
import type { Random } from '../protocol/random.ts'

/** One step of a transaction. Whether a write appends to a list or sets a register is up to the caller. */
export type TransactionStep =
  { readonly kind: 'read'; readonly key: number } | { readonly kind: 'write'; readonly key: number; readonly value: number }

export interface TransactionShape {
  /** The number of keys in use at any time. */
  readonly keyCount: number
  readonly maxTxnLength: number
  /** After this many writes a key is replaced by a new one, which keeps lists short. */
  readonly maxWritesPerKey: number
}

/** No value is written twice to one key, so a checker can tell which write a read saw. */
export class TransactionGenerator {
  readonly #shape: TransactionShape
  readonly #random: Random
  readonly #firstValue: number
  /** The pool of keys in use. Slot i starts with key i, and is stored once it has been drawn. */
  readonly #slots = new Map<number, { key: number; writes: number }>()
  #nextKey: number

  /** The values of each key count up from `firstValue`. */
  constructor(shape: TransactionShape, random: Random, firstValue = 1) {
    this.#shape = shape
    this.#random = random
    this.#firstValue = firstValue
    this.#nextKey = shape.keyCount
  }

  nextTransaction(): TransactionStep[] {
    return Array.from({ length: this.#random.between(1, this.#shape.maxTxnLength) }, () => this.nextStep())
  }

  /** Returns a read or a write, with equal probability. */
  nextStep(): TransactionStep {
    if (this.#random.chance(0.5)) return { kind: 'read', key: this.nextKey() }
    const slot = this.#drawSlot()
    if (slot.writes >= this.#shape.maxWritesPerKey) {
      slot.key = this.#nextKey++
      slot.writes = 0
    }
    return { kind: 'write', key: slot.key, value: this.#firstValue + slot.writes++ }
  }

  /** Returns one of the keys in use. */
  nextKey(): number {
    return this.#drawSlot().key
  }

  /** Returns the keys that have been drawn and not yet replaced. */
  keysInUse(): number[] {
    return [...this.#slots.values()].map(({ key }) => key)
  }

  /** Each slot is twice as likely as the one before it, so that transactions often conflict on the last few keys. */
  #drawSlot(): { key: number; writes: number } {
    const { keyCount } = this.#shape
    let fromLast = 0
    while (this.#random.chance(0.5)) fromLast += 1
    const index = keyCount - 1 - (fromLast % keyCount)
    return this.#slots.getOrInsertComputed(index, () => ({ key: index, writes: 0 }))
  }
}
