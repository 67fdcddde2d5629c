import type { SearchAction } from './search-problem.ts'

/** Bits per word of a bit set. Thirty bits fit the fast small-integer representation of every JavaScript engine. */
export const WORD_BITS = 30

/** The moment just before an operation returns, with the search states that were visited there. */
export interface SearchLevel {
  /** The number of operations that have returned before. */
  readonly at: number
  readonly returning: SearchAction
  /** The completed operations in progress, including `returning`, in the order of their invocations. */
  readonly pending: readonly SearchAction[]
  readonly visited: ConfigurationCache
  /** Null until the search gets there. */
  next: SearchLevel | null
}

/**
 * A state of the linearizability search, just before an operation returns. `state` is the register's value, `done` the pending operations
 * already linearized, and `hidden` the pending writes that may have been overwritten before anyone read them. `used` counts the linearized
 * operations with unknown outcome, per group with the same effect.
 */
export interface SearchConfiguration {
  readonly level: SearchLevel
  readonly state: number
  readonly done: readonly number[]
  readonly hidden: readonly number[]
  readonly used: readonly number[]
  /**
   * Nonzero after the search has linearized an operation speculatively, until some operation reads the resulting value. Meanwhile the
   * search may neither advance nor overwrite the value. The number is 1 plus the count of updates with unknown outcome applied in that
   * time.
   */
  readonly promise: number
  /** The row that wrote the current value, used in explanations. NONE for the initial value. */
  readonly writer: number
  /** The configuration that was visited before this one at the same level, with the same hash. */
  older: SearchConfiguration | undefined
}

/** Maximum number of visited states that a new state is compared with. A longer scan would cost more than it saves. */
const MAX_COMPARED = 128
const HASH_MULTIPLIER = 0x9e3779b1

/**
 * The search states already visited at one level. A state dominates (makes redundant) another if it has the same value and `done` set, a
 * superset of its `hidden` writes, and has used no more operations with unknown outcome.
 */
export class ConfigurationCache {
  readonly #newestByHash = new Map<number, SearchConfiguration>()
  size = 0

  /** Records a search state. Returns false if the search has already visited it, or a state that makes it redundant. */
  add(configuration: SearchConfiguration): boolean {
    const { state, done, hidden, used, promise } = configuration
    let hash = state
    for (const word of done) hash = Math.imul(hash, HASH_MULTIPLIER) ^ word
    hash &= (1 << WORD_BITS) - 1
    const newest = this.#newestByHash.get(hash)
    for (let other = newest, compared = 0; other !== undefined && compared < MAX_COMPARED; other = other.older, compared++) {
      if (other.state !== state || other.promise > promise || !sameWords(other.done, done)) continue
      if (isSuperset(other.hidden, hidden) && (other.used === used || isPointwiseAtMost(other.used, used))) return false
    }
    configuration.older = newest
    this.#newestByHash.set(hash, configuration)
    this.size += 1
    return true
  }
}

function isSuperset(superset: readonly number[], subset: readonly number[]): boolean {
  for (let i = 0; i < subset.length; i++) if (((subset[i] ?? 0) & ~(superset[i] ?? 0)) !== 0) return false
  return true
}

function isPointwiseAtMost(a: readonly number[], b: readonly number[]): boolean {
  for (let i = 0; i < b.length; i++) if ((a[i] ?? 0) > (b[i] ?? 0)) return false
  return true
}

export function hasBit(words: readonly number[], slot: number): boolean {
  return (((words[(slot / WORD_BITS) | 0] ?? 0) >>> (slot % WORD_BITS)) & 1) === 1
}

export function withBit(words: readonly number[], slot: number): number[] {
  const copy = words.slice()
  setBit(copy, slot)
  return copy
}

export function setBit(words: number[], slot: number): void {
  const word = (slot / WORD_BITS) | 0
  words[word] = (words[word] ?? 0) | (1 << (slot % WORD_BITS))
}

export function withoutBit(words: readonly number[], slot: number): readonly number[] {
  if (!hasBit(words, slot)) return words
  const copy = words.slice()
  const word = (slot / WORD_BITS) | 0
  copy[word] = (copy[word] ?? 0) & ~(1 << (slot % WORD_BITS))
  return copy
}

export function sameWords(a: readonly number[], b: readonly number[]): boolean {
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}
