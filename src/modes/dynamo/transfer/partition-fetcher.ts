/**
 * Fetches the partitions that this node has to receive from each source (a node that may have the data) in turn. The node counts towards
 * read quorums only after merging enough sources (incomplete-partitions.ts), and towards strict write quorums only once enough sources
 * share its membership map.
 */

import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import type { SyncGoal } from '../anti-entropy/sync-session.ts'
import type { NodeContext } from '../core/node-context.ts'
import { LOCAL, minCountsFor, type QuorumSize } from '../quorum.ts'
import type { PartitionNames } from '../ring/partition-name-lookup.ts'
import type { PartitionedRing } from '../ring/ring-builder.ts'
import { situations } from '../situations.ts'
import { BulkRootCheck } from './bulk-merkle-root-check.ts'
import {
  hasMergedCompleteSource,
  hasNoCompleteSource,
  type IncompletePartition,
  type IncompletePartitions,
  maxReadQuorumOf,
  unmergedSources,
} from './incomplete-partitions.ts'
import { MapWitnesses } from './membership-agreement.ts'
import { SourceProgressPoller } from './source-progress-poller.ts'
import type { TransferSessions } from './transfer-sessions.ts'

/**
 * How long to wait for all source nodes before data from R of them suffices. After this long, no write sent before the disk loss can still
 * be in flight.
 */
const WAIT_FOR_ALL_US = 3_000_000
/**
 * How long to wait for a silent source node that has left the ring; without a limit, it could block reads forever. If enough other sources
 * have been fetched from, the wait is only `WAIT_FOR_ALL_US`.
 */
const GIVE_UP_US = 10_000_000
/** Delay before transfer progress is written to disk, to batch the writes. Losing the progress only costs another sync session. */
const PERSIST_DELAY_US = 100_000

interface FetchState {
  /** The round-robin index of the source node from which to fetch the partition next. */
  sourceIndex: number
  readonly sinceUs: number
  /** The source nodes that have received more of the partition since this node last fetched from them. */
  readonly advanced: Set<EndpointId>
  /** The nodes fetched from a second time, after none of the source nodes turned out to have the whole partition. */
  readonly rechecked: Set<EndpointId>
}

export class IncomingPartitions {
  readonly #ctx: NodeContext
  readonly #names: PartitionNames
  readonly #sessions: TransferSessions
  readonly #rootCheck: BulkRootCheck
  readonly #witnesses: MapWitnesses
  readonly #progress: SourceProgressPoller
  readonly #wake: () => void
  #incomplete: Map<string, IncompletePartition> = new Map()
  readonly #fetches = new Map<string, FetchState>()
  /** A cache of the incomplete partitions that this node replicates under `ring`. Null after the set of them has changed. */
  #own: { readonly ring: PartitionedRing; readonly partitions: readonly number[] } | null = null
  #isWaiting = false
  #isPersistScheduled = false
  /** Whether this node lost its disk, in which case it may have fallen back to an outdated membership map. */
  lostDisk = false

  /** `wake` schedules another call of `fetch`. */
  constructor(ctx: NodeContext, names: PartitionNames, sessions: TransferSessions, wake: () => void) {
    this.#ctx = ctx
    this.#names = names
    this.#sessions = sessions
    this.#wake = wake
    this.#witnesses = new MapWitnesses(ctx, wake)
    this.#progress = new SourceProgressPoller(ctx, (name, peer, peerMaxR) => this.#onSourceProgress(name, peer, peerMaxR))
    this.#rootCheck = new BulkRootCheck(ctx, (name, peer) => this.#markMerged(name, peer, ctx.options.n))
  }

  get all(): IncompletePartitions {
    return this.#incomplete
  }

  /** Starts over with the partitions that are incomplete under the current ring. */
  reset(incomplete: IncompletePartitions): void {
    this.#incomplete = new Map(this.#ctx.bug === 'count-at-once' ? [] : incomplete)
    this.#own = null
    this.#fetches.clear()
    this.#rootCheck.clear()
    this.#witnesses.clear()
  }

