/**
 * Partitions on the move after the map has changed (§4.9, §6.2). What comes to a new home, or to one that lost its disk, is in incoming.ts.
 * Who is no home any more hands its copies to every current home, and drops them only when all of them have confirmed what it has: the
 * source deletes last.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import {
  type Arrival,
  type Arrivals,
  arrivalsAfter,
  arrivalsAfterLoss,
  hasMetOne,
  hasNothing,
  keptBy,
  keptElsewhere,
  missing,
  readArrivals,
  showArrivals,
} from './arrivals.ts'
import type { House, StoredRecord, Transfers } from './house.ts'
import { Incoming } from './incoming.ts'
import { fitting, type Item } from './items.ts'
import { serveNodes } from './nodes-only.ts'
import { PartitionNames } from './partition-names.ts'
import type { Part } from './parts.ts'
import type { WholeRing } from './ring/build.ts'
import { situations } from './situations.ts'
import type { SessionGoal } from './sync-session.ts'
import { TransferSessions } from './transfer-sessions.ts'

const LOOK_US = 500_000
/** What may go is written down a little later, many at a time. */
const PERSIST_US = 100_000
/** A home that confirmed longer ago may have lost its disk since: before anything is dropped it is asked again. */
const CONFIRMED_US = 10_000_000

interface Confirmation {
  /** Of our tree when the home had all of it. */
  readonly root: string
  readonly atUs: number
}

export function createTransfers(house: House): Transfers & Part {
  return new PartitionTransfers(house)
}

export class PartitionTransfers implements Transfers, Part {
  readonly #house: House
  readonly #names: PartitionNames
  readonly #incoming: Incoming
  /** Handed over under this map, to these homes: under the next one it is not whole here. */
  readonly #handedOver = new Map<string, Arrival>()
  /** By partition and home. Void with another map. */
  readonly #confirmed = new Map<string, Confirmation>()
  readonly #sessions: TransferSessions
  #hasMap = false
  #isLooking = false
  #isLettingGo = false

  constructor(house: House) {
    this.#house = house
    this.#names = new PartitionNames(house)
    this.#sessions = new TransferSessions(house, this.#names, () => this.#soon())
    this.#incoming = new Incoming(house, this.#names, this.#sessions, () => this.#soon())
    // A leaver asks: only when all know that it left, and nobody needs it, does it go.
    serveNodes(house, 'goodbye', (from, _body, answer) => {
      const known = !house.membership.ring.members.includes(from)
      answer({ type: 'goodbye', known, waits: this.#incoming.waitsFor(from) }, house.membership.position)
    })
  }

  recover(record: StoredRecord): void {
    if (record.kind !== 'map') return
    this.#incoming.begin(readArrivals(record.arriving) ?? new Map())
    this.#hasMap = true
  }

  begin(lostDisk: boolean): void {
    const { membership, id } = this.#house
    this.#incoming.lostDisk = lostDisk
    // What it has acknowledged is gone: until it has it again, its answers count towards no read. A map written since knows what came.
    if (lostDisk && !this.#hasMap && membership.ring.members.length > 0) {
      reached(situations.refillStarted)
      this.#incoming.begin(arrivalsAfterLoss(id, membership.ring))
      membership.persist()
    }
    membership.onChange((before, now, skipped) => {
      // It has lost the map as well, and hears from others what it is a home of: who kept that by the old map may be long rid of it.
      const isNews = lostDisk && hasNothing(id, before, this.#incoming.all)
      const notWhole = new Map([...(skipped ? keptElsewhere(id, before) : []), ...this.#notWhole()])
      this.#incoming.begin(isNews ? arrivalsAfterLoss(id, now, this.#ringsToSearch()) : arrivalsAfter(id, before, now, notWhole))
      this.#handedOver.clear()
      this.#confirmed.clear()
      this.#sessions.forgetFailures()
      this.#soon()
    })
    this.#wait()
  }

  /** A write of W = 1 may be with a former home alone, which still hands it over. Of any other write a home beside this one knows. */
  #ringsToSearch(): readonly WholeRing[] {
    const { options, membership } = this.#house
    return options.quorum === 'strict' && options.w === 1 ? membership.ringsBefore() : []
  }

  hasHandedOver(partition: number): boolean {
    return this.#handedOver.has(this.#house.membership.ring.nameOf(partition))
  }

  arriving(partition: number): readonly EndpointId[] | null {
    return this.#incoming.of(partition)?.inPlace ?? null
  }

  missing(partition: number): readonly EndpointId[] {
    const arrival = this.#incoming.of(partition)
    return arrival === null ? [] : missing(arrival)
  }

  countsUpTo(partition: number): number {
    return this.#incoming.countsUpTo(partition)
  }

  countsInWritesUpTo(partition: number): number {
    return this.#incoming.countsInWritesUpTo(partition)
  }

  countsIfSloppy(partition: number): boolean {
    return this.#incoming.countsIfSloppy(partition)
  }

  /** Whoever gave it a partition had the same map (sync-session.ts). */
  get isMapConfirmed(): boolean {
    const { all, lostDisk } = this.#incoming
    const { membership, options } = this.#house
    // Where each key has one home nobody gives anything back.
    if (lostDisk && options.n === 1) return membership.isShared || membership.peers.length === 0
    if (!lostDisk || all.size === 0 || [...all.values()].some(hasMetOne)) return true
    return !hasNothing(this.#house.id, membership.ring, all)
  }

  get uncounted(): number {
    return this.#incoming.uncounted
  }

  get incoming(): number {
    return this.#incoming.waiting.length
  }

  get outgoing(): number {
    return this.#displaced().reduce((sum, partition) => sum + this.#house.copies.keysIn(partition).length, 0)
  }

  get waitsFor(): readonly EndpointId[] {
    return [...new Set(this.#displaced().flatMap((partition) => this.#unconfirmed(partition)))]
  }

  get record(): unknown {
    return showArrivals(this.#notWhole())
  }

  #notWhole(): Arrivals {
    return new Map([...this.#incoming.all, ...this.#handedOver])
  }

  // -- what there is to do

  /** Partitions of which this node keeps copies without being a home of them. */
  #displaced(): readonly number[] {
    const { membership, copies, id } = this.#house
    return copies.partitions().filter((partition) => !membership.ring.homes(partition).includes(id))
  }

  #wait(): void {
    this.#house.after(LOOK_US, () => {
      this.#wait()
      this.#look()
    })
  }

  #soon(): void {
    if (this.#isLooking) return
    this.#isLooking = true
    this.#house.after(0, () => {
      this.#isLooking = false
      this.#look()
    })
  }

  #look(): void {
    this.#incoming.fetch()
    for (const partition of this.#displaced()) this.#handOver(partition)
  }

  // -- going

  #handOver(partition: number): void {
    const { membership, detector } = this.#house
    const { ring } = membership
    const name = ring.nameOf(partition)
    const homes = ring.homes(partition)
    if (homes.length === 0) return
    if (this.#house.bug === 'delete-first') {
      this.#deleteFirst(partition, homes)
      return
    }
    const open = this.#unconfirmed(partition)
    if (open.length === 0) this.#letGoSoon()
    for (const home of open.filter((one) => detector.isUp(one))) {
      const goal: SessionGoal = { peer: home, partition: name, cause: 'transfer', pull: false, push: true, evenPartial: true }
      this.#sessions.run(`out ${name} ${home}`, goal, (end) => {
        if (end.kind === 'equal' && end.skipped === 0) this.#confirmed.set(`${name} ${home}`, { root: end.root, atUs: this.#house.nowUs })
      })
    }
  }

