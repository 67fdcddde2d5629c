/**
 * Carries the UDP datagrams of real servers and their clients through the link model. `TcpRelay` owns it, and gives it the same addresses
 * and rules. It listens on every declared port from the start, so it loses nothing of a server that binds its port late or again.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import { DATAGRAMS, type LinkDatagram, type LinkMedium } from '../link-model.ts'
import { type DatagramFate, LinkScheduler, type ScheduledLink } from '../link-scheduler.ts'
import { PreciseTimer } from '../precise-timer.ts'
import { isBetweenEndpoints, UNKNOWN } from '../tcp/caller-lookup.ts'
import type { RunAddresses } from '../tcp/run-addresses.ts'
import type { SegmentTrace } from '../tcp/segment-trace.ts'
import type { ProcessOf } from '../tcp/socket-owners.ts'
import type { SocketAddress } from '../tcp/socket-table.ts'
import { type FateCounts, isFaulty, type LinkCounters, type LinkUpdate, OPEN_LINK, type TouchCounts } from '../types.ts'
import { DatagramBypass } from './datagram-bypass.ts'
import { SenderLookup } from './sender-lookup.ts'
import { type OwnedSocket, StandIns } from './stand-ins.ts'

export interface DatagramRelayOptions {
  readonly seed: string
  readonly addresses: RunAddresses
  readonly trace: SegmentTrace
  /** The running programs of members and clients. */
  readonly processes: Iterable<ProcessOf>
  nowMs(): number
  onWarning(text: string): void
}

interface Datagram {
  readonly content: Uint8Array
  readonly length: number
  readonly sender: OwnedSocket
  readonly receiver: OwnedSocket
}

const MEDIUM: LinkMedium<Datagram> = {
  ...DATAGRAMS,
  chargedLength: ({ length }) => length,
  corrupt: (datagram, random) => ({ ...datagram, content: DATAGRAMS.corrupt(datagram.content, random) }),
}

export class DatagramRelay {
  readonly bypass: DatagramBypass
  /** How many datagrams came from a sender that could not be identified. */
  strangers = 0
  /** The counts of the whole run, with those of unknown senders. */
  readonly totals = { passed: 0, dropped: 0 }
  readonly #options: DatagramRelayOptions
  readonly #deadMembers = new Set<EndpointId>()
  readonly #standIns: StandIns
  readonly #lookup: SenderLookup
  readonly #links: LinkScheduler<Datagram, ScheduledLink<Datagram>>
  readonly #timer: PreciseTimer
  /** The members for which an unknown sender was reported, during the current fault. */
  readonly #warnedAbout = new Set<EndpointId>()

