/**
 * The partitions that have to come to this node: from everybody who kept them, one session after another. Until enough of them are merged
 * this node counts towards no read of such a partition (arrivals.ts), and until enough of them have the same map towards no strict write.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { type Arrival, type Arrivals, countsUpTo, hasMetOne, isWithNobody, missing } from './arrivals.ts'
import type { House } from './house.ts'
import type { PartitionNames } from './partition-names.ts'
import { situations } from './situations.ts'
import { Survey } from './survey.ts'
import type { SessionGoal } from './sync-session.ts'
import type { TransferSessions } from './transfer-sessions.ts'
import { Witnesses } from './witnesses.ts'

/**
 * So long all who kept a partition are waited for; then as many as a read asks will do. A write that began before the disk was lost may
 * still be on its way to one that is merged already, but not for so long.
 */
const ALL_WANTED_US = 3_000_000
/**
 * Who left the ring and is silent may never come back, and what it kept could never be read again. So it is given up after this time, or
 * after the one above where enough others are merged.
 */
const GONE_FOR_GOOD_US = 10_000_000
/** Who was not whole when it was asked is asked again after this, at the earliest. */
const ASK_AGAIN_US = 1_000_000
/** What has arrived is written down a little later, many at a time: forgetting it costs a session. */
const PERSIST_US = 100_000

/** How the search for those who have a partition goes. */
interface Search {
  /** Whose turn it is among those that may have it. */
  turn: number
  readonly sinceUs: number
  /** Before this nobody is asked a second time. */
  againUs: number
  /** Sources that were merged once more, after the last of them had turned out not to be whole. */
  readonly askedTwice: Set<EndpointId>
}

export class Incoming {
  readonly #house: House
  readonly #names: PartitionNames
  readonly #sessions: TransferSessions
  readonly #survey: Survey
  readonly #witnesses: Witnesses
  readonly #soon: () => void
  #arriving: Map<string, Arrival> = new Map()
  readonly #searches = new Map<string, Search>()
  #isWaiting = false
  #isUnwritten = false
  /** Then its map may be older than the one that it had. */
  lostDisk = false

  /** `soon`: to be called when it is worth looking again. */
  constructor(house: House, names: PartitionNames, sessions: TransferSessions, soon: () => void) {
    this.#house = house
    this.#names = names
    this.#sessions = sessions
    this.#soon = soon
    this.#witnesses = new Witnesses(house, soon)
    this.#survey = new Survey(house, (name, peer) => this.#merged(name, peer, house.options.n))
  }

  get all(): Arrivals {
    return this.#arriving
  }

  /** What is not whole under the map of now. */
  begin(arriving: Arrivals): void {
    this.#arriving = new Map(this.#house.bug === 'count-at-once' ? [] : arriving)
    this.#searches.clear()
    this.#survey.clear()
    this.#witnesses.clear()
  }

  of(partition: number): Arrival | null {
    return this.#arriving.get(this.#house.membership.ring.nameOf(partition)) ?? null
  }

  /** The largest R of a read that this node counts towards; 0: it counts towards none. So many others must have its map, too. */
  countsUpTo(partition: number): number {
    const { options } = this.#house
    const arrival = this.of(partition)
    if (arrival === null) return options.n
    if (!this.#isLate(this.#house.membership.ring.nameOf(partition))) return 0
    return Math.min(countsUpTo(arrival), this.#witnesses.among(arrival.inPlace))
  }

  /**
   * The largest W of a strict write that this node counts towards. Where it is new, W others must know that: any R homes by the map before
   * then hold one that says so. Where its disk was lost it may have been one of the R that knew of a change. Any W others hold one that still
   * does.
   */
  countsInWritesUpTo(partition: number): number {
    const { options, bug } = this.#house
    const arrival = this.of(partition)
    if (arrival === null || bug === 'trust-one-map') return options.n
    const { sources, inPlace } = arrival
    return this.#witnesses.among(sources) === sources.length ? options.n : this.#witnesses.among(inPlace)
  }

  /** Whether this node counts towards a sloppy read that finds nobody better. */
  countsIfSloppy(partition: number): boolean {
    const arrival = this.of(partition)
    return arrival === null || hasMetOne(arrival) || isWithNobody(arrival)
  }

  /** In how many partitions of its own this node does not count, in a read or a strict write as the settings have it. */
  get uncounted(): number {
    return this.#wanted().filter((partition) => !this.#counts(partition)).length
  }

  /** Those, and the ones of which more will come soon. Where R are merged, a member that is away is not waited for. */
  get waiting(): readonly number[] {
    const { membership, detector } = this.#house
    const isAway = (node: EndpointId): boolean => membership.ring.members.includes(node) && !detector.isUp(node)
    return this.#wanted().filter((partition) => {
      const arrival = this.of(partition)
      return !this.#counts(partition) || (arrival !== null && !missing(arrival).every(isAway))
    })
  }

