/**
 * The UDP relay. Each endpoint has one relay socket, whose port is its virtual address. A process sends packets of datagrams, each of which
 * names the virtual addresses of its sender i and its receiver j, and passes the link i → j by itself. The relay never decodes messages.
 */

import { PROBE } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { observation } from '../../runtime/process/run-observer.ts'
import { readPacket } from '../../runtime/process/udp/packet.ts'
import type { RunClock } from '../../util/io/run-clock.ts'
import { afterSocketReads, LOOPBACK, openSocket } from '../../util/io/udp-socket.ts'
import type { DelaySample } from '../delay-sampler.ts'
import { DATAGRAMS } from '../link-model.ts'
import { LinkScheduler, type ScheduledLink } from '../link-scheduler.ts'
import { PreciseTimer } from '../precise-timer.ts'
import type { FateCounts, LinkCounters, LinkUpdate, TimeSpan, TouchCounts, TraceRecord, TransitReport } from '../types.ts'
import { type PackedTrace, TraceRing } from './datagram-trace.ts'
import { Egress } from './egress.ts'
import { ProcessSocket, RelayEndpoint, type RelayLink } from './endpoints.ts'
import { SlowMotionTransit } from './slow-motion-transit.ts'
import { type ArchivedTraces, TraceArchive } from './trace-archive.ts'

/** A failed request, which is reported to the caller while the relay keeps running. */
export class RelayRequestError extends Error {
  static override readonly name = 'RelayRefusal'
  readonly code = 'refused'
}

export class Relay {
  readonly #clock: RunClock
  readonly #endpoints = new Map<EndpointId, RelayEndpoint>()
  readonly #byVirtualPort = new Map<number, RelayEndpoint>()
  readonly #byRealPort = new Map<number, ProcessSocket>()
  readonly #links: LinkScheduler<Uint8Array, RelayLink>
  readonly #timer: PreciseTimer
  readonly #trace = new TraceRing()
  readonly #archive = new TraceArchive()
  readonly #egress = new Egress(this.#trace)
  readonly transit = new SlowMotionTransit()
  /** See `NetworkReport`. */
  strangers = 0
  socketErrors = 0
  #packets = 0

