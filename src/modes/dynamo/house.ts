/**
 * What the parts of a node are to each other. The node (node.ts) builds them all and hands each this house; a part knows the others
 * only by these interfaces.
 */
import type { EndpointId, Message, Stream } from '../../machine/contract.ts'
import type { Random } from '../../machine/random.ts'
import type { Departure } from '../mode.ts'
import type { Bug } from './bugs.ts'
import type { MerkleTree } from './merkle.ts'
import type { WholeRing } from './ring/build.ts'
import type { Change } from './ring/ring.ts'
import type { DynamoOptions } from './settings.ts'
import type { Copy, Version, Versioning } from './versions.ts'

/** What a message says, its envelope aside. Untrusted: every field is checked where it is read (shape.ts). */
export type Body = Message & Readonly<Record<string, unknown>>

/** Answers a request, once. `after`: not before this record of the stream (the log unless said) is durable. */
export type Answer = (body: Body, after?: number | null, stream?: Stream) => void

export interface House {
  readonly id: EndpointId
  /** Changes when a live setting is set: read it when it is needed. */
  readonly options: DynamoOptions
  readonly versioning: Versioning
  readonly bug: Bug
  readonly random: Random
  /** How many lives this node has had, this one included. */
  readonly life: number
  readonly nowUs: number
  readonly wallMs: number
  readonly membership: Membership
  readonly copies: Copies
  readonly hints: Hints
  readonly detector: Detector
  readonly transfers: Transfers
  readonly admission: Admission

  /** Sends a request; `done` hears the answer once, or null when none came in time. The detector hears of both. */
  ask(to: EndpointId, body: Body, patienceUs: number, done: (answer: Body | null) => void): void
  /** Whoever receives a request of this type answers it. One server a type. */
  serve(type: string, serve: (from: EndpointId, body: Body, answer: Answer) => void): void
  /** A message that wants no answer. */
  tell(to: EndpointId, body: Body): void
  /** Runs once, no earlier than then. The function returned calls it off. */
  after(delayUs: number, run: () => void): () => void
  /** Appends a record; its position. `hints` go to the bulk stream, all else to the log. */
  store(record: StoredRecord): number
  /** Runs once this position of the stream (the log unless said) is durable, at once if it is. */
  whenDurable(position: number, run: () => void, stream?: Stream): void
  /** Something a person may want to see. */
  emit(type: string, fields?: Readonly<Record<string, unknown>>): void
  /** Counts what happened, by name: `metric(read-repairs)`. */
  count(name: string, by?: number): void
  /** Bad input from outside: dropped and counted. */
  drop(reason: string): void
}

/** What is on the disk: the log's records in their order, then the hints'. */
export type StoredRecord =
  | { readonly kind: 'copy'; readonly key: string; readonly copy: Copy }
  /** `reaped`: the delete that went, if that was why. */
  | { readonly kind: 'drop'; readonly key: string; readonly reaped: Copy | null }
  /** What `drop` said of a reaped delete, when it is stored again: there may be a newer copy. */
  | { readonly kind: 'reaped'; readonly key: string; readonly copy: Copy }
  /** Which writes there were, as `RecentWrites` writes them: older copies told it, and are gone. */
  | { readonly kind: 'made'; readonly writes: unknown }
  /** The whole history, newest wins. `arriving`: partitions that have not arrived, as `Transfers` writes them. */
  | { readonly kind: 'map'; readonly history: unknown; readonly arriving: unknown }
  | { readonly kind: 'hint'; readonly home: EndpointId; readonly key: string; readonly copy: Copy; readonly sinceMs: number }
  | { readonly kind: 'hint-gone'; readonly home: EndpointId; readonly key: string }

/** This node's view of who belongs to the ring. Another node's may differ for a while. */
export interface Membership {
  readonly ring: WholeRing
  /** Everyone in the ring but this node. */
  readonly peers: readonly EndpointId[]
  /** False before its join was acknowledged, and after its leave. */
  readonly isMember: boolean
  /** Others recorded that it left, and it is not back: what it still keeps must not be taken from it. */
  isRemoved(node: EndpointId): boolean
  /** Another node had the same map at some time of this life. */
  readonly isShared: boolean
  /** It left the ring, and is not back. Null for a member, and for who never was one. */
  readonly departure: Departure | null
  /** All changes that this node knows. */
  readonly history: readonly Change[]
  /** Calls back after every change of the map, before its record is written. */
  onChange(run: MapListener): void
  /** Whether this node remembers that it kept the key by an earlier map. */
  wasHome(key: string): boolean
  /** The maps before the last few changes, whether this node had them or not. Built anew each time. */
  ringsBefore(): readonly WholeRing[]
  /** Compares maps with this node at once: it seems to have another. */
  compare(peer: EndpointId): void
  /** Writes the map and what is arriving as one record; its position in the log. */
  persist(): number
  /** The newest such record's position: nobody may rely on our map before it is durable. */
  readonly position: number
}