  /** The current homes that have not had, under this same map, all that is here now. Once all had it: those of which that is long ago. */
  #unconfirmed(partition: number): readonly EndpointId[] {
    const { membership, copies, nowUs, bug } = this.#house
    const [name, { root }] = [membership.ring.nameOf(partition), copies.tree(partition)]
    const homes = membership.ring.homes(partition)
    const open = homes.filter((home) => this.#confirmed.get(`${name} ${home}`)?.root !== root)
    if (open.length > 0 || bug === 'old-confirmation') return open
    return homes.filter((home) => nowUs - (this.#confirmed.get(`${name} ${home}`)?.atUs ?? 0) > CONFIRMED_US)
  }

  /** What every home has. That it was here is recorded first: who asks for it under a later map must not take nothing for all there is. */
  #letGoSoon(): void {
    if (this.#isLettingGo) return
    this.#isLettingGo = true
    this.#house.after(PERSIST_US, () => {
      this.#isLettingGo = false
      const { membership } = this.#house
      const { ring } = membership
      const going = this.#displaced().filter((partition) => ring.members.length > 0 && this.#unconfirmed(partition).length === 0)
      if (going.length === 0) return
      for (const partition of going) this.#handedOver.set(ring.nameOf(partition), keptBy(ring.homes(partition)))
      membership.persist()
      for (const partition of going) this.#drop(partition)
    })
  }

  #drop(partition: number): void {
    const { membership, copies } = this.#house
    const keys = copies.keysIn(partition)
    for (const key of keys) copies.drop(key)
    reached(situations.partitionHandedOver)
    this.#house.count('partitions-handed-over')
    this.#house.emit('handed-over', { partition: membership.ring.nameOf(partition), keys: keys.length })
  }

  /** The known-bad variant: deleted here, and then sent, once. */
  #deleteFirst(partition: number, homes: readonly EndpointId[]): void {
    const { membership, copies } = this.#house
    const { ring } = membership
    const items = copies.keysIn(partition).flatMap((key): readonly Item[] => {
      const copy = copies.get(key)
      return copy === null ? [] : [[key, copy]]
    })
    this.#drop(partition)
    const body = {
      session: this.#sessions.newId(),
      partition: ring.nameOf(partition),
      map: ring.digest,
      items: fitting(items),
      cause: 'transfer',
    }
    for (const home of homes) this.#house.tell(home, { ...body, type: 'sync-give' })
  }
}