  get(partition: number): IncompletePartition | null {
    if (this.#incomplete.size === 0) return null
    return this.#incomplete.get(this.#ctx.membership.ring.nameOf(partition)) ?? null
  }

  /**
   * Returns the largest read quorum size (R) for which this node's reply counts, or 0. To count for R, it must have fetched from R nodes,
   * and R nodes must share its membership map.
   */
  maxReadQuorum(partition: number): number {
    const { options } = this.#ctx
    const entry = this.get(partition)
    if (entry === null) return options.n
    if (!this.#hasWaitedForAll(this.#ctx.membership.ring.nameOf(partition))) return 0
    return Math.min(maxReadQuorumOf(entry), this.#witnesses.countSimultaneous(entry.substitutes))
  }

  /**
   * Returns the largest W for which this node's acknowledgement counts in a strict quorum. To count for W, it needs W other nodes to share
   * its membership map. For a new replica, this ensures that any R replicas of the old ring include one that knows of the ring change. A
   * node that lost its disk may have forgotten a change that R replicas knew, and any W other nodes include one that still knows it.
   */
  maxWriteQuorum(partition: number): number {
    const { options, bug } = this.#ctx
    const entry = this.get(partition)
    if (entry === null || bug === 'trust-one-map') return options.n
    const { sources, substitutes: inPlace } = entry
    return this.#witnesses.countSimultaneous(sources) === sources.length ? options.n : this.#witnesses.countSimultaneous(inPlace)
  }

  countsInSloppyRead(partition: number): boolean {
    const entry = this.get(partition)
    return entry === null || hasMergedCompleteSource(entry) || hasNoCompleteSource(entry)
  }

  get uncounted(): number {
    return this.#ownIncomplete().filter((partition) => !this.#countsInQuorum(partition)).length
  }

  /**
   * The partitions that this node is still waiting for: it does not count towards their quorums yet, or it still has to fetch from a
   * source. Sources that are down members are ignored.
   */
  get waiting(): readonly number[] {
    return this.#ownIncomplete().filter((partition) => this.#isWaitingFor(partition))
  }

  #isWaitingFor(partition: number): boolean {
    const { membership, detector } = this.#ctx
    const isDownMember = (node: EndpointId): boolean => membership.ring.members.includes(node) && !detector.isUp(node)
    const entry = this.get(partition)
    return (entry !== null && !unmergedSources(entry).every(isDownMember)) || !this.#countsInQuorum(partition)
  }

  #countsInQuorum(partition: number): boolean {
    const { n, r, w, quorum } = this.#ctx.options
    const isSloppy = (size: QuorumSize): boolean => quorum === 'sloppy' && size !== LOCAL
    const countsInRead = this.maxReadQuorum(partition) >= this.#minReadCounts || (isSloppy(r) && this.countsInSloppyRead(partition))
    return countsInRead && (isSloppy(w) || this.maxWriteQuorum(partition) >= minCountsFor(w, n))
  }

  get #minReadCounts(): number {
    const { r, n } = this.#ctx.options
    return minCountsFor(r, n)
  }

  waitsFor(node: EndpointId): boolean {
    return this.waiting.some((partition) => this.get(partition)?.sources.includes(node) === true)
  }

  #ownIncomplete(): readonly number[] {
    const { membership, id } = this.#ctx
    const { ring } = membership
    if (this.#own?.ring === ring) return this.#own.partitions
    const partitions: number[] = []
    for (const name of this.#incomplete.keys()) {
      const partition = this.#names.find(name)
      if (partition !== null && ring.replicasOf(partition).includes(id)) partitions.push(partition)
    }
    this.#own = { ring, partitions }
    return partitions
  }

  fetch(): void {
    const partitions = this.#ownIncomplete()
    if (partitions.length > 0) this.#advance(partitions)
    this.#reportCompletion()
  }