  constructor(seed: string, clock: RunClock) {
    this.#links = new LinkScheduler(seed, DATAGRAMS, {
      extend: (scheduled) => this.#createWire(scheduled),
      finish: (wire, datagram, atMs) => this.#egress.finish(wire, datagram, atMs),
    })
    this.#clock = clock
    this.#timer = new PreciseTimer(
      () => clock.dilatedMs(),
      () => {
        this.#releaseDue(clock.nowMs())
        this.#egress.sendPackets()
      },
    )
  }

  /** Opens the relay socket that stands in for the endpoint, unless it is already open, and returns its port. */
  async open(id: EndpointId): Promise<number> {
    const existing = this.#endpoints.get(id)
    if (existing !== undefined) return existing.virtualPort
    const socket = await openSocket()
    const raced = this.#endpoints.get(id)
    if (raced !== undefined) {
      socket.close()
      return raced.virtualPort
    }
    const endpoint = new RelayEndpoint(id, socket)
    this.#endpoints.set(id, endpoint)
    this.#byVirtualPort.set(endpoint.virtualPort, endpoint)
    for (const wire of this.#links.all()) this.#connectWire(wire, endpoint)
    socket.on('error', () => this.socketErrors++)
    socket.on('message', (bytes, remote) => {
      const sender = remote.address === LOOPBACK ? this.#byRealPort.get(remote.port) : undefined
      if (sender === undefined) this.strangers++
      else this.#onPacket(sender, bytes)
    })
    return endpoint.virtualPort
  }

  async close(): Promise<void> {
    this.#timer.set(Number.POSITIVE_INFINITY)
    this.#egress.sendPackets()
    await Promise.all([...this.#endpoints.values()].map(({ socket }) => new Promise<void>((resolve) => socket.close(() => resolve()))))
  }

  attach(id: EndpointId, port: number): void {
    const endpoint = this.#getEndpoint(id)
    if (!Number.isInteger(port) || port < 1 || port > 65_535) throw new RelayRequestError(`${port} is no port`)
    this.detach(id)
    const socket = this.#byRealPort.get(port) ?? new ProcessSocket(port)
    socket.endpoints.add(endpoint)
    endpoint.processSocket = socket
    this.#byRealPort.set(port, socket)
  }

  detach(id: EndpointId): void {
    const endpoint = this.#getEndpoint(id)
    const socket = endpoint.processSocket
    endpoint.processSocket = null
    socket?.endpoints.delete(endpoint)
    if (socket?.endpoints.size === 0) this.#byRealPort.delete(socket.port)
  }

  /** Applies all link updates atomically and returns when they took effect. A link whose hold ends delivers its held datagrams. */
  apply(updates: readonly LinkUpdate[]): number {
    const nowMs = this.#clock.nowMs()
    if (updates.some(({ rules }) => rules.distanceMs > 0)) this.#timer.makeStrict()
    this.#links.apply(updates, nowMs)
    this.#setTimer()
    return nowMs
  }

  touched(): TouchCounts {
    return this.#links.touched
  }

  release(): FateCounts {
    const released = this.#links.release(this.#clock.nowMs())
    this.#setTimer()
    return released
  }

  async transitReport(): Promise<TransitReport> {
    this.#releaseDue(this.#clock.nowMs())
    await afterSocketReads()
    if (this.#clock.speed === 0) for (const [link, passage] of this.#links.inFlight()) this.transit.record(link, [passage])
    return { ...this.transit.takeChanges(), nextMs: Math.min(this.#links.nextAtMs, this.#egress.nextMs), packets: this.#packets }
  }

  counters(): Record<string, LinkCounters> {
    return this.#links.counters()
  }

  delays(): Record<string, readonly DelaySample[]> {
    return this.#links.delays()
  }

  virtualPorts(): Set<number> {
    return new Set(this.#byVirtualPort.keys())
  }

  /** The smallest receive buffer of the relay's sockets, as the system reports it; 0 if none is open. */
  receiveBufferBytes(): number {
    const sizes = [...this.#endpoints.values()].map((endpoint) => endpoint.socket.getRecvBufferSize())
    return sizes.length === 0 ? 0 : Math.min(...sizes)
  }

  takeTrace(): PackedTrace {
    const trace = this.#trace.take()
    this.#archive.add(trace)
    return trace
  }

  pastTrace(span: TimeSpan): ArchivedTraces {
    return { ...this.#archive.find(span, this.#trace.peek()), held: [...this.#heldRecords(span)] }
  }

  *#heldRecords({ fromNs, toNs }: TimeSpan): Iterable<TraceRecord> {
    for (const { link } of this.#links.all()) {
      for (const { arrivedMs, bytes, damaged } of link.held) {
        const time = Math.round(arrivedMs * 1e6)
        if (time < fromNs || time > toNs) continue
        // The bytes are copied, since a view would take its whole packet to the other thread.
        const record = { time, from: link.from, to: link.to, bytes: bytes.length, fate: 'held', head: Uint8Array.from(bytes) }
        yield damaged ? { ...record, damaged } : record
      }
    }
  }

  #getEndpoint(id: EndpointId): RelayEndpoint {
    const endpoint = this.#endpoints.get(id)
    if (endpoint === undefined) throw new RelayRequestError(`${id} has no virtual address`)
    return endpoint
  }

  #createWire({ link, delays }: ScheduledLink<Uint8Array>): RelayLink {
    const { from, to } = link
    const wire: RelayLink = {
      link,
      source: null,
      to: null,
      fromCode: this.#trace.codeOf(from),
      toCode: this.#trace.codeOf(to),
      delays,
      hasReorderTimer: false,
    }
    for (const id of [from, to]) {
      const endpoint = this.#endpoints.get(id)
      if (endpoint !== undefined) this.#connectWire(wire, endpoint)
    }
    return wire
  }

  #connectWire(wire: RelayLink, endpoint: RelayEndpoint): void {
    if (wire.link.from === endpoint.id) wire.source = endpoint
    if (wire.link.to !== endpoint.id) return
    wire.to = endpoint
    endpoint.inbound.set(wire.link.from, wire)
  }

  #onPacket(sender: ProcessSocket, packet: Uint8Array): void {
    this.#packets++
    const nowMs = this.#clock.nowMs()
    // Release due datagrams first, or an undelayed new datagram would overtake them.
    if (this.#links.nextAtMs <= nowMs) this.#releaseDue(nowMs)
    const transitMs = this.transit.timeAt(nowMs, this.#clock.speed)
    const isWhole = readPacket(packet, (fromPort, toPort, bytes) => {
      const from = this.#byVirtualPort.get(fromPort)
      const to = this.#byVirtualPort.get(toPort)
      // A process may send only in the name of its own endpoints.
      if (from?.processSocket !== sender || to === undefined) this.strangers++
      else this.#admit(to.inbound.get(from.id) ?? this.#links.get(from.id, to.id), bytes, nowMs, transitMs)
    })
    if (!isWhole) this.strangers++
    this.#setTimer()
  }

  #admit(wire: RelayLink, bytes: Uint8Array, nowMs: number, transitMs: number): void {
    const { link } = wire
    const isSlowed = transitMs > 0 && link.from !== PROBE && link.to !== PROBE
    const addedMs = isSlowed ? Math.max(0, transitMs - link.rules.delayMs - link.rules.distanceMs) : 0
    const passages = this.#links.admit(wire, bytes, nowMs, addedMs)
    if (isSlowed) this.transit.record(link, passages)
    if (observation.observer === null) return
    for (const { fate, releaseAtMs } of passages) {
      const delayMs = fate === 'travels' ? releaseAtMs - nowMs : 0
      observation.observer.onDatagram({ from: link.from, to: link.to, bytes, delayMs, isDropped: fate !== 'travels' && fate !== 'passed' })
    }
  }

  #setTimer(): void {
    this.#timer.set(this.#clock.wakeAtDilatedMs(Math.min(this.#links.nextAtMs, this.#egress.nextMs)))
  }

  #releaseDue(nowMs: number): void {
    this.#egress.flush(nowMs)
    this.#links.releaseDue(nowMs)
    this.#setTimer()
  }
}
