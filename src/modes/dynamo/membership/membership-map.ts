/**
 * A node's membership map (Dynamo §4.8.1): a history of explicit joins and leaves, spread by gossip. Failure detection never changes it.
 * Each change is durable before any peer learns of it.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { LeaveProgress } from '../../../protocol/mode.ts'
import { reached } from '../../../protocol/situations.ts'
import type { NodeComponent } from '../core/node-component.ts'
import type { DynamoRecord, NodeContext, RingChangeListener, RingMembership } from '../core/node-context.ts'
import { historyDigestOf, isDirectSuccessor, removedNodesOf, ringMembersOf } from '../ring/membership-history.ts'
import { buildRing, type PartitionedRing } from '../ring/ring-builder.ts'
import type { RingChange } from '../ring/ring-types.ts'
import { situations } from '../situations.ts'
import type { RecordSubject } from '../storage/records-to-keep.ts'
import {
  initialHistoryOf,
  MAX_MEMBERSHIP_CHANGES,
  mergeHistories,
  nextLamportTime,
  parseMembershipChanges,
} from './history-parse-and-merge.ts'

/** Number of previous rings to remember. A partition transfer finishes long before the ring changes this many times. */
const REMEMBERED_RINGS = 4

/** The mutable membership state, shared by gossip and the join and leave handlers. */
export class MembershipMap implements RingMembership, NodeComponent {
  readonly #ctx: NodeContext
  readonly #listeners: RingChangeListener[] = []
  readonly #startCallbacks: (() => void)[] = []
  #history: readonly RingChange[]
  #ring: PartitionedRing | null = null
  /** The last few rings that this node has used since it started. */
  #recentRings: readonly PartitionedRing[] = []
  #digest: string | null = null
  #peers: readonly EndpointId[] | null = null
  #removed: ReadonlySet<EndpointId> | null = null
  #position = 0
  #hintsClearedPosition = 0
  /** Whether this node has recorded its join, but no member has acknowledged it yet. */
  isJoining = false
  isShared = false
  toldBy: EndpointId | null = null
  compareWith: (peer: EndpointId) => void = () => {}
  departureOf: () => LeaveProgress | null = () => null

  constructor(ctx: NodeContext, founders: readonly EndpointId[]) {
    this.#ctx = ctx
    this.#history = initialHistoryOf(ctx.id, founders, ctx.options.founders)
  }

  recover(record: DynamoRecord): void {
    if (record.kind !== 'map') return
    const history = parseMembershipChanges(record.history)
    if (history !== null) this.#setHistory(history)
  }

  currentRecordOf(subject: RecordSubject): DynamoRecord | undefined {
    return subject.kind === 'map' ? this.#record : undefined
  }

