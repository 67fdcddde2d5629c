/**
 * Defines convergence for the lab and the simulator: within a time bound, keys must be on the right nodes, with equal copies and Merkle
 * trees.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { PartitionedRing } from '../ring/ring-builder.ts'
import type { DynamoOptions } from '../settings.ts'
import type { DynamoStatus, MerkleRootsPage } from './inspect-reply-types.ts'
import { plural } from './text-format.ts'

const MARGIN = 3
/**
 * A convergence check waits for repair rounds of up to this length. For a longer round it uses `SHORT_ROUND_US` instead, so that it ends
 * sooner.
 */
const MAX_ROUND_US = 5_000_000
const SHORT_ROUND_US = 2_000_000

export type DigestsByNode = ReadonlyMap<EndpointId, ReadonlyMap<string, string>>
export type RootsByNode = ReadonlyMap<EndpointId, MerkleRootsPage['roots']>

type RepairIntervals = Pick<DynamoOptions, 'gossipUs' | 'hintScanUs' | 'antiEntropy' | 'antiEntropyUs'>

/** Time allowed for convergence: three gossip rounds, one hint scan and two anti-entropy rounds, times a safety factor. */
export function convergenceBoundUs({ gossipUs, hintScanUs, antiEntropy, antiEntropyUs }: RepairIntervals, nodes: number): number {
  // Allow more time above five nodes: each round picks one random peer, so any given pair of nodes meets less often.
  const sizeFactor = Math.max(1, nodes / 5)
  return MARGIN * sizeFactor * (3 * gossipUs + hintScanUs + (antiEntropy ? 2 * antiEntropyUs : 0))
}

/**
 * Returns how long a cluster must go without repairs to count as converged, in µs: two anti-entropy rounds, or two hint scans if
 * anti-entropy is off. A round longer than 5 s is replaced by 2 s, which is still long enough to notice repairs by other mechanisms.
 */
export function quietPeriodUs({ hintScanUs, antiEntropy, antiEntropyUs }: RepairIntervals): number {
  const roundUs = antiEntropy ? antiEntropyUs : hintScanUs
  return 2 * (roundUs <= MAX_ROUND_US ? roundUs : SHORT_ROUND_US)
}

export function describePendingWork(id: EndpointId, { hints, incoming, outgoing }: DynamoStatus): string | null {
  const backlog = Object.entries(hints).find(([, count]) => count > 0)
  if (backlog !== undefined) return `${id} keeps ${plural(backlog[1], 'hint')} for ${backlog[0]}`
  if (incoming > 0) return `${id} waits for ${plural(incoming, 'partition')}`
  if (outgoing > 0) return `${id} keeps ${plural(outgoing, 'copy', 'copies')} that their new replicas have not confirmed`
  return null
}

export interface HeldCopy {
  readonly id: EndpointId
  /** Null if the node has no copy. */
  readonly digest: string | null
}

export interface UnequalCopies {
  readonly key: string
  readonly partitionName: string
  readonly copies: readonly [HeldCopy, HeldCopy]
}

export function findUnequalCopies(ring: PartitionedRing, copies: DigestsByNode): UnequalCopies | null {
  for (const key of allKeysOf(copies)) {
    const partition = ring.partitionOf(key)
    const replicas = ring.replicasOf(partition)
    const holders = [...copies].filter(([id, stored]) => replicas.includes(id) || stored.has(key))
    const digests = holders.map(([id, stored]) => ({ id, digest: stored.get(key) ?? null }))
    const [first] = digests
    const other = digests.find(({ digest }) => digest !== first?.digest)
    if (first === undefined || other === undefined) continue
    return { key, partitionName: ring.nameOf(partition), copies: [first, other] }
  }
  return null
}

/** `held` says what each of the two nodes has. */
export function describeUnequalCopies(
  { key, partitionName, copies: [first, other] }: UnequalCopies,
  held: readonly [string, string] = [describeDigest(first), describeDigest(other)],
): string {
  return `key ${key} differs: ${first.id} has ${held[0]}, ${other.id} has ${held[1]} (${partitionName})`
}

export function describeDigest({ digest }: HeldCopy): string {
  return digest === null ? 'no copy' : digest.slice(0, 4)
}

/** Whether some node stores a key of which it is not a replica. */
export function hasStrayCopies(ring: PartitionedRing, copies: DigestsByNode): boolean {
  return [...copies].some(([id, stored]) => [...stored.keys()].some((key) => !ring.replicasOf(ring.partitionOf(key)).includes(id)))
}

/** Describes a key that is not stored on exactly its replicas, or returns null. A purged key is on no node, and passes. */
export function findMisplacedCopies(ring: PartitionedRing, copies: DigestsByNode, formatKey: (key: string) => string): string | null {
  for (const key of allKeysOf(copies)) {
    const replicas = ring.replicasOf(ring.partitionOf(key))
    const lacking = replicas.filter((replica) => copies.get(replica)?.has(key) !== true)
    if (lacking.length > 0)
      return `key ${formatKey(key)} is not on its ${lacking.length === 1 ? 'replica' : 'replicas'} ${lacking.join(' ')}`
    const nonReplicas = [...copies].flatMap(([id, stored]) => (stored.has(key) && !replicas.includes(id) ? [id] : []))
    if (nonReplicas.length > 0) return `key ${formatKey(key)} is on ${nonReplicas.join(' ')}, but its replicas are ${replicas.join(' ')}`
  }
  return null
}

/**
 * Describes replicas whose Merkle roots differ, or returns null. Call it only once all copies are equal, so that a mismatch can only mean a
 * stale Merkle tree.
 */
export function findUnequalTrees(ring: PartitionedRing, roots: RootsByNode): string | null {
  const first = new Map<number, { readonly id: EndpointId; readonly root: string }>()
  for (const [id, found] of roots) {
    for (const { partition, root } of found.filter(({ partition }) => ring.replicasOf(partition).includes(id))) {
      const reference = first.get(partition)
      if (reference === undefined) first.set(partition, { id, root })
      else if (reference.root !== root)
        return `the Merkle trees of partition ${ring.nameOf(partition)} differ on ${reference.id} and ${id}, although both store the same data`
    }
  }
  return null
}

export function allKeysOf(copies: DigestsByNode): ReadonlySet<string> {
  return new Set([...copies.values()].flatMap((stored) => [...stored.keys()]))
}
