/** The interfaces between the components of a Dynamo node. node.ts builds the components and gives each the same `NodeContext`. */

import type { EndpointId, Message, Stream } from '../../../protocol/machine.ts'
import type { LeaveProgress } from '../../../protocol/mode.ts'
import type { Random } from '../../../protocol/random.ts'
import type { ZoneDistances } from '../../shared/zone-distances.ts'
import type { MerkleTree } from '../anti-entropy/merkle-tree.ts'
import type { DynamoBug } from '../bugs.ts'
import type { PartitionedRing } from '../ring/ring-builder.ts'
import type { RingChange } from '../ring/ring-types.ts'
import type { DynamoOptions } from '../settings.ts'
import type { KeyCopy, ValueVersion, Versioning } from '../versions/version-types.ts'
import type { MerkleDescent } from './merkle-descent.ts'
import type { RecentQuorums } from './recent-quorums.ts'

/** A message without its envelope. It is untrusted: each field is validated where it is read. */
export type MessageBody = Message & Readonly<Record<string, unknown>>

/**
 * Replies to a request, at most once. If `after` is given, the reply waits until the disk `stream` (default: the log) is synced to that
 * position.
 */
export type Respond = (body: MessageBody, after?: number | null, stream?: Stream) => void

export interface NodeContext {
  readonly id: EndpointId
  /** The node's current settings. Do not cache them, because the `set` command replaces the whole object. */
  readonly options: DynamoOptions
  readonly versioning: Versioning
  readonly distances: ZoneDistances
  readonly bug: DynamoBug
  readonly random: Random
  readonly incarnation: number
  readonly nowUs: number
  readonly wallMs: number
  readonly membership: RingMembership
  readonly copies: ReplicaStore
  readonly hints: HintStorage
  readonly detector: PeerFailureDetector
  readonly transfers: TransferState
  readonly admission: AdmissionControl
  readonly recentQuorums: RecentQuorums
  lastDescent?: MerkleDescent | undefined

  /**
   * Sends a request, and calls `done` once with the reply or with null on timeout. The failure detector is told of the request and its
   * reply.
   */
  call(to: EndpointId, body: MessageBody, timeoutUs: number, done: (reply: MessageBody | null) => void): void
  /** Whether the request that is being handled must be refused, because it would wait too long in the node's queue. */
  readonly isRefusing: boolean
  /** Registers the single handler for requests of this type. */
  serve(type: string, serve: (from: EndpointId, body: MessageBody, reply: Respond) => void): void
  send(to: EndpointId, body: MessageBody): void
  /** Schedules `run` after at least `delayUs`, and returns a function that cancels it. */
  after(name: string, delayUs: number, run: () => void): () => void
  /** Appends a record to the disk and returns its position. Hints go to a separate stream (`bulk`), all other records to the log. */
  store(record: DynamoRecord): number
  /** Calls `run` when this position of `stream` (default: the log) is durable, synchronously if it already is. */
  whenDurable(position: number, run: () => void, stream?: Stream): void
  emit(type: string, fields?: Readonly<Record<string, unknown>>): void
  /** Increments a named counter, which users can read with an expression such as `metric(read-repairs)`. */
  count(name: string, by?: number): void
  drop(reason: string): void
}

/** A record on a node's disk. Recovery replays the log first, then the hints. */
export type DynamoRecord =
  | { readonly kind: 'copy'; readonly key: string; readonly copy: KeyCopy }
  /** Records the removal of a key. If a deleted key was garbage-collected, `reaped` is its tombstone, otherwise null. */
  | { readonly kind: 'drop'; readonly key: string; readonly reaped: KeyCopy | null }
  /**
   * A purged tombstone, written by log compaction so that the node still remembers it. Unlike `drop`, it does not remove a newer copy of
   * the key.
   */
  | { readonly kind: 'reaped'; readonly key: string; readonly copy: KeyCopy }
  /** A snapshot of the `RecentWrites` table, saved before compaction drops the records from which the table is rebuilt. */
  | { readonly kind: 'made'; readonly writes: unknown }
  /** The full membership history; the newest such record wins. `arriving` encodes the partitions not yet fully received. */
  | { readonly kind: 'map'; readonly history: unknown; readonly arriving: unknown }
  | { readonly kind: 'hint'; readonly home: EndpointId; readonly key: string; readonly copy: KeyCopy; readonly sinceMs: number }
  | { readonly kind: 'hint-gone'; readonly home: EndpointId; readonly key: string }