  #counts(partition: number): boolean {
    const { r, w, quorum } = this.#house.options
    if (quorum === 'sloppy') return this.countsUpTo(partition) >= r || this.countsIfSloppy(partition)
    return this.countsUpTo(partition) >= r && this.countsInWritesUpTo(partition) >= w
  }

  waitsFor(node: EndpointId): boolean {
    return this.waiting.some((partition) => this.of(partition)?.sources.includes(node) === true)
  }

  /** Partitions of this node's own that are not whole. */
  #wanted(): readonly number[] {
    const { membership, id } = this.#house
    return [...this.#arriving.keys()].flatMap((name) => {
      const partition = this.#names.find(name)
      return partition !== null && membership.ring.homes(partition).includes(id) ? [partition] : []
    })
  }

  // -- fetching

  fetch(): void {
    const { ring } = this.#house.membership
    const unasked = new Map<EndpointId, string[]>()
    const wanted = this.#wanted()
    const keepers = new Set(wanted.flatMap((partition) => this.of(partition)?.sources ?? []))
    this.#witnesses.ask([...keepers].filter((node) => this.#answers(node)))
    for (const partition of wanted) {
      const name = ring.nameOf(partition)
      const search = this.#searches.get(name) ?? { turn: 0, sinceUs: this.#house.nowUs, againUs: 0, askedTwice: new Set() }
      this.#searches.set(name, search)
      this.#giveUp(name, search)
      this.#beginAnew(name, partition, search)
      const sources = this.#reachable(name, search)
      for (const peer of sources.filter((one) => !this.#survey.isOver(one, name))) {
        const names = unasked.get(peer) ?? []
        unasked.set(peer, names)
        names.push(name)
      }
      const ready = sources.filter((one) => this.#survey.isOver(one, name))
      const peer = ready[search.turn % Math.max(1, ready.length)]
      if (peer !== undefined) this.#fetchFrom(peer, name, search)
    }
    for (const [peer, names] of unasked) this.#survey.ask(peer, names, () => this.#soon())
    this.#tell()
  }

  /** Who is to be merged next. Once nobody else can be, those who were not whole themselves: they may be by now. */
  #reachable(name: string, { againUs, askedTwice }: Search): readonly EndpointId[] {
    const arrival = this.#arriving.get(name)
    if (arrival === undefined) return []
    if (isWithNobody(arrival)) return arrival.sources.filter((node) => !askedTwice.has(node) && this.#answers(node))
    const { nowUs, options } = this.#house
    const { r, n } = options
    const open = missing(arrival).filter((node) => this.#answers(node))
    if (open.length > 0 || !this.#isLate(name) || countsUpTo(arrival) >= r || nowUs < againUs) return open
    return arrival.sources.filter((node) => (arrival.merged.get(node) ?? n) < r && this.#answers(node))
  }

  /** The detector forgets who has left the ring. */
  #answers(node: EndpointId): boolean {
    const { membership, detector } = this.#house
    if (membership.ring.members.includes(node)) return detector.isUp(node)
    return detector.isUp(node) && !this.#survey.isGone(node) && !membership.isRemoved(node)
  }

  #fetchFrom(peer: EndpointId, name: string, search: Search): void {
    const goal: SessionGoal = { peer, partition: name, cause: 'transfer', pull: true, push: false, evenPartial: true }
    this.#sessions.run(`in ${name}`, goal, (end) => {
      if (end.kind === 'equal') {
        this.#merged(name, peer, end.peerCounts, end.peerMisses)
        if (end.peerCounts >= this.#house.options.r) return
        search.turn++
        search.againUs = this.#house.nowUs + ASK_AGAIN_US
      } else if (end.why === 'silent') this.#survey.gone(peer)
      else if (end.why !== 'busy' && end.why !== 'map') search.turn++
    })
  }

  #isLate(name: string): boolean {
    const { nowUs } = this.#house
    return nowUs - (this.#searches.get(name)?.sinceUs ?? nowUs) > ALL_WANTED_US
  }

  #giveUp(name: string, { sinceUs }: Search): void {
    const { membership, nowUs, options } = this.#house
    const arrival = this.#arriving.get(name)
    if (arrival === undefined) return
    const waitUs = countsUpTo(arrival) >= options.r ? ALL_WANTED_US : GONE_FOR_GOOD_US
    if (nowUs - sinceUs < waitUs) return
    for (const node of missing(arrival)) {
      // One that lost its disk after it left answers, but never by the map of the ring.
      const isOfUse = this.#answers(node) && this.#survey.isOver(node, name)
      if (isOfUse || membership.ring.members.includes(node)) continue
      reached(situations.sourceGivenUp)
      this.#merged(name, node, 0)
    }
  }

  /** All that the peer had is here. `misses`: of whom it has not had everything itself, so that they have to be asked as well. */
  #merged(name: string, peer: EndpointId, counted: number, misses: readonly EndpointId[] = []): void {
    const known = this.#arriving.get(name)
    if (known === undefined) return
    if (isWithNobody(known)) this.#searches.get(name)?.askedTwice.add(peer)
    const others = misses.filter((node) => node !== this.#house.id && !known.sources.includes(node))
    const arrival = { ...known, sources: [...known.sources, ...others], merged: new Map([...known.merged, [peer, counted]]) }
    if (missing(arrival).length > 0 || (this.lostDisk && isWithNobody(arrival))) this.#arriving.set(name, arrival)
    else this.#arrived(name)
    this.#persistSoon()
  }

  /**
   * No source was whole when it was asked. One of them may have been filled since, by another that then lost its disk. Or they have all
   * forgotten a newer map, by which another home still has it. So this node asks each member again, and the homes that it has heard of since,
   * and leaves time for gossip. Only then it takes what it has for all there is.
   */
  #beginAnew(name: string, partition: number, { askedTwice }: Search): void {
    const { membership, id } = this.#house
    const arrival = this.#arriving.get(name)
    if (arrival === undefined || !isWithNobody(arrival)) return
    const unasked = membership.ring.homes(partition).filter((home) => home !== id && !arrival.sources.includes(home))
    const isSure = arrival.sources.every((node) => askedTwice.has(node) || !membership.ring.members.includes(node))
    if (unasked.length > 0) this.#arriving.set(name, { ...arrival, sources: [...arrival.sources, ...unasked] })
    else if (isSure && this.#isLate(name)) {
      reached(situations.noSourceWhole)
      this.#arrived(name)
    } else return
    this.#persistSoon()
  }

  #arrived(name: string): void {
    this.#arriving.delete(name)
    this.#searches.delete(name)
    reached(situations.partitionArrived)
    this.#house.count('partitions-arrived')
  }

  #tell(): void {
    const isWaiting = this.waiting.length > 0
    if (this.#isWaiting && !isWaiting) this.#house.emit('arrived')
    this.#isWaiting = isWaiting
  }

  #persistSoon(): void {
    if (this.#isUnwritten) return
    this.#isUnwritten = true
    this.#house.after(PERSIST_US, () => {
      this.#isUnwritten = false
      this.#house.membership.persist()
    })
  }
}
