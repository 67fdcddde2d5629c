/** Builds the consistent-hashing ring from a membership history. The function is pure, so equal histories give equal rings. */
import { assert } from '../../../protocol/assert.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { RING_SIZE, ringPositionOf } from '../../shared/ring-hash.ts'
import type { DynamoOptions } from '../settings.ts'
import { historyDigestOf, ringMembersOf } from './membership-history.ts'
import { assignPartitions } from './partition-assignment.ts'
import { preferenceListFrom } from './preference-list.ts'
import type { Ring, RingChange } from './ring-types.ts'

export type RingOptions = Pick<DynamoOptions, 'strategy' | 'partitions' | 'tokens' | 'n' | 'racks' | 'zones'>

export interface RingBuildOptions {
  /** Whether a preference list skips nodes that it already contains. Only the deliberate bug `same-node-replicas` sets this to false. */
  readonly distinct: boolean
}

export interface PartitionedRing extends Ring {
  widthOf(partition: number): number
  /** Returns the partition that contains the given ring position, which is between 0 and RING_SIZE. */
  partitionAt(position: number): number
  /** Returns the last position of the partition, inclusive. */
  endOf(partition: number): number
  ownerOf(partition: number): EndpointId | null
  /** Total number of tokens, as a measure of the membership metadata that each node must hold. */
  readonly tokenCount: number
}

interface Token {
  readonly node: EndpointId
  readonly position: number
  /** The token's name: `n3.7` is the seventh token of n3. */
  readonly name: string
}

const MAX_CACHED_RINGS = 8
/** The most recently built rings. The clients of one thread, and all nodes of a simulated cluster, ask for the same few rings. */
const cachedRings = new Map<string, PartitionedRing>()

export function buildRing(history: readonly RingChange[], options: RingOptions, { distinct }: RingBuildOptions): PartitionedRing {
  const cacheKey = JSON.stringify([history, placementKey(options), distinct])
  const ring = cachedRings.getOrInsertComputed(cacheKey, () => computeRing(history, options, distinct))
  if (cachedRings.size > MAX_CACHED_RINGS) cachedRings.delete(cachedRings.keys().next().value ?? '')
  return ring
}

/** Returns a text that is equal for two sets of options only if they place every key alike. */
export function placementKey({ strategy, partitions, tokens, n, racks, zones }: RingOptions): string {
  return JSON.stringify([strategy, partitions, tokens, n, [...racks], zones && [zones.names, [...zones.listed]]])
}

function computeRing(history: readonly RingChange[], options: RingOptions, distinct: boolean): PartitionedRing {
  const members = ringMembersOf(history)
  const partitioning = partitioningOf(history, members, options)
  const { n, racks, zones } = options
  const walk = { slots: partitioning.slots, members, n, racks, zones, distinct }
  // Returns a cached lookup of a partition's first `max` nodes. Replica lists and full preference lists have separate caches, as the full
  // lists are rarely needed.
  const cachedLists = (max: number) => {
    const lists = new Map<number, readonly EndpointId[]>()
    return (partition: number): readonly EndpointId[] => {
      const cached = lists.get(partition)
      if (cached !== undefined) return cached
      assert(Number.isInteger(partition) && partition >= 0 && partition < partitioning.partitions, 'a partition is one of the ring')
      const list = members.length === 0 ? [] : preferenceListFrom(walk, partitioning.firstSlot(partition), max).slice(0, max)
      lists.set(partition, list)
      return list
    }
  }
  const [replicas, preference] = [cachedLists(Math.min(n, members.length)), cachedLists(members.length)]
  // Names are cached because they are used as map keys, and a newly built string has to be hashed again.
  const names = new Array<string | undefined>(partitioning.partitions)
  return {
    members,
    partitions: partitioning.partitions,
    tokenCount: partitioning.slots.length,
    digest: historyDigestOf(history),
    partitionOf: rememberLast((key) => partitioning.partitionAt(ringPositionOf(key))),
    preferenceListOf: preference,
    replicasOf: replicas,
    ownerOf: (partition) => replicas(partition)[0] ?? null,
    nameOf: (partition) => {
      const name = names[partition] ?? partitioning.nameOf(partition)
      names[partition] = name
      return name
    },
    partitionAt: partitioning.partitionAt,
    endOf: partitioning.endOf,
    widthOf: partitioning.widthOf,
  }
}