  #advance(partitions: readonly number[]): void {
    const { ring } = this.#ctx.membership
    const unasked = new Map<EndpointId, string[]>()
    const awaited = new Map<EndpointId, string[]>()
    const allSources = new Set<EndpointId>()
    for (const partition of partitions) for (const node of this.get(partition)?.sources ?? []) allSources.add(node)
    this.#witnesses.poll([...allSources].filter((node) => this.#isReachable(node)))
    for (const partition of partitions) {
      const name = ring.nameOf(partition)
      const state = this.#fetches.getOrInsertComputed(name, () => ({
        sourceIndex: 0,
        sinceUs: this.#ctx.nowUs,
        advanced: new Set(),
        rechecked: new Set(),
      }))
      this.#giveUpLostSources(name, state)
      this.#recheckSources(name, partition, state)
      for (const peer of this.#awaitedSources(name)) awaited.getOrInsert(peer, []).push(name)
      const sources = this.#nextSources(name, state)
      const ready: EndpointId[] = []
      for (const source of sources) {
        if (this.#rootCheck.hasChecked(source, name)) ready.push(source)
        else unasked.getOrInsert(source, []).push(name)
      }
      const peer = ready.length === 0 || this.#sessions.isFull ? undefined : ready[state.sourceIndex % ready.length]
      if (peer !== undefined) this.#fetchFrom(peer, name, state)
    }
    for (const [peer, names] of unasked) this.#rootCheck.check(peer, names, () => this.#wake())
    for (const [peer, names] of awaited) this.#progress.poll(peer, names)
  }

  /**
   * Returns the reachable nodes to fetch the partition from next. Nodes not yet fetched from come first; failing that, those whose data was
   * incomplete last time and that have received more since.
   */
  #nextSources(name: string, { advanced, rechecked }: FetchState): readonly EndpointId[] {
    const entry = this.#incomplete.get(name)
    if (entry === undefined) return []
    if (hasNoCompleteSource(entry)) return entry.sources.filter((node) => !rechecked.has(node) && this.#isReachable(node))
    const unmerged = unmergedSources(entry).filter((node) => this.#isReachable(node))
    return unmerged.length > 0 || advanced.size === 0 ? unmerged : this.#awaitedSources(name).filter((node) => advanced.has(node))
  }

  /**
   * Returns the reachable sources whose own data was incomplete when this node fetched from them. The list is empty unless this node
   * depends on them to count towards read quorums, because no other source can be reached.
   */
  #awaitedSources(name: string): readonly EndpointId[] {
    const { n } = this.#ctx.options
    const r = this.#minReadCounts
    const entry = this.#incomplete.get(name)
    if (entry === undefined || !this.#hasWaitedForAll(name) || hasNoCompleteSource(entry) || maxReadQuorumOf(entry) >= r) return []
    if (unmergedSources(entry).some((node) => this.#isReachable(node))) return []
    return entry.sources.filter((node) => (entry.merged.get(node) ?? n) < r && this.#isReachable(node))
  }

  #onSourceProgress(name: string, peer: EndpointId, peerMaxR: number): void {
    const mergedMaxR = this.#incomplete.get(name)?.merged.get(peer)
    if (mergedMaxR === undefined || peerMaxR <= mergedMaxR) return
    this.#fetches.get(name)?.advanced.add(peer)
    this.#wake()
  }

  /** Whether the node can be reached. Nodes that left the ring need extra checks, since the failure detector ignores them. */
  #isReachable(node: EndpointId): boolean {
    const { membership, detector } = this.#ctx
    if (membership.ring.members.includes(node)) return detector.isUp(node)
    return detector.isUp(node) && !this.#rootCheck.isUnreachable(node) && !membership.isRemoved(node)
  }

  #fetchFrom(peer: EndpointId, name: string, state: FetchState): void {
    const goal: SyncGoal = { peer, partition: name, cause: 'transfer', pull: true, push: false, allowsIncomplete: true }
    this.#sessions.run(`in ${name}`, goal, (end) => {
      if (end.kind === 'equal') {
        this.#markMerged(name, peer, end.peerMaxR, end.peerUnmerged)
        state.advanced.delete(peer)
        if (end.peerMaxR < this.#minReadCounts) state.sourceIndex++
      } else if (end.why === 'silent') this.#rootCheck.markUnreachable(peer)
      else if (end.why !== 'busy' && end.why !== 'map') state.sourceIndex++
    })
  }

  #hasWaitedForAll(name: string): boolean {
    const { nowUs } = this.#ctx
    return nowUs - (this.#fetches.get(name)?.sinceUs ?? nowUs) > WAIT_FOR_ALL_US
  }

  #giveUpLostSources(name: string, { sinceUs }: FetchState): void {
    const { membership, nowUs } = this.#ctx
    const entry = this.#incomplete.get(name)
    if (entry === undefined || nowUs - sinceUs < WAIT_FOR_ALL_US) return
    const waitUs = maxReadQuorumOf(entry) >= this.#minReadCounts ? WAIT_FOR_ALL_US : GIVE_UP_US
    if (nowUs - sinceUs < waitUs) return
    for (const node of unmergedSources(entry)) {
      // A former member is a usable source only if it answered a Merkle root check. One that lost its disk after leaving is reachable, but
      // never gets our membership map.
      const isUsable = this.#isReachable(node) && this.#rootCheck.hasChecked(node, name)
      if (isUsable || membership.ring.members.includes(node)) continue
      reached(situations.sourceGivenUp)
      this.#markMerged(name, node, 0)
    }
  }

  /**
   * Records that the peer's data for a partition has been fetched. If the peer itself still had to fetch from other nodes, this node must
   * fetch from them too.
   */
  #markMerged(name: string, peer: EndpointId, peerMaxR: number, peerUnmerged: readonly EndpointId[] = []): void {
    const previous = this.#incomplete.get(name)
    if (previous === undefined) return
    if (hasNoCompleteSource(previous)) this.#fetches.get(name)?.rechecked.add(peer)
    const others = peerUnmerged.filter((node) => node !== this.#ctx.id && !previous.sources.includes(node))
    const entry = { ...previous, sources: [...previous.sources, ...others], merged: new Map([...previous.merged, [peer, peerMaxR]]) }
    if (unmergedSources(entry).length > 0 || (this.lostDisk && hasNoCompleteSource(entry))) this.#incomplete.set(name, entry)
    else this.#markComplete(name)
    this.#persistSoon()
  }

  /**
   * Rechecks a partition of which no source node had all the data. A source may have recovered its data since. Or all sources may have
   * forgotten a newer ring, in which another replica has the data. So before this node accepts its own data as complete, it asks every
   * source in the ring again, adds newly learned replicas, and leaves time for gossip.
   */
  #recheckSources(name: string, partition: number, { rechecked }: FetchState): void {
    const { membership, id } = this.#ctx
    const entry = this.#incomplete.get(name)
    if (entry === undefined || !hasNoCompleteSource(entry)) return
    const unasked = membership.ring.replicasOf(partition).filter((replica) => replica !== id && !entry.sources.includes(replica))
    const isSure = entry.sources.every((node) => rechecked.has(node) || !membership.ring.members.includes(node))
    if (unasked.length > 0) this.#incomplete.set(name, { ...entry, sources: [...entry.sources, ...unasked] })
    else if (isSure && this.#hasWaitedForAll(name)) {
      reached(situations.noSourceWhole)
      this.#markComplete(name)
    } else return
    this.#persistSoon()
  }

  #markComplete(name: string): void {
    this.#incomplete.delete(name)
    this.#own = null
    this.#fetches.delete(name)
    reached(situations.partitionArrived)
    this.#ctx.count('partitions-arrived')
  }

  #reportCompletion(): void {
    const isWaiting = this.#ownIncomplete().some((partition) => this.#isWaitingFor(partition))
    if (this.#isWaiting && !isWaiting) this.#ctx.emit('arrived')
    this.#isWaiting = isWaiting
  }

  #persistSoon(): void {
    if (this.#isPersistScheduled) return
    this.#isPersistScheduled = true
    this.#ctx.after('store-transfer-progress', PERSIST_DELAY_US, () => {
      this.#isPersistScheduled = false
      this.#ctx.membership.persist()
    })
  }
}
