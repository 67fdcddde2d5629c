/**
 * This node's map (§4.8.1): a history that grows by explicit joins and leaves and by what others know, never because somebody is
 * silent. Each change is a record before anyone hears of it.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import type { Departure } from '../mode.ts'
import { Gossip } from './gossip.ts'
import type { House, MapListener, Membership, StoredRecord } from './house.ts'
import { serveChanges } from './map-changes.ts'
import { foundersOf, MOST_CHANGES, nextTime, readChanges, union } from './map-history.ts'
import type { Thing } from './needed.ts'
import type { Part } from './parts.ts'
import { buildRing, type WholeRing } from './ring/build.ts'
import { digestOf, isOneStep, membersOf, removedFrom } from './ring/history.ts'
import type { Change } from './ring/ring.ts'
import { situations } from './situations.ts'

/** Keys have moved on long before so many changes follow. */
const EARLIER_MAPS = 4

export function createMembership(house: House, founders: readonly EndpointId[]): Membership & Part {
  const map = new NodeMap(house, founders)
  const gossip = new Gossip(house, map, founders)
  map.compareWith = (peer) => gossip.with(peer)
  serveChanges(house, map, gossip)
  return map
}

/** What gossip and the requests that change the map work on. */
export class NodeMap implements Membership, Part {
  readonly #house: House
  readonly #listeners: MapListener[] = []
  readonly #starts: (() => void)[] = []
  #history: readonly Change[]
  #ring: WholeRing | null = null
  /** The last ones of this life. */
  #earlier: readonly WholeRing[] = []
  #digest: string | null = null
  #peers: readonly EndpointId[] | null = null
  #removed: ReadonlySet<EndpointId> | null = null
  #position = 0
  #emptied = 0
  /** Its own join is recorded, and no member knows of it yet. */
  joining = false
  isShared = false
  compareWith: (peer: EndpointId) => void = () => {}
  departureOf: () => Departure | null = () => null

  constructor(house: House, founders: readonly EndpointId[]) {
    this.#house = house
    this.#history = foundersOf(house.id, founders, house.options.founders)
  }

  recover(record: StoredRecord): void {
    if (record.kind !== 'map') return
    const history = readChanges(record.history)
    if (history !== null) this.#become(history)
  }

  again(thing: Thing): StoredRecord | undefined {
    return thing.kind === 'map' ? this.#record : undefined
  }

  begin(): void {
    // A crash may have come between the map and the last of what it made this node forget.
    if (this.isRemoved(this.#house.id)) this.#forgetAll()
    for (const start of this.#starts) start()
  }

  /** Runs when this life begins. */
  onBegin(start: () => void): void {
    this.#starts.push(start)
  }

  get history(): readonly Change[] {
    return this.#history
  }

  /** Equal for equal histories. */
  get digest(): string {
    this.#digest ??= digestOf(this.#history)
    return this.#digest
  }

  /** The log's position of the newest map: nobody hears of it before that is durable. */
  get position(): number {
    return this.#position
  }

  get ring(): WholeRing {
    this.#ring ??= this.#ringOf(this.#history)
    return this.#ring
  }

  get peers(): readonly EndpointId[] {
    this.#peers ??= this.ring.members.filter((node) => node !== this.#house.id)
    return this.#peers
  }

  get isMember(): boolean {
    return !this.joining && this.ring.members.includes(this.#house.id)
  }

  get departure(): Departure | null {
    return this.departureOf()
  }

  wasHome(key: string): boolean {
    return this.#earlier.some((ring) => ring.homes(ring.partitionOf(key)).includes(this.#house.id))
  }

  ringsBefore(): readonly WholeRing[] {
    const changes = this.#history.flatMap(({ at }, place) => (at > 0 ? [place] : []))
    return changes.slice(-EARLIER_MAPS).map((place) => this.#ringOf(this.#history.slice(0, place)))
  }

  isRemoved(node: EndpointId): boolean {
    this.#removed ??= removedFrom(this.#history)
    return this.#removed.has(node)
  }

  /** The position in the bulk stream before which a node that was removed may not come back. */
  get emptied(): number {
    return this.#emptied
  }

  onChange(run: MapListener): void {
    this.#listeners.push(run)
  }

  compare(peer: EndpointId): void {
    this.compareWith(peer)
  }

  persist(): number {
    this.#position = this.#house.store(this.#record)
    return this.#position
  }

  /** What another node knows. False: it is no map for this node, or more than anyone keeps; nothing changed. */
  learn(changes: readonly Change[]): boolean {
    // Who never joined has no map, until others say that it is a member (it was, and lost its disk).
    if (this.#history.length === 0 && !membersOf(changes).includes(this.#house.id)) return false
    return this.#adopt(union(this.#history, changes))
  }

  /** Records a change of this node's own. Null: the history is full. */
  change(kind: Change['kind'], node: EndpointId): number | null {
    const change: Change = { kind, node, at: nextTime(this.#history), by: this.#house.id }
    return this.#adopt(union(this.#history, [change])) ? this.#position : null
  }

  /** A newcomer takes over what its seed knows, and its own join, in one record. Null: the history is full. */
  joinWith(known: readonly Change[]): number | null {
    const before = this.#history
    const all = union(before, known)
    if (all.length >= MOST_CHANGES) return null
    this.#become(all)
    this.joining = true
    reached(situations.joinRecorded)
    return this.change('join', this.#house.id)
  }

  #adopt(history: readonly Change[]): boolean {
    if (history.length > MOST_CHANGES) {
      this.#house.drop('history-full')
      return false
    }
    if (history.length === this.#history.length) return true
    const before = this.ring
    const removals = this.#removals
    const skipped = !isOneStep(this.#history, history) && this.#history.some(({ node }) => node === this.#house.id)
    if (skipped) reached(situations.mapSkipped)
    this.#become(history)
    const now = this.ring
    this.#earlier = this.#removals > removals ? [] : [...this.#earlier, before].slice(-EARLIER_MAPS)
    // Recorded before the map is: whoever knows that it was removed has nothing left.
    if (this.#removals > removals) this.#forgetAll()
    for (const run of this.#listeners) run(before, now, skipped)
    this.persist()
    this.#house.count('map-changes')
    this.#house.emit('map', { members: now.members, digest: now.digest })
    return true
  }

  get #record(): StoredRecord {
    return { kind: 'map', history: this.#history, arriving: this.#house.transfers.record }
  }

  /** How often others have removed this node. */
  get #removals(): number {
    const { id } = this.#house
    return this.#history.filter(({ kind, node, by }) => kind === 'leave' && node === id && by !== id).length
  }

  #forgetAll(): void {
    const { copies, hints } = this.#house
    const [kept, hinted] = [copies.size, hints.count()]
    copies.clear()
    this.#emptied = hints.clear()
    if (kept + hinted > 0) this.#house.emit('removed', { copies: kept, hints: hinted })
  }

  #become(history: readonly Change[]): void {
    this.#history = history
    this.#ring = null
    this.#digest = null
    this.#peers = null
    this.#removed = null
  }

  #ringOf(history: readonly Change[]): WholeRing {
    return buildRing(history, this.#house.options, { distinct: this.#house.bug !== 'same-node-replicas' })
  }
}
