import { IntColumn, NONE } from '../int-column.ts'
import type { RegisterValue } from './register-model.ts'

/** The id of null, the value of an absent key. */
export const ABSENT = 0

/** Longer values go into a Map, whose overhead matters less for them. */
const MAX_COMPACT_CHARS = 64
const INITIAL_SLOTS = 16
const FNV_PRIME = 0x01000193

/**
 * Numbers distinct values consecutively. It is a hash table with linear probing in typed arrays, because a Map of a million short strings
 * takes twice the memory, and the garbage collector would have to move every string.
 */
export class CompactValueTable {
  /** Each slot holds an id, or 0 if it is free. At most half of the slots are used. */
  #slots = new Int32Array(INITIAL_SLOTS)
  readonly #hashes = new IntColumn(1)
  /** A short value is in `#words`, from its offset on: its length, then two UTF-16 code units in each word. Others have the offset NONE. */
  readonly #offsets = new IntColumn(1)
  readonly #words = new IntColumn()
  readonly #longIds = new Map<string, number>()
  readonly #longValues = new Map<number, string>()

  get size(): number {
    return this.#offsets.length
  }

  /** Returns the value's id, or NONE if it has none yet. */
  find(value: RegisterValue): number {
    if (value === null) return ABSENT
    if (value.length > MAX_COMPACT_CHARS) return this.#longIds.get(value) ?? NONE
    return this.#slots[this.#slotOf(value, hashOf(value))] || NONE
  }

  intern(value: RegisterValue): number {
    if (value === null) return ABSENT
    if (value.length > MAX_COMPACT_CHARS) return this.#longIds.get(value) ?? this.#addLong(value)
    const hash = hashOf(value)
    const slot = this.#slotOf(value, hash)
    if (this.#slots[slot] !== 0) return this.#slots[slot] as number
    const id = this.#hashes.push(hash)
    this.#slots[slot] = id
    this.#offsets.push(this.#words.push(value.length))
    for (let at = 0; at < value.length; at += 2) this.#words.push(wordAt(value, at))
    if (2 * this.size > this.#slots.length) this.#grow()
    return id
  }

  valueAt(id: number): RegisterValue {
    const offset = this.#offsets.get(id)
    if (offset === NONE) return this.#longValues.get(id) ?? null
    let value = ''
    for (let at = 0; at < this.#words.get(offset); at++)
      value += String.fromCharCode(this.#words.get(offset + 1 + (at >> 1)) >>> (16 * (at & 1)))
    return value
  }

  #addLong(value: string): number {
    const id = this.#hashes.push(0)
    this.#offsets.push(NONE)
    this.#longIds.set(value, id)
    this.#longValues.set(id, value)
    return id
  }

  /** Returns the slot that holds the value's id, or else the free slot where it belongs. */
  #slotOf(value: string, hash: number): number {
    const mask = this.#slots.length - 1
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const id = this.#slots[slot] as number
      if (id === 0 || (this.#hashes.get(id) === hash && this.#matches(id, value))) return slot
    }
  }

  #matches(id: number, value: string): boolean {
    let offset = this.#offsets.get(id)
    if (this.#words.get(offset) !== value.length) return false
    for (let at = 0; at < value.length; at += 2) if (this.#words.get(++offset) !== wordAt(value, at)) return false
    return true
  }

  #grow(): void {
    const slots = new Int32Array(2 * this.#slots.length)
    const mask = slots.length - 1
    for (let id = 0; id < this.size; id++) {
      if (this.#offsets.get(id) === NONE) continue
      let slot = this.#hashes.get(id) & mask
      while (slots[slot] !== 0) slot = (slot + 1) & mask
      slots[slot] = id
    }
    this.#slots = slots
  }
}

function wordAt(value: string, at: number): number {
  return value.charCodeAt(at) | (at + 1 < value.length ? value.charCodeAt(at + 1) << 16 : 0)
}

/** A multiplicative hash in the manner of FNV-1a. The shifts mix the high bits into the low ones, which choose the slot. */
function hashOf(value: string): number {
  let hash = Math.imul(value.length, FNV_PRIME)
  for (let at = 0; at < value.length; at++) hash = Math.imul(hash ^ (hash >>> 15) ^ value.charCodeAt(at), FNV_PRIME)
  return hash ^ (hash >>> 15)
}
