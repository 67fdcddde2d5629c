/** Bits per word of a bit set. Thirty bits fit a small integer in every JavaScript engine. */
export const WORD_BITS = 30

/**
 * A state of the linearizability search just before a return. `state` is the register's value and `done` the pending operations already
 * linearized. `hidden` marks pending writes that may have been overwritten unobserved, and `used` counts the linearized operations of each
 * indeterminate class.
 */
export interface SearchConfiguration {
  /** Index of the next return to process. */
  readonly at: number
  readonly state: number
  readonly done: readonly number[]
  readonly hidden: readonly number[]
  readonly used: readonly number[]
  /**
   * Nonzero while a speculatively linearized operation awaits an observer: 1 plus the number of indeterminate updates since. Until its
   * value is observed, the search may neither advance nor overwrite it.
   */
  readonly promise: number
  /** The action that wrote the current value, for explanations: the index of a return, `-2 - class`, or -1 for the initial value. */
  readonly writer: number
}

type CacheEntry = Pick<SearchConfiguration, 'hidden' | 'used' | 'promise'>

/** Limit on dominance comparisons per lookup. A longer scan would cost more than it saves. */
const MAX_COMPARED = 128

/**
 * The search states already visited, grouped by next return. One state dominates another if it has the same value and `done` set, a
 * superset of hidden writes, and has used no more indeterminate operations.
 */
export class ConfigurationCache {
  readonly #byReturn = new Map<number, Map<string, CacheEntry[]>>()
  readonly #sizes = new Map<number, number>()
  #floor = 0
  #size = 0

  get size(): number {
    return this.#size
  }

  /** Records a configuration. Returns false if it, or one that dominates it, was already visited. */
  add(configuration: SearchConfiguration): boolean {
    const { at, state, done, hidden, used, promise } = configuration
    let atReturn = this.#byReturn.get(at)
    if (atReturn === undefined) {
      atReturn = new Map()
      this.#byReturn.set(at, atReturn)
    }
    const key = `${state}/${done.join('.')}`
    const seen = atReturn.get(key)
    if (seen === undefined) atReturn.set(key, [{ hidden, used, promise }])
    else {
      for (let i = Math.max(0, seen.length - MAX_COMPARED); i < seen.length; i++) {
        const other = seen[i]
        if (other !== undefined && other.promise <= promise && isSuperset(other.hidden, hidden) && isPointwiseAtMost(other.used, used))
          return false
      }
      seen.push({ hidden, used, promise })
    }
    this.#size += 1
    this.#sizes.set(at, (this.#sizes.get(at) ?? 0) + 1)
    return true
  }

  /** Frees the entries before return `at`, which the search will not visit again. */
  forgetBefore(at: number): void {
    for (; this.#floor < at; this.#floor++) {
      this.#size -= this.#sizes.get(this.#floor) ?? 0
      this.#sizes.delete(this.#floor)
      this.#byReturn.delete(this.#floor)
    }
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
  return a.every((word, at) => word === b[at])
}