/** A strategy's partition boundaries, and the token at which each partition's preference list starts. */
interface Partitioning {
  readonly partitions: number
  readonly slots: readonly EndpointId[]
  firstSlot(partition: number): number
  partitionAt(position: number): number
  nameOf(partition: number): string
  endOf(partition: number): number
  widthOf(partition: number): number
}

function partitioningOf(
  history: readonly RingChange[],
  members: readonly EndpointId[],
  { strategy, partitions, tokens }: RingOptions,
): Partitioning {
  switch (strategy) {
    case 1:
      return partitionAtTokens(tokensOf(members, tokens))
    case 2: {
      const placed = tokensOf(members, tokens)
      const positions = placed.map(({ position }) => position)
      const even = partitionEvenly(partitions)
      return { ...even, slots: placed.map(({ node }) => node), firstSlot: (partition) => successorIndex(positions, even.endOf(partition)) }
    }
    case 3:
      return { ...partitionEvenly(partitions), slots: assignPartitions(history, partitions), firstSlot: (partition) => partition }
  }
}

/** Strategy 1: T random tokens per node. A partition is the range (A, B] between two tokens, and B's node is its first replica. */
function partitionAtTokens(placed: readonly Token[]): Partitioning {
  const positions = placed.map(({ position }) => position)
  const before = (partition: number): number => (partition + placed.length - 1) % placed.length
  const endOf = (partition: number): number => positions[partition] ?? RING_SIZE - 1
  return {
    // A ring without tokens has one partition with no replicas.
    partitions: Math.max(1, placed.length),
    slots: placed.map(({ node }) => node),
    firstSlot: (partition) => partition,
    partitionAt: (position) => successorIndex(positions, position),
    nameOf: (partition) => `${placed[before(partition)]?.name ?? '0'}-${placed[partition]?.name ?? '0'}`,
    endOf,
    widthOf: (partition) => (placed.length < 2 ? 1 : ((endOf(partition) - endOf(before(partition)) + RING_SIZE) % RING_SIZE) / RING_SIZE),
  }
}

/** Strategies 2 and 3: Q partitions of equal size, independent of the members. */
function partitionEvenly(partitions: number): Omit<Partitioning, 'slots' | 'firstSlot'> {
  return {
    partitions,
    partitionAt: (position) => (position === 0 ? partitions : Math.ceil((position / RING_SIZE) * partitions)) - 1,
    nameOf: (partition) => `p${partition}`,
    endOf: (partition) => Math.floor(((partition + 1) / partitions) * RING_SIZE) % RING_SIZE,
    widthOf: () => 1 / partitions,
  }
}

/** Returns all tokens in ring order. Their positions are hashes of the node's name, so they need not be gossiped. */
function tokensOf(members: readonly EndpointId[], tokens: number): readonly Token[] {
  const placed = members.flatMap((node) =>
    Array.from({ length: tokens }, (_, i): Token => ({ node, position: ringPositionOf(`${node}/${i + 1}`), name: `${node}.${i + 1}` })),
  )
  return placed.sort((a, b) => a.position - b.position || (a.name < b.name ? -1 : 1))
}

/** Binary search for the first of the sorted positions at or after `position`, wrapping around to 0. */
function successorIndex(positions: readonly number[], position: number): number {
  let [low, high] = [0, positions.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((positions[middle] ?? 0) < position) low = middle + 1
    else high = middle
  }
  return low === positions.length ? 0 : low
}

/** Caches the last lookup, since a step asks for the same key several times. A larger cache would cost more than the hash that it saves. */
function rememberLast(find: (key: string) => number): (key: string) => number {
  let lastKey: string | null = null
  let found = 0
  return (key) => {
    if (key !== lastKey) {
      found = find(key)
      lastKey = key
    }
    return found
  }
}