  constructor(options: DatagramRelayOptions) {
    this.#options = options
    this.bypass = new DatagramBypass(options.addresses)
    this.#lookup = new SenderLookup(options.processes)
    this.#standIns = new StandIns(options.addresses, {
      identify: (source) => options.addresses.memberAt(source.host) ?? this.#lookup.find(source) ?? UNKNOWN,
      receive: (sender, receiver, content) => this.#receive(sender, receiver, content),
    })
    this.#links = new LinkScheduler(`${options.seed}/udp`, MEDIUM, {
      extend: (scheduled) => scheduled,
      finish: (wire, datagram, nowMs) => this.#finish(wire, datagram, nowMs),
    })
    this.#timer = new PreciseTimer(options.nowMs, () => this.#releaseDue(options.nowMs()))
  }

  get socketErrors(): number {
    return this.#standIns.errors
  }

  /** Takes the datagrams for a member's port at `address`. `from` is the only caller of a pair address, and null for a front. */
  listen(address: SocketAddress, from: EndpointId | null, to: EndpointId): void {
    const real = { host: this.#options.addresses.real(to), port: address.port }
    this.#standIns.listen(address, from, { owner: to, address: real })
    if (from === null) this.bypass.declare(to, real)
  }

  /** Call it before the member's server is spawned. */
  noteStart(id: EndpointId): void {
    this.#deadMembers.delete(id)
    this.bypass.stopWatching(id)
  }

  /** Call it when the member's server is killed, and when it has exited. */
  noteDeath(id: EndpointId): void {
    this.#deadMembers.add(id)
    this.bypass.watchRealPorts(id)
  }

  apply(updates: readonly LinkUpdate[], nowMs: number): void {
    if (this.#standIns.isEmpty) return
    this.#links.apply([...updates, ...this.#unknownLinks(updates)], nowMs)
    this.#timer.set(this.#links.nextAtMs)
  }

  /** The counts from just before the latest `apply`. */
  touched(): TouchCounts {
    return this.#links.touched
  }

  release(): FateCounts {
    return this.#links.release(this.#options.nowMs())
  }

  /** Returns the counters of the links that were offered a datagram, keyed `from>to`. */
  counters(): Map<string, LinkCounters> {
    const known = [...this.#links.all()].filter(({ link }) => isBetweenEndpoints(link))
    const all = known.map(({ link }) => [`${link.from}>${link.to}`, link.counters()] as const)
    return new Map(all.filter(([, { passed, held, dropped }]) => passed + held + Object.keys(dropped).length > 0))
  }

  close(): void {
    this.#timer.set(Number.POSITIVE_INFINITY)
    this.#standIns.close()
    this.bypass.close()
  }

  /**
   * Returns the rules for unknown senders, as they are after `updates`. Such a sender could be anyone. So it is cut off from each endpoint that
   * a fault touches, and is as far away as the farthest endpoint.
   */
  #unknownLinks(updates: readonly LinkUpdate[]): LinkUpdate[] {
    const before = [...this.#links.all()].map(({ link: { from, to, rules } }) => ({ from, to, rules }))
    const links = [...new Map([...before, ...updates].map((link) => [`${link.from}>${link.to}`, link])).values()].filter(isBetweenEndpoints)
    const endpoints = new Set([UNKNOWN, ...links.flatMap(({ from, to }) => [from, to])])
    return [...endpoints].flatMap((id) => {
      const own = links.filter(({ from, to }) => id === UNKNOWN || from === id || to === id).map(({ rules }) => rules)
      const rules = { ...OPEN_LINK, cut: own.some(isFaulty), distanceMs: Math.max(0, ...own.map(({ distanceMs }) => distanceMs)) }
      if (!rules.cut) this.#warnedAbout.delete(id)
      return [
        { from: UNKNOWN, to: id, rules },
        { from: id, to: UNKNOWN, rules },
      ]
    })
  }

  #receive(sender: OwnedSocket, receiver: OwnedSocket, content: Buffer): void {
    const nowMs = this.#options.nowMs()
    // Release due datagrams first, or an undelayed new datagram would overtake them.
    this.#links.releaseDue(nowMs)
    const wire = this.#links.get(sender.owner, receiver.owner)
    this.#links.admit(wire, { content, length: content.length, sender, receiver }, nowMs)
    this.#timer.set(this.#links.nextAtMs)
    this.bypass.noteRelayed(sender, receiver, content)
    if (sender.owner !== UNKNOWN) return
    this.strangers++
    if (wire.link.rules.cut) this.#warnOfUnknownSender(receiver.owner)
  }

  #warnOfUnknownSender(to: EndpointId): void {
    if (to === UNKNOWN || this.#warnedAbout.has(to)) return
    this.#warnedAbout.add(to)
    this.#options.onWarning(
      `the lab cannot tell which node or client sends datagrams to ${to}. It drops them until no fault affects ${to}. Bind the sending socket to {real}`,
    )
  }

  #releaseDue(nowMs: number): void {
    this.#links.releaseDue(nowMs)
    this.#timer.set(this.#links.nextAtMs)
  }

  #finish({ link }: ScheduledLink<Datagram>, { fate, bytes: datagram, arrivedMs }: LinkDatagram<Datagram>, nowMs: number): DatagramFate {
    let outcome = fate as DatagramFate
    if (fate === 'passed') {
      outcome = this.#deliver(datagram)
      if (outcome === 'passed') link.countPassed(datagram.length)
      else link.countDrop(outcome)
    }
    this.totals[outcome === 'passed' ? 'passed' : 'dropped']++
    this.#options.trace.push(link, 'datagram', datagram.length, outcome, arrivedMs, nowMs)
    return outcome
  }

  #deliver({ sender, receiver, content }: Datagram): DatagramFate {
    if (this.#deadMembers.has(receiver.owner)) return 'unmapped'
    return this.#standIns.send(sender, receiver, content) ? 'passed' : 'send-error'
  }
}