/** How a copy came here: it is recorded what healed a key, and when. */
export type Cause = 'write' | 'replicate' | 'hint' | 'read-repair' | 'merkle' | 'transfer'

/** This node's own copies: of keys it is a home of, and of those it still keeps for a home that has not confirmed. */
export interface Copies {
  get(key: string): Copy | null
  /**
   * Merges what came from elsewhere. The position in the log that makes it safe, which is an earlier one when there was nothing new;
   * null when there is nothing to wait for, or it waits in the write buffer. `urgent`: past the buffer.
   */
  take(key: string, copy: Copy, cause: Cause, urgent?: boolean): number | null
  /** Under which name this node mints the next event of the key, on this copy: never one that it may have used and forgotten. */
  actorFor(key: string, base: Copy): string
  /** This node minted the version, whether on a copy of its own or on a hint. */
  minted(key: string, version: Version): void
  /** The version that this write made here, though it was replaced since: of the newest writes only, and without its value. */
  madeBefore(key: string, op: string): Version | null
  /** The copy without second events of writes whose first was replaced, as far as this node remembers. */
  settled(key: string, copy: Copy): Copy
  /** Writes what waits in the buffer. The position of the newest record. */
  flush(): number
  /** Forgets the key: every home has confirmed it. */
  drop(key: string): void
  /** Forgets the key, whose delete nobody needs any more; what that had replaced is still known when it comes late. */
  reap(key: string): void
  /** The delete that was reaped here, of the newest ones. */
  reaped(key: string): Copy | null
  /** Forgets everything, as if the disk were new. */
  clear(): void
  /** Partitions are the current ring's. */
  keysIn(partition: number): readonly string[]
  /** Partitions of which there is at least one key here. */
  partitions(): readonly number[]
  tree(partition: number): MerkleTree
  readonly size: number
}

/** Copies kept for homes that are away, apart from this node's own. */
export interface Hints {
  /** Whether a hint for this home would be kept: who mints an event has to keep it. */
  accepts(home: EndpointId): boolean
  /** False when no new hint may be kept (switched off, window over). `position` is its record's, in the bulk stream. */
  add(home: EndpointId, key: string, copy: Copy): { readonly kept: boolean; readonly position: number }
  /** What is kept of the key, whichever home it is for; served to reads meanwhile. */
  of(key: string): Copy | null
  count(home?: EndpointId): number
  /** Whom hints are kept for. */
  readonly homes: readonly EndpointId[]
  /** Forgets them all; the position in the bulk stream at which that is recorded. */
  clear(): number
}

/** Who answers this node. Local: others may see otherwise, and nobody is told. */
export interface Detector {
  isUp(peer: EndpointId): boolean
  /** A question to it left. */
  asked(peer: EndpointId): void
  /** An answer to a question of ours. That a peer speaks says nothing of whether it hears us. */
  heard(peer: EndpointId): void
  readonly down: readonly EndpointId[]
  /** Nobody is down. */
  readonly allUp: boolean
}

/** Partitions that are not whole here: this node became a home of them and has not received all, or it has handed them over. */
export interface Transfers {
  /** Who may answer a read of the partition in the place of this node; null when it has everything. */
  arriving(partition: number): readonly EndpointId[] | null
  /** Those among them of whom nothing has come yet. */
  missing(partition: number): readonly EndpointId[]
  /** The largest R of a read that this node counts towards: N when it has everything, 0 when it counts towards none. */
  countsUpTo(partition: number): number
  /** The largest W of a strict write that this node counts towards: N when it has everything, or all others have the same map. */
  countsInWritesUpTo(partition: number): number
  /** Whether it counts towards a sloppy read that finds nobody better. */
  countsIfSloppy(partition: number): boolean
  /** Under the map of now its homes have confirmed it, and it was dropped here. */
  hasHandedOver(partition: number): boolean
  /** False after the loss of the disk, until somebody who kept its own confirms the map: the founders' may be long out of date. */
  readonly isMapConfirmed: boolean
  /** In how many partitions it does not count yet, in a read or a strict write as the settings have it. */
  readonly uncounted: number
  /** How many partitions have still to come, those among them, and how many copies here wait to be confirmed by their new homes. */
  readonly incoming: number
  readonly outgoing: number
  /** The homes that have not confirmed those copies. */
  readonly waitsFor: readonly EndpointId[]
  /** What of it must survive a restart, written with the map: plain data. */
  readonly record: unknown
}

/** Background work gives way to foreground latency: a percentile over the last minute decides how much of it runs. */
export interface Admission {
  /** A client's operation took this long. */
  served(us: number): void
  /** How many items of background work may be done now, of those wanted; 0: come back later. */
  admit(wanted: number): number
}

/** `skipped`: others may have gone by a map that this node never had, and by which it was a home. */
export type MapListener = (before: WholeRing, now: WholeRing, skipped: boolean) => void