/** This node's view of the ring membership. Other nodes' views may differ until gossip converges. */
export interface RingMembership {
  readonly ring: PartitionedRing
  readonly peers: readonly EndpointId[]
  /** Whether this node's join has been acknowledged and it has not left since. */
  readonly isMember: boolean
  /** Whether the node was removed by force and has not rejoined. Data from such a node must be rejected. */
  isRemoved(node: EndpointId): boolean
  /** Whether, at some time since this node started, another node had the same membership map as this node. */
  readonly isShared: boolean
  /** The progress of this node's leave, or null if it is a member or never was one. */
  readonly departure: LeaveProgress | null
  readonly history: readonly RingChange[]
  /** The peer whose gossip brought the latest change, or null if the node learnt of it in another way. It is kept for the picture. */
  readonly toldBy: EndpointId | null
  /** Registers a listener that runs after each membership change, before the change is persisted. */
  onChange(run: RingChangeListener): void
  /** Whether this node replicated the key under one of the recent rings that it remembers. */
  wasReplicaOf(key: string): boolean
  /** Returns the ring as it was before each of the last few membership changes, including rings that this node never used. */
  previousRings(): readonly PartitionedRing[]
  /** Starts a gossip exchange with a peer that appears to have a different membership map. */
  reconcileWith(peer: EndpointId): void
  /** Writes the membership history and the partitions not yet fully received as one log record, and returns its position. */
  persist(): number
  /** The log position of the newest membership record. Peers must not rely on the map until that position is durable. */
  readonly position: number
}

/** The mechanism that delivered a copy to this node, for the repair statistics. */
export type UpdateCause = 'write' | 'replicate' | 'hint' | 'read-repair' | 'merkle' | 'transfer'

/** The node's own copies: the keys that it replicates, and those that it still has to hand off. */
export interface ReplicaStore {
  get(key: string): KeyCopy | null
  /**
   * Merges a copy into the stored one. Returns the log position to sync before acknowledging, which may be durable already. Returns null
   * if there is nothing to wait for: the result was recovered from disk, or is only buffered.
   */
  merge(key: string, copy: KeyCopy, cause: UpdateCause, bypassBuffer?: boolean): number | null
  /**
   * Returns the actor id (vector clock entry) for the key's next version. It never returns an id whose counter this node may have
   * forgotten.
   */
  actorFor(key: string, base: KeyCopy): string
  recordVersion(key: string, version: ValueVersion): void
  /** Returns the version that a recent write created, without its value, even if it has been superseded. */
  findRecentWrite(key: string, op: string): ValueVersion | null
  /**
   * Returns the copy without superseded duplicates. A retried write can create two versions; once one is superseded, the other must be
   * dropped too.
   */
  withoutSupersededDuplicates(key: string, copy: KeyCopy): KeyCopy
  /** Flushes the write buffer, and returns the position of the newest record. */
  flush(): number
  /** Removes a key after all its replicas have confirmed the handoff. */
  drop(key: string): void
  /** Removes a deleted key, but remembers its tombstone for a while to reject delayed old values. */
  purge(key: string): void
  purgedTombstoneOf(key: string): KeyCopy | null
  /** Keys whose expired tombstone this node has and another replica lacks. Repair adds them, and the tombstone collector takes them. */
  readonly unsharedTombstones: Set<string>
  /** Removes all copies, as after a disk loss. */
  clear(): void
  keysIn(partition: number): readonly string[]
  /** Returns the keys whose copy has only tombstones. */
  deletedKeys(): string[]
  partitions(): readonly number[]
  tree(partition: number): MerkleTree
  readonly size: number
}

