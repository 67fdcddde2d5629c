/** Keeps account of the operations of unknown outcome that an execution has used. Each may take effect once, after its invocation. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { mixHash } from '../../util/mix-hash.ts'

/** Operations with the same effect. They are used in the order of their invocations, so a count says which are left. */
export interface Interchangeable<T = HistoryOperation> {
  readonly index: number
  readonly members: readonly T[]
}

/** Makes the groups of one search, and numbers them. */
export class Grouper {
  #count = 0

  /** `members` must be in the order of their invocations. */
  one<T>(members: readonly T[]): Interchangeable<T> {
    return { index: this.#count++, members }
  }

  by<T>(items: readonly T[], effectOf: (item: T) => string): Interchangeable<T>[] {
    return [...Map.groupBy(items, effectOf).values()].map((members) => this.one(members))
  }
}

const HASH_RANGE = 2 ** 52

/** An immutable count of the used members of each group. */
export class Spent {
  static readonly NONE = new Spent([], 0, 0)

  readonly #counts: readonly number[]
  readonly size: number
  /** A sum of 52-bit weights, so equal counts have equal hashes in whatever order they came about. */
  readonly hash: number

  private constructor(counts: readonly number[], size: number, hash: number) {
    this.#counts = counts
    this.size = size
    this.hash = hash
  }

  countOf({ index }: Interchangeable<unknown>): number {
    return this.#counts[index] ?? 0
  }

  /** Returns the group's next unused member, if it was invoked before the position `now`. */
  nextOf<T extends { readonly begin: number }>(group: Interchangeable<T>, now: number): T | undefined {
    const next = group.members[this.countOf(group)]
    return next !== undefined && next.begin < now ? next : undefined
  }

  with(group: Interchangeable<unknown>): Spent {
    const counts = [...this.#counts]
    while (counts.length <= group.index) counts.push(0)
    counts[group.index] = this.countOf(group) + 1
    return new Spent(counts, this.size + 1, (this.hash + weightOf(group.index)) % HASH_RANGE)
  }
}

function weightOf(index: number): number {
  const half = (seed: number): number => mixHash(seed, index) & (2 ** 26 - 1)
  return half(1) * 2 ** 26 + half(2)
}
