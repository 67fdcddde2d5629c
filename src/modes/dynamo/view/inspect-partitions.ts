/** Answers `inspect({what: 'mode'})` queries for a node's key digests and Merkle trees, in pages of at most 64 KB. */
import type { NodeContext, ReplicaStore, RingMembership, TransferState } from '../core/node-context.ts'
import type { DigestsPage, MerkleChildrenPage, MerkleRootsPage } from './inspect-reply-types.ts'

/** Size in bytes at which a reply page ends. It leaves room within the 64 KB limit for one more entry with a 256-byte key. */
const MAX_PAGE_BYTES = 48_000

interface InspectedNode extends Pick<NodeContext, 'id' | 'versioning'> {
  readonly membership: Pick<RingMembership, 'ring'>
  readonly copies: Pick<ReplicaStore, 'get' | 'keysIn' | 'partitions' | 'tree'>
  readonly transfers: Pick<TransferState, 'substitutesFor'>
}

export function inspectPartitions(
  ctx: InspectedNode,
  about: string,
  args: Readonly<Record<string, string>>,
): DigestsPage | MerkleRootsPage | MerkleChildrenPage | null {
  const from = Number(args.partition ?? 0)
  if (!Number.isInteger(from) || from < 0) return null
  switch (about) {
    case 'digests':
      return digestsPage(ctx, from, args.after ?? null)
    case 'roots':
      return rootsPage(ctx, from)
    case 'children':
      return from < ctx.membership.ring.partitions ? childrenPage(ctx, from, args.paths ?? '') : null
    default:
      return null
  }
}

function digestsPage({ membership, copies, versioning }: InspectedNode, from: number, after: string | null): DigestsPage {
  const entries: [number, string, string][] = []
  let bytes = 0
  for (const partition of ascending(copies.partitions()).filter((candidate) => candidate >= from)) {
    for (const key of [...copies.keysIn(partition)].sort()) {
      if (partition === from && after !== null && key <= after) continue
      const copy = copies.get(key)
      if (copy === null) continue
      const last = entries.at(-1)
      if (bytes > MAX_PAGE_BYTES && last !== undefined) {
        return { mapDigest: membership.ring.digest, entries, next: { partition: last[0], after: last[1] } }
      }
      const digest = versioning.digest(copy)
      entries.push([partition, key, digest])
      bytes += maxJsonBytes(key) + digest.length + 12
    }
  }
  return { mapDigest: membership.ring.digest, entries, next: null }
}

function maxJsonBytes(text: string): number {
  return 6 * text.length
}

export function rootsPage({ id, membership, copies, transfers }: InspectedNode, from: number): MerkleRootsPage {
  const { ring } = membership
  const stored = new Set(copies.partitions())
  const found: { partition: number; root: string; keys: number; arriving: boolean }[] = []
  for (let partition = from; partition < ring.partitions; partition++) {
    if (!stored.has(partition) && !ring.replicasOf(partition).includes(id)) continue
    if (found.length * 100 > MAX_PAGE_BYTES) return { mapDigest: ring.digest, roots: found, next: partition }
    const tree = copies.tree(partition)
    found.push({ partition, root: tree.root, keys: tree.size, arriving: transfers.substitutesFor(partition) !== null })
  }
  return { mapDigest: ring.digest, roots: found, next: null }
}

/** Returns the children of the Merkle tree nodes at `paths`, in order: for as many as fit into one reply, but at least one. */
function childrenPage({ copies }: InspectedNode, partition: number, paths: string): MerkleChildrenPage {
  const tree = copies.tree(partition)
  const answers: { hashes: readonly string[]; keys: readonly (readonly [string, string])[] }[] = []
  let bytes = 0
  for (const path of paths.split(',')) {
    if (bytes > MAX_PAGE_BYTES / 2) break
    const reply = { hashes: tree.children(path), keys: tree.isLeaf(path) ? tree.keys(path) : [] }
    answers.push(reply)
    bytes += reply.hashes.length * 20 + reply.keys.reduce((sum, [key, digest]) => sum + maxJsonBytes(key) + digest.length + 8, 0)
  }
  return { answers }
}

function ascending(numbers: readonly number[]): readonly number[] {
  return [...numbers].sort((a, b) => a - b)
}
