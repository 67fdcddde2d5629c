/** The links of one network and the queue of their delayed messages. Pure: the caller supplies the time, and does the sending. */

import type { EndpointId } from '../protocol/machine.ts'
import { seededRandom } from '../protocol/random.ts'
import { Heap } from '../util/heap.ts'
import { type DelaySample, DelaySampler } from './delay-sampler.ts'
import { Link, type LinkDatagram, type LinkMedium, type Payload } from './link-model.ts'
import { touchCountsOf } from './link-statistics.ts'
import { type FateCounts, type LinkCounters, type LinkRules, type LinkUpdate, OPEN_LINK, type TouchCounts } from './types.ts'

export type DatagramFate = Exclude<LinkDatagram['fate'], 'travels'>

export interface ScheduledLink<P extends Payload> {
  readonly link: Link<P>
  readonly delays: DelaySampler
  hasReorderTimer: boolean
}

export interface LinkTransport<P extends Payload, W> {
  /** Adds the transport's own state to a new link. */
  extend(scheduled: ScheduledLink<P>): W
  /** Sends a datagram that has passed its link, or records one that was dropped. Returns what became of it. */
  finish(wire: W, datagram: LinkDatagram<P>, nowMs: number): DatagramFate
}

/** The end of a datagram's delay or, if `passage` is null, the timeout of a datagram held back for reordering. */
interface QueueItem<P extends Payload, W> {
  readonly wire: W
  readonly passage: LinkDatagram<P> | null
}

export class LinkScheduler<P extends Payload, W extends ScheduledLink<P>> {
  /** The counts from just before the latest `apply`. */
  touched: TouchCounts = {}
  readonly #seed: string
  readonly #medium: LinkMedium<P>
  readonly #transport: LinkTransport<P, W>
  readonly #wires = new Map<string, W>()
  readonly #queue = new Heap<QueueItem<P, W>>()

  constructor(seed: string, medium: LinkMedium<P>, transport: LinkTransport<P, W>) {
    this.#seed = seed
    this.#medium = medium
    this.#transport = transport
  }

  /** The time at which the caller must call `releaseDue`; Infinity if nothing is delayed. */
  get nextAtMs(): number {
    return this.#queue.nextAt
  }

  /** Yields the datagrams that are delayed or held, in no particular order. */
  *inFlight(): Iterable<readonly [Link<P>, LinkDatagram<P>]> {
    for (const { item } of this.#queue.entries) if (item.passage !== null) yield [item.wire.link, item.passage]
    for (const { link } of this.#wires.values()) for (const passage of link.held) yield [link, passage]
  }

  all(): Iterable<W> {
    return this.#wires.values()
  }

  /** Returns a link, and creates it on first use. */
  get(from: EndpointId, to: EndpointId): W {
    const name = `${from}>${to}`
    const existing = this.#wires.get(name)
    if (existing !== undefined) return existing
    const wire = this.#transport.extend({
      link: new Link(from, to, seededRandom(`${this.#seed}/${name}`), this.#medium),
      delays: new DelaySampler(seededRandom(`${this.#seed}/${name}/delays`)),
      hasReorderTimer: false,
    })
    this.#wires.set(name, wire)
    return wire
  }

  /** Returns a link's rules, without creating the link. */
  rules(from: EndpointId, to: EndpointId): LinkRules {
    return this.#wires.get(`${from}>${to}`)?.link.rules ?? OPEN_LINK
  }

  /** Returns the result of `Link.admit`. */
  admit(wire: W, payload: P, nowMs: number, latencyMs = 0): readonly LinkDatagram<P>[] {
    const passages = wire.link.admit(payload, nowMs, latencyMs)
    for (const passage of passages) {
      if (passage.fate === 'travels') this.#queue.push(passage.releaseAtMs, { wire, passage })
      else this.#transport.finish(wire, passage, nowMs)
    }
    this.#scheduleReorderTimeout(wire)
    return passages
  }

  releaseDue(nowMs: number): void {
    for (let due = this.#queue.popDue(nowMs); due !== undefined; due = this.#queue.popDue(nowMs)) {
      const { wire, passage } = due
      if (passage === null) wire.hasReorderTimer = false
      const left = passage === null ? wire.link.expire(nowMs) : wire.link.leave(passage, nowMs)
      for (const released of left) this.#transport.finish(wire, released, nowMs)
      this.#scheduleReorderTimeout(wire)
    }
  }

  /** Replaces the rules of links. A link whose hold ends delivers its held datagrams. */
  apply(updates: readonly LinkUpdate[], nowMs: number): void {
    this.touched = touchCountsOf([...this.#wires].map(([name, { link }]) => [name, link]))
    const wires = updates.map(({ from, to, rules }) => {
      const wire = this.get(from, to)
      const { rate } = wire.link.rules
      wire.link.setRules(rules, nowMs)
      if (rate !== 0 && rate !== rules.rate) this.#rescaleQueue(wire, nowMs, rules.rate === 0 ? 0 : rate / rules.rate)
      wire.delays.startPeriod(nowMs)
      return wire
    })
    // Deliver only after all rules are set, because a receiver in this thread may reply at once.
    for (const wire of wires) if (!wire.link.rules.hold && wire.link.heldCount > 0) this.#release(wire, nowMs)
  }

  /** Ends every hold, and counts what became of the held datagrams. */
  release(nowMs: number): FateCounts {
    const held = [...this.#wires.values()].filter(({ link }) => link.rules.hold)
    const released: Record<string, number> = {}
    for (const fate of held.flatMap((wire) => this.#release(wire, nowMs))) released[fate] = (released[fate] ?? 0) + 1
    return released
  }

  counters(): Record<string, LinkCounters> {
    return Object.fromEntries([...this.#wires].map(([name, { link }]) => [name, link.counters()]))
  }

  delays(): Record<string, readonly DelaySample[]> {
    const sampled = [...this.#wires].map(([name, { delays }]) => [name, delays.samples()] as const)
    return Object.fromEntries(sampled.filter(([, samples]) => samples.length > 0))
  }

  /** Multiplies the time that the link's datagrams have yet to spend in its queue, after its rate has changed. */
  #rescaleQueue(wire: W, nowMs: number, factor: number): void {
    const isQueued = (item: QueueItem<P, W>): boolean => item.wire === wire && (item.passage?.queuedUntilMs ?? 0) > nowMs
    const queued = this.#queue.entries.filter(({ item }) => isQueued(item)).sort((a, b) => a.order - b.order)
    this.#queue.retain((item) => !isQueued(item))
    for (const { item } of queued) {
      const { passage } = item
      if (passage?.queuedUntilMs === undefined) continue
      const delayMs = passage.releaseAtMs - passage.queuedUntilMs
      passage.queuedUntilMs = nowMs + (passage.queuedUntilMs - nowMs) * factor
      // Rounding errors must not reorder datagrams that have the same delay.
      passage.releaseAtMs = passage.queuedUntilMs + Math.round(delayMs * 1e3) / 1e3
      this.#queue.push(passage.releaseAtMs, item)
    }
  }

  #release(wire: W, nowMs: number): DatagramFate[] {
    return wire.link.release().map((passage) => this.#transport.finish(wire, passage, nowMs))
  }

  /** Schedules the timeout of a datagram that waits to be overtaken, unless the link already has such a timeout queued. */
  #scheduleReorderTimeout(wire: W): void {
    if (wire.hasReorderTimer || wire.link.deferredUntilMs === Number.POSITIVE_INFINITY) return
    wire.hasReorderTimer = true
    this.#queue.push(wire.link.deferredUntilMs, { wire, passage: null })
  }
}