export interface HintedKey {
  readonly key: string
  readonly replica: EndpointId
}

/** Stores hints: the copies that this node holds for unavailable replicas, separately from the node's own copies. */
export interface HintStorage {
  /** Whether a new hint for this replica would be stored. A coordinator must check this before it creates a version. */
  accepts(replica: EndpointId): boolean
  /**
   * Stores a hint and returns its disk position. `kept` is false if hinted handoff is off, or the replica's oldest hint is older than
   * `hint-window`.
   */
  add(replica: EndpointId, key: string, copy: KeyCopy): { readonly kept: boolean; readonly position: number }
  /** Returns the merge of all hints for the key, so that reads can see them. */
  mergedCopyOf(key: string): KeyCopy | null
  /** The copies that are held for this replica, by key. */
  copiesFor(replica: EndpointId): readonly (readonly [key: string, copy: KeyCopy])[]
  /** Returns at most `max` hints, each as its key and the replica that it names. */
  list(max: number): readonly HintedKey[]
  count(replica?: EndpointId): number
  readonly replicas: readonly EndpointId[]
  /** Deletes all hints, and returns the position in the hints' disk stream (`bulk`) at which the last deletion is recorded. */
  clear(): number
}

/** The node's local view of which peers are reachable. It is not shared with other nodes. */
export interface PeerFailureDetector {
  isUp(peer: EndpointId): boolean
  recordRequest(peer: EndpointId): void
  /** Marks the peer as alive. Only replies count: a request from a peer does not prove that the peer can hear this node. */
  recordReply(peer: EndpointId): void
  readonly down: readonly EndpointId[]
  /** The peers that do not answer this node, but count as up because other nodes hear them. */
  readonly indirect: readonly EndpointId[]
  readonly allUp: boolean
}

/** The state of partition transfers: partitions not yet fully received, and partitions to hand off. */
export interface TransferState {
  /** Returns the nodes that may answer a read of the partition instead of this one, or null if the partition is complete here. */
  substitutesFor(partition: number): readonly EndpointId[] | null
  /** Returns the nodes from which this node has yet to fetch an incomplete partition. */
  unmergedSources(partition: number): readonly EndpointId[]
  /**
   * Returns the largest read quorum size (R) for which this node's reply counts: N if it has the whole partition, 0 if it does not count at
   * all.
   */
  maxReadQuorum(partition: number): number
  /**
   * Returns the largest W for which this node's acknowledgement counts in a strict quorum. That is N if it has the whole partition, or if
   * all nodes that it fetches from share its ring.
   */
  maxWriteQuorum(partition: number): number
  /** Whether a sloppy-quorum read of the partition may count this node's reply if too few other nodes reply. */
  countsInSloppyRead(partition: number): boolean
  /** Whether this node dropped the partition under the current ring, after all replicas confirmed that they have its data. */
  hasHandedOff(partition: number): boolean
  /** Whether the membership map can be trusted. After a disk loss it is false until a peer with an intact disk confirms the map. */
  readonly isMapConfirmed: boolean
  /** Number of partitions for which this node does not yet count towards a quorum, under the current settings. */
  readonly uncounted: number
  /** Number of partitions still to be received (`incoming`), and of copies that their new replicas have not confirmed (`outgoing`). */
  readonly incoming: number
  readonly outgoing: number
  /** The replicas that have yet to confirm the copies that this node is handing off to them. */
  readonly waitsFor: readonly EndpointId[]
  /** The transfer state as plain data, persisted in the membership record. */
  readonly record: unknown
}

/** Throttles background work according to the latency of client requests in the last minute. */
export interface AdmissionControl {
  recordLatency(us: number): void
  /** Returns how many of the `requested` units of background work may run now. With 0, the caller retries later. */
  admit(requested: number): number
}

/** Called on a ring change. `skipped` is true if this node may have been a replica in an intermediate ring that it never saw. */
export type RingChangeListener = (before: PartitionedRing, now: PartitionedRing, skipped: boolean) => void
