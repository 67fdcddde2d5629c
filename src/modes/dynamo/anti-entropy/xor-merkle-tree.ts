/** A partition's Merkle tree (Dynamo §4.7). A leaf is the XOR of its keys' hashes, so updates take constant time and commute. */
import { assert } from '../../../protocol/assert.ts'
import { formatLane } from '../../shared/replication/hash-chain.ts'
import type { MerkleTree } from './merkle-tree.ts'

/** The fan-out per level, for 1,024 leaves. Finding 10 differing keys among 10,000 takes about 200 hashes. */
const FAN_OUT: readonly number[] = [16, 16, 4]
const LEAVES = 1_024
/** The offset of each level in the flat array of tree nodes, from the root to the leaves. */
const LEVEL_START: readonly number[] = [0, 1, 17, 273]
const NODES = 273 + LEAVES
export const TREE_DEPTH = FAN_OUT.length
const DIGITS = '0123456789abcdef'

export const EMPTY_HASH = '0000000000000000'
const NO_CHILDREN: readonly string[] = []

interface Hashes {
  readonly high: Uint32Array
  readonly low: Uint32Array
  /** Flags the inner nodes whose hash must be recomputed. */
  readonly stale: Uint8Array
}

export class XorMerkleTree implements MerkleTree {
  readonly #leaves: (Map<string, string> | undefined)[] = []
  /** Allocated with the first key, because most partitions on a node are empty. */
  #hashes: Hashes | null = null
  #size = 0

  get size(): number {
    return this.#size
  }

  get root(): string {
    return this.#hashAt(0, 0)
  }

  isLeaf(path: string): boolean {
    return isLeafPath(path)
  }

  children(path: string): readonly string[] {
    const index = indexOf(path)
    const level = path.length
    if (index === null || level === TREE_DEPTH) return NO_CHILDREN
    const count = FAN_OUT[level] ?? 0
    return Array.from({ length: count }, (_, i) => this.#hashAt(level + 1, index * count + i))
  }

  keys(path: string): readonly (readonly [key: string, digest: string])[] {
    const index = path.length === TREE_DEPTH ? indexOf(path) : null
    return index === null ? [] : [...(this.#leaves[index] ?? [])].sort(([a], [b]) => (a < b ? -1 : 1))
  }

  set(key: string, digest: string | null): void {
    hashText(key, '')
    const leaf = hashResult.low % LEAVES
    const entries = this.#leaves[leaf]
    const before = entries?.get(key)
    if (before === (digest ?? undefined)) return
    if (before !== undefined) this.#toggle(leaf, key, before)
    if (digest !== null) this.#toggle(leaf, key, digest)
    if (digest === null) entries?.delete(key)
    else if (entries === undefined) this.#leaves[leaf] = new Map([[key, digest]])
    else entries.set(key, digest)
    this.#size += (digest === null ? 0 : 1) - (before === undefined ? 0 : 1)
  }

  #toggle(leaf: number, key: string, digest: string): void {
    this.#hashes ??= { high: new Uint32Array(NODES), low: new Uint32Array(NODES), stale: new Uint8Array(NODES - LEAVES) }
    const { high, low, stale } = this.#hashes
    hashText(key, digest)
    const at = (LEVEL_START[TREE_DEPTH] ?? 0) + leaf
    high[at] = (high[at] ?? 0) ^ hashResult.high
    low[at] = (low[at] ?? 0) ^ hashResult.low
    let index = leaf
    for (let level = TREE_DEPTH - 1; level >= 0; level--) {
      index = Math.floor(index / (FAN_OUT[level] ?? 1))
      stale[(LEVEL_START[level] ?? 0) + index] = 1
    }
  }

  #hashAt(level: number, index: number): string {
    if (this.#hashes === null) return EMPTY_HASH
    this.#refresh(this.#hashes, level, index)
    const at = (LEVEL_START[level] ?? 0) + index
    return formatLane(this.#hashes.high[at] ?? 0) + formatLane(this.#hashes.low[at] ?? 0)
  }

  #refresh(hashes: Hashes, level: number, index: number): void {
    const at = (LEVEL_START[level] ?? 0) + index
    if (level === TREE_DEPTH || hashes.stale[at] !== 1) return
    const count = FAN_OUT[level] ?? 0
    const first = (LEVEL_START[level + 1] ?? 0) + index * count
    let high = 0
    let low = 0
    for (let i = 0; i < count; i++) {
      this.#refresh(hashes, level + 1, index * count + i)
      const childHigh = hashes.high[first + i] ?? 0
      const childLow = hashes.low[first + i] ?? 0
      // Skip empty children, so that an emptied tree has the same hash as a new one.
      if (childHigh === 0 && childLow === 0) continue
      mixPair(childHigh, childLow, i)
      high ^= hashResult.high
      low ^= hashResult.low
    }
    hashes.high[at] = high
    hashes.low[at] = low
    hashes.stale[at] = 0
  }
}

function indexOf(path: string): number | null {
  if (path.length > TREE_DEPTH) return null
  let index = 0
  for (let level = 0; level < path.length; level++) {
    const child = DIGITS.indexOf(path.charAt(level))
    const count = FAN_OUT[level] ?? 0
    if (child < 0 || child >= count) return null
    index = index * count + child
  }
  return index
}

export function isLeafPath(path: string): boolean {
  return path.length === TREE_DEPTH && indexOf(path) !== null
}

export function childPath(path: string, i: number): string {
  assert(i < DIGITS.length, 'a node of the tree has at most 16 children')
  return path + DIGITS.charAt(i)
}

/** Holds the 64-bit result of the last `hashText` or `mixPair` call. One object is reused, to avoid an allocation per hash. */
const hashResult = { high: 0, low: 0 }

function hashText(key: string, digest: string): void {
  let high = 0x2f6e2b1
  let low = 0x6a09e667 ^ key.length
  for (let i = 0; i < key.length; i++) {
    const char = key.charCodeAt(i)
    high = Math.imul(high ^ char, 0x85ebca6b)
    low = Math.imul(low ^ char, 0xc2b2ae35)
    high ^= high >>> 15
    low ^= low >>> 13
  }
  for (let i = 0; i < digest.length; i++) {
    const char = digest.charCodeAt(i) + 0x10000
    high = Math.imul(high ^ char, 0x85ebca6b)
    low = Math.imul(low ^ char, 0xc2b2ae35)
    high ^= high >>> 15
    low ^= low >>> 13
  }
  mixPair(high, low, 0)
}

/** Mixes a 64-bit value with a child index, so that every input bit affects every output bit. */
function mixPair(a: number, b: number, childIndex: number): void {
  let high = a ^ Math.imul(childIndex + 1, 0x9e3779b1)
  let low = b ^ Math.imul(childIndex + 1, 0x85ebca77)
  for (let round = 0; round < 2; round++) {
    high = Math.imul(high ^ (high >>> 16) ^ low, 0x7feb352d)
    low = Math.imul(low ^ (low >>> 15) ^ high, 0x846ca68b)
    high ^= high >>> 15
    low ^= low >>> 16
  }
  hashResult.high = high >>> 0
  hashResult.low = low >>> 0
}
