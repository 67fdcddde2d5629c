/**
 * Checks that a simulated cluster has converged: all nodes agree on membership, no work is pending, and each key has equal copies on its
 * replicas and nowhere else.
 */
import type { SimNodeView } from '../../../sim/invariants/invariant-checker.ts'
import { parseMembershipHistory } from '../ring/membership-history.ts'
import { buildRing, type RingOptions } from '../ring/ring-builder.ts'
import {
  describePendingWork,
  describeUnequalCopies,
  findMisplacedCopies,
  findUnequalCopies,
  findUnequalTrees,
} from '../view/convergence-criteria.ts'
import type { DynamoStatus, KeyPeekSummary, MerkleRootsPage } from '../view/inspect-reply-types.ts'
import { requireDynamoStatus } from './status-line.ts'

interface NodeSnapshot {
  readonly truth: SimNodeView
  readonly status: DynamoStatus
}

export function whyNotConverged(truths: readonly SimNodeView[], keys: readonly string[], options: RingOptions): string | null {
  const down = truths.find(({ state }) => state !== 'up')
  if (down !== undefined) return `${down.id} is ${down.state}`
  const nodes = truths.map((truth) => ({ truth, status: requireDynamoStatus(truth.status) }))
  return (
    labelled('maps', checkSameMap(nodes)) ??
    labelled('rest', checkNoPendingWork(nodes)) ??
    labelled('placement', checkPlacement(nodes, keys, options))
  )
}

function labelled(what: string, why: string | null): string | null {
  return why === null ? null : `${what}: ${why}`
}

function checkSameMap(nodes: readonly NodeSnapshot[]): string | null {
  const members = nodes.filter(({ status }) => status.isMember)
  const [first, ...others] = members
  if (first === undefined) return 'no node is a member of the ring'
  const other = others.find(({ status }) => status.mapDigest !== first.status.mapDigest)
  if (other !== undefined) return `the membership maps of ${first.truth.id} and ${other.truth.id} differ`
  const inMap = first.status.members.join(' ')
  const actual = members.map(({ truth }) => truth.id).join(' ')
  return inMap === actual ? null : `the membership map lists ${inMap}, but the actual members are ${actual}`
}

function checkNoPendingWork(nodes: readonly NodeSnapshot[]): string | null {
  for (const { truth, status } of nodes) {
    const work = describePendingWork(truth.id, status)
    if (work !== null) return work
    if (!status.isMember && status.keys > 0) return `${truth.id} is not a member, but still stores ${status.keys} keys`
    if (status.unsynced > 0) return `${truth.id} has ${status.unsynced} writes that are not on its disk`
    if (status.down.length > 0) return `${truth.id} considers ${status.down.join(' ')} down`
  }
  return null
}

/** Checks that each key has equal copies on exactly its replicas, and that their Merkle trees are equal too. */
function checkPlacement(nodes: readonly NodeSnapshot[], keys: readonly string[], options: RingOptions): string | null {
  const ring = buildRing(parseMembershipHistory(nodes[0]?.status.history ?? ''), options, { distinct: true })
  const copies = new Map(nodes.map(({ truth }) => [truth.id, copiesOf(truth, keys)]))
  const unequal = findUnequalCopies(ring, copies)
  const misplaced = findMisplacedCopies(ring, copies, String) ?? (unequal === null ? null : describeUnequalCopies(unequal))
  if (misplaced !== null) return misplaced
  const roots = new Map(nodes.map(({ truth }) => [truth.id, rootsOf(truth)]))
  for (const [id, found] of roots) {
    const incomplete = found.find(({ arriving }) => arriving)
    if (incomplete !== undefined) return `${id} has not finished receiving partition ${incomplete.partition}`
  }
  return findUnequalTrees(ring, roots)
}

function copiesOf(truth: SimNodeView, keys: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    keys.flatMap((key): [string, string][] => {
      const { digest } = truth.peek(key) as KeyPeekSummary
      return digest === null ? [] : [[key, digest]]
    }),
  )
}

function rootsOf(truth: SimNodeView): MerkleRootsPage['roots'] {
  const roots: MerkleRootsPage['roots'][number][] = []
  for (let from: number | null = 0; from !== null;) {
    const reply = truth.inspect({ what: 'mode', about: 'roots', args: { partition: String(from) } }) as MerkleRootsPage
    roots.push(...reply.roots)
    from = reply.next
  }
  return roots
}