  begin(): void {
    // A node removed by force must delete its data. Do it again at startup, since a crash may have interrupted the deletion.
    if (this.isRemoved(this.#ctx.id)) this.#discardAllData()
    for (const start of this.#startCallbacks) start()
  }

  onBegin(start: () => void): void {
    this.#startCallbacks.push(start)
  }

  get history(): readonly RingChange[] {
    return this.#history
  }

  get digest(): string {
    this.#digest ??= historyDigestOf(this.#history)
    return this.#digest
  }

  get position(): number {
    return this.#position
  }

  get ring(): PartitionedRing {
    this.#ring ??= this.#ringOf(this.#history)
    return this.#ring
  }

  get peers(): readonly EndpointId[] {
    this.#peers ??= this.ring.members.filter((node) => node !== this.#ctx.id)
    return this.#peers
  }

  get isMember(): boolean {
    return !this.isJoining && this.ring.members.includes(this.#ctx.id)
  }

  get departure(): LeaveProgress | null {
    return this.departureOf()
  }

  wasReplicaOf(key: string): boolean {
    return this.#recentRings.some((ring) => ring.replicasOf(ring.partitionOf(key)).includes(this.#ctx.id))
  }

  previousRings(): readonly PartitionedRing[] {
    const changes = this.#history.flatMap(({ at }, index) => (at > 0 ? [index] : []))
    return changes.slice(-REMEMBERED_RINGS).map((index) => this.#ringOf(this.#history.slice(0, index)))
  }

  isRemoved(node: EndpointId): boolean {
    this.#removed ??= removedNodesOf(this.#history)
    return this.#removed.has(node)
  }

  /**
   * After a forced removal, this node deletes its hints. This is the disk position of that deletion, which must be synced before the node
   * rejoins.
   */
  get hintsClearedPosition(): number {
    return this.#hintsClearedPosition
  }

  onChange(run: RingChangeListener): void {
    this.#listeners.push(run)
  }

  reconcileWith(peer: EndpointId): void {
    this.compareWith(peer)
  }

  persist(): number {
    this.#position = this.#ctx.store(this.#record)
    return this.#position
  }

  /**
   * Merges a peer's membership history. Returns false and changes nothing if the result is too long, or if this node has no history and the
   * peer's does not list it.
   */
  merge(changes: readonly RingChange[]): boolean {
    // A node without a history accepts one only if it lists the node as a member. That is the case when a member has lost its disk.
    if (this.#history.length === 0 && !ringMembersOf(changes).includes(this.#ctx.id)) return false
    return this.#adopt(mergeHistories(this.#history, changes))
  }

  /** Records a change authored by this node. Returns its log position, or null if the history is full. */
  recordChange(kind: RingChange['kind'], node: EndpointId): number | null {
    const change: RingChange = { kind, node, at: nextLamportTime(this.#history), by: this.#ctx.id }
    return this.#adopt(mergeHistories(this.#history, [change])) ? this.#position : null
  }

  /** Stores the seed's history and this node's join in one record. Returns its log position, or null if the history is full. */
  joinWith(known: readonly RingChange[]): number | null {
    const before = this.#history
    const all = mergeHistories(before, known)
    if (all.length >= MAX_MEMBERSHIP_CHANGES) return null
    this.#setHistory(all)
    this.isJoining = true
    reached(situations.joinRecorded)
    return this.recordChange('join', this.#ctx.id)
  }

  #adopt(history: readonly RingChange[]): boolean {
    if (history.length > MAX_MEMBERSHIP_CHANGES) {
      this.#ctx.drop('history-full')
      return false
    }
    if (history.length === this.#history.length) return true
    const before = this.ring
    const removals = this.#removalCount
    const skipped = !isDirectSuccessor(this.#history, history) && this.#history.some(({ node }) => node === this.#ctx.id)
    if (skipped) reached(situations.mapSkipped)
    this.#setHistory(history)
    const now = this.ring
    this.#recentRings = this.#removalCount > removals ? [] : [...this.#recentRings, before].slice(-REMEMBERED_RINGS)
    // Delete the data before persisting the map, so that a node that knows of its removal holds no data.
    if (this.#removalCount > removals) this.#discardAllData()
    for (const run of this.#listeners) run(before, now, skipped)
    this.persist()
    this.#ctx.count('map-changes')
    this.#ctx.emit('map', { members: now.members, digest: now.digest })
    return true
  }

  get #record(): DynamoRecord {
    return { kind: 'map', history: this.#history, arriving: this.#ctx.transfers.record }
  }

  get #removalCount(): number {
    const { id } = this.#ctx
    return this.#history.filter(({ kind, node, by }) => kind === 'leave' && node === id && by !== id).length
  }

  #discardAllData(): void {
    const { copies, hints } = this.#ctx
    const [copyCount, hintCount] = [copies.size, hints.count()]
    copies.clear()
    this.#hintsClearedPosition = hints.clear()
    if (copyCount + hintCount > 0) this.#ctx.emit('removed', { copies: copyCount, hints: hintCount })
  }

  #setHistory(history: readonly RingChange[]): void {
    this.#history = history
    this.#ring = null
    this.#digest = null
    this.#peers = null
    this.#removed = null
    this.toldBy = null
  }

  #ringOf(history: readonly RingChange[]): PartitionedRing {
    return buildRing(history, this.#ctx.options, { distinct: this.#ctx.bug !== 'same-node-replicas' })
  }
}
