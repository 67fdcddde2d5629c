/** The replica's side of reads and writes: storing a copy for a coordinator, and returning the local one. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { readNullable } from '../../../util/schema.ts'
import { readEndpoint, readKey } from '../../shared/message-field-schemas.ts'
import type { MessageBody, NodeContext, Respond, UpdateCause } from '../core/node-context.ts'
import { servePeers, servePeerWrites } from '../rpc/peer-handler-registration.ts'
import { parseCopy } from '../versions/version-parsers.ts'
import type { KeyCopy } from '../versions/version-types.ts'
import { type MapMismatch, mapMismatchOf } from './former-replica-detection.ts'

export interface ReplicateRequest {
  readonly type: 'replicate'
  readonly key: string
  readonly copy: KeyCopy
  /** The unavailable replica for which the receiver stores a hint, or null if the receiver is itself a replica. */
  readonly home: EndpointId | null
  /** With `durability=one`, whether this receiver must fsync before it acknowledges. */
  readonly durable: boolean
  readonly cause: 'replicate' | 'read-repair'
  /** Digest of the coordinator's membership map, or null if no peer has confirmed that map since a disk loss. */
  readonly map: string | null
}

/** A replica's reply to a write. In a strict quorum, this acknowledgement counts only if W is at most `counts`. */
export type ReplicateReply =
  { readonly type: 'replicated'; readonly other: MapMismatch | null; readonly counts: number } | { readonly type: 'declined' }

/** A coordinator's read request. `asHome` is true if the coordinator's ring lists the receiver as a replica of the key. */
export interface ReplicaReadRequest {
  readonly type: 'read'
  readonly key: string
  readonly asHome: boolean
  /** Digest of the coordinator's membership map, or null if no peer has confirmed that map since a disk loss. */
  readonly map: string | null
}

export interface ReplicaReadResult {
  readonly copy: KeyCopy | null
  /** If this replica is still receiving the partition, the nodes that may have the missing data. Null if it has the whole partition. */
  readonly arriving: readonly EndpointId[] | null
  /**
   * This reply counts towards a read quorum only if R is at most this number. It is below N while the replica is still receiving the
   * partition.
   */
  readonly counts: number
  /** Whether a sloppy-quorum read may count this reply, despite possibly incomplete data, if too few other nodes reply. */
  readonly countsIfSloppy: boolean
}

export type ReplicaReadReply = ReplicaReadResult & { readonly type: 'copy'; readonly other: MapMismatch | null }

/** Maximum number of nodes that a read reply names for the coordinator to ask instead. A coordinator never queries that many. */
export const MAX_SUBSTITUTES = 16

/** Where on disk a copy was stored: the position that must be synced before the acknowledgement, or null if no wait is needed. */
export interface StoredAt {
  readonly stream: 'log' | 'bulk'
  readonly position: number | null
}

export function serveReplica(ctx: NodeContext): void {
  servePeerWrites(ctx, 'replicate', (body, reply) => replicate(ctx, body, reply))
  servePeers(ctx, 'read', (_from, body, reply) => {
    const key = readKey(body.key)
    if (key === undefined) {
      ctx.drop('malformed')
      return
    }
    if (ctx.isRefusing) {
      reply({ type: 'declined' })
      return
    }
    const reading = body.asHome === true && !isReplica(ctx, key) ? readAsNonReplica(ctx, key) : readLocally(ctx, key)
    reply({ type: 'copy', ...reading, other: mapMismatchOf(ctx, key, body.map) } satisfies ReplicaReadReply)
  })
}

function replicate(ctx: NodeContext, body: MessageBody, reply: Respond): void {
  const key = readKey(body.key)
  const copy = parseCopy(body.copy)
  const hintFor = readNullable(body.home, readEndpoint)
  if (key === undefined || copy === undefined || copy.versions.length === 0 || hintFor === undefined) {
    ctx.drop('malformed')
    return
  }
  const cause = body.cause === 'read-repair' ? 'read-repair' : 'replicate'
  const stored = ctx.isRefusing ? null : storeCopyOrHint(ctx, key, copy, hintFor, cause, body.durable === true)
  if (stored === null) reply({ type: 'declined' } satisfies ReplicateReply)
  else {
    const other = mapMismatchOf(ctx, key, body.map)
    const counts = maxWriteQuorumFor(ctx, key)
    reply({ type: 'replicated', other, counts } satisfies ReplicateReply, stored.position, stored.stream)
  }
}

export function maxWriteQuorumFor({ membership, transfers }: NodeContext, key: string): number {
  return transfers.maxWriteQuorum(membership.ring.partitionOf(key))
}

function isReplica({ membership, id }: NodeContext, key: string): boolean {
  return membership.ring.replicasOf(membership.ring.partitionOf(key)).includes(id)
}

/** Stores the copy as this node's own, or as a hint for the replica `hintFor`. Returns its disk position, or null if refused. */
export function storeCopyOrHint(
  ctx: NodeContext,
  key: string,
  copy: KeyCopy,
  hintFor: EndpointId | null,
  cause: UpdateCause,
  durable: boolean,
): StoredAt | null {
  const { ring } = ctx.membership
  // Refuse the copy if this node has no ring (it left, then lost its disk) or was removed by force, since it could never hand the copy
  // off. Peers with a stale map may still send it copies, and a read that it began as a member may still repair it.
  if (ring.members.length === 0 || ctx.membership.isRemoved(ctx.id)) return null
  // Membership maps can differ: if this node knows that it is a replica, it stores the copy as its own even if sent as a hint.
  if (hintFor === null || hintFor === ctx.id || isReplica(ctx, key)) {
    return { stream: 'log', position: ctx.copies.merge(key, copy, cause, durable) }
  }
  const { kept, position } = ctx.hints.add(hintFor, key, copy)
  if (!kept) return null
  return { stream: 'bulk', position: ctx.options.durability === 'all' || durable ? position : null }
}

/** Returns this node's reply to a read: its own copy merged with its hints. */
export function readLocally(ctx: NodeContext, key: string): ReplicaReadResult {
  const { membership, transfers } = ctx
  const partition = membership.ring.partitionOf(key)
  // The coordinator's ring may differ from ours. If this node does not hold the partition, it must not report the key as absent.
  const holdsPartition = isReplica(ctx, key) || (membership.wasReplicaOf(key) && !transfers.hasHandedOff(partition))
  if (!holdsPartition) return readAsNonReplica(ctx, key)
  const arriving = transfers.substitutesFor(partition)?.slice(0, MAX_SUBSTITUTES) ?? null
  const counts = transfers.maxReadQuorum(partition)
  const countsIfSloppy = transfers.countsInSloppyRead(partition)
  return { copy: localCopyOf(ctx, key), arriving, counts, countsIfSloppy }
}

/** Replies for a key that this node does not replicate. The reply does not count towards R, and refers the coordinator to the replicas. */
function readAsNonReplica(ctx: NodeContext, key: string): ReplicaReadResult {
  const { ring } = ctx.membership
  const replicas = ring.replicasOf(ring.partitionOf(key)).slice(0, MAX_SUBSTITUTES)
  return { copy: localCopyOf(ctx, key), arriving: replicas, counts: 0, countsIfSloppy: true }
}

export function localCopyOf(ctx: NodeContext, key: string): KeyCopy | null {
  const own = ctx.copies.get(key)
  const hinted = ctx.hints.mergedCopyOf(key)
  if (hinted === null) return own
  return ctx.copies.withoutSupersededDuplicates(key, own === null ? hinted : ctx.versioning.merge(own, hinted))
}
