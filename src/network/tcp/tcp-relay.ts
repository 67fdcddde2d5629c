/**
 * Carries the TCP connections of real servers and their clients, and applies the fault plan to them. It runs in the lab's main thread.
 * Its `DatagramRelay` does the same for UDP.
 *
 * A fault applies to a pair of endpoints, so the relay must know who is calling. It tries, in this order: the pair address that was called,
 * the caller's source address, and the socket's owner in /proc.
 */

import type { Socket } from 'node:net'
import { Mutex } from 'async-mutex'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { DatagramRelay } from '../datagrams/datagram-relay.ts'
import type { DelaySample } from '../delay-sampler.ts'
import { LinkStatistics, sumCounts, touchCountsOf, withDatagrams } from '../link-statistics.ts'
import {
  type FateCounts,
  isFaulty,
  type LinkUpdate,
  type Network,
  type NetworkReport,
  type NetworkTrace,
  OPEN_LINK,
  type TouchCounts,
} from '../types.ts'
import { type BypassResult, checkBypass } from './bypass-check.ts'
import { CallerLookup, isBetweenEndpoints, UNKNOWN } from './caller-lookup.ts'
import { type LinkUsage, measureUsage } from './link-usage.ts'
import { PacketLoss } from './packet-loss.ts'
import { RelayListener } from './relay-listener.ts'
import { type ConnectionObserver, forgetAbandoned, RelayedConnection, type ServerSide } from './relayed-connection.ts'
import { RunAddresses } from './run-addresses.ts'
import { SegmentTrace } from './segment-trace.ts'
import { ShortConnections } from './short-connections.ts'
import type { ProcessOf } from './socket-owners.ts'
import type { SocketAddress } from './socket-table.ts'
import { endInOrder, reset } from './stream-direction.ts'
import { StreamLink } from './stream-link.ts'
import { TrafficTurns } from './traffic-turns.ts'

/** Further connections are reset. With the queue limit of a connection, this bounds the relay's memory. */
export const MAX_CONNECTIONS = 8_192

export interface TcpRelayOptions {
  readonly seed: string
  /** Whether the members' ports take UDP too. */
  readonly carriesDatagrams?: boolean
  /** Returns milliseconds since the run began. */
  nowMs(): number
  /** Takes a sentence for the user when the relay holds an unknown caller, or has too many connections. */
  onWarning?(text: string): void
  /** Is offered each new connection to a member, except those of other members. `from` is null for an unidentified caller. */
  observe?(to: EndpointId, connection: ServerSide, from: EndpointId | null): readonly ConnectionObserver[]
}

/** The member and port to which a new connection goes. */
export interface Target {
  readonly to: EndpointId
  readonly port: number
}

/** A role, such as `writer`, that passes from member to member. */
export interface Role {
  readonly name: string
  /** Returns the members that have the role now; at least one. */
  members(): readonly EndpointId[]
  /** Picks one of them for a new connection. */
  choose(): Target
}

export interface LastSender {
  readonly id: EndpointId
  readonly atMs: number
}

interface Member {
  readonly ports: readonly number[]
  isOpen: boolean
}

export class TcpRelay implements Network {
  readonly addresses: RunAddresses
  readonly #options: TcpRelayOptions
  readonly shortConnections: ShortConnections
  readonly packetLoss: PacketLoss
  readonly #datagrams: DatagramRelay
  readonly #members = new Map<EndpointId, Member>()
  readonly #pids = new Map<EndpointId, number>()
  readonly #clientPids = new Set<ProcessOf>()
  readonly #forgetClient = new Map<EndpointId, () => void>()
  readonly #toolPids = new Set<ProcessOf>()
  readonly #lookup = new CallerLookup(this.#pids, { [Symbol.iterator]: () => [...this.#clientPids, ...this.#toolPids].values() })
  /** Keyed `host:port`. */
  readonly #listeners = new Map<string, RelayListener>()
  /** The listeners whose target passes from member to member. */
  readonly #roles = new Map<RelayListener, Role>()
  /** Keyed `from>to`. */
  readonly #links = new Map<string, StreamLink>()
  /** Keyed `a|b`, with the two members in sorted order. */
  readonly #turns = new Map<string, TrafficTurns>()
  readonly #connections = new Set<RelayedConnection>()
  readonly #unidentified = new Set<Socket>()
  /** Keeps overlapping calls of `apply` in order. */
  readonly #lossChanges = new Mutex()
  readonly #trace = new SegmentTrace()
  /** The members for which a held unknown caller was reported, during the current fault. */
  readonly #warnedAbout = new Set<EndpointId>()
  readonly #heldUnknown = new WeakSet<RelayedConnection>()
  #onShapingChange: ((isShaping: boolean) => Promise<void>) | null = null
  #onFailure: (error: Error) => void = () => {}
  #touched: TouchCounts = {}
  /** Whether a fault or a distance is in force, which traffic beside the relay would escape. */
  #isShaping = false
  #hasShapedTraffic = false
  #hasHadFault = false
  #unknownCallers = 0
  #socketErrors = 0
  #hasOverflowed = false
  #isClosed = false

  private constructor(addresses: RunAddresses, options: TcpRelayOptions) {
    this.addresses = addresses
    this.#options = options
    this.shortConnections = new ShortConnections(addresses.clientSource)
    this.packetLoss = new PacketLoss(addresses.prefix, (text) => options.onWarning?.(text))
    this.#datagrams = new DatagramRelay({
      seed: options.seed,
      addresses,
      trace: this.#trace,
      processes: { [Symbol.iterator]: () => [...this.#pids, ...this.#clientPids, ...this.#toolPids].values() },
      nowMs: options.nowMs,
      onWarning: (text) => options.onWarning?.(text),
    })
  }

  /** Reserves the run's addresses. Rejects with EnvironmentFailure if there are none. */
  static async open(options: TcpRelayOptions): Promise<TcpRelay> {
    return new TcpRelay(await RunAddresses.claim(), options)
  }

  /** Whether a network fault was ever in force. */
  get hasHadFault(): boolean {
    return this.#hasHadFault
  }

  /** Whether a network fault or a distance between zones was ever in force. */
  get hasShapedTraffic(): boolean {
    return this.#hasShapedTraffic
  }

  /** Sets the function that is called when the first fault or distance has begun, and when the last has ended. `apply` waits for it. */
  onShapingChange(listener: (isShaping: boolean) => Promise<void>): void {
    this.#onShapingChange = listener
  }

  /** Declares a server or helper process and its ports, once. Callers are refused until `openFronts`. */
  addMember(id: EndpointId, ports: readonly number[]): void {
    if (this.#members.has(id)) throw new RangeError(`${id} is already a server of this cluster`)
    this.#members.set(id, { ports, isOpen: false })
    this.#link(UNKNOWN, id)
    this.#addListeners(this.addresses.front(id), null, id)
    this.#updateUnknownLinks()
  }

  /** Tells the relay the member's main process, right after the spawn; null once it has exited. */
  setProcess(id: EndpointId, pid: number | null): void {
    if (pid === null) this.#pids.delete(id)
    else {
      this.#pids.set(id, pid)
      this.#datagrams.bypass.stopWatching(id)
    }
  }

  /** Like `setProcess`, for the program of a client. */
  setClientProcess(id: EndpointId, pid: number | null): void {
    this.#forgetClient.get(id)?.()
    if (pid !== null) this.#forgetClient.set(id, this.addClientProcess(id, pid))
  }

  /** Counts one more program as the client, until the returned function is called. */
  addClientProcess(id: EndpointId, pid: number): () => void {
    const entry = [id, pid] as const
    this.#clientPids.add(entry)
    return () => void this.#clientPids.delete(entry)
  }

  /** Like `addClientProcess`, for an operator's tool. It may also call real addresses, so the bypass check leaves it out. */
  addToolProcess(id: EndpointId, pid: number): () => void {
    const entry = [id, pid] as const
    this.#toolPids.add(entry)
    return () => void this.#toolPids.delete(entry)
  }

  /** Declares that an application inside the lab's own process is this client. With two such clients, the relay cannot tell them apart. */
  addInProcessCaller(id: EndpointId): void {
    this.#lookup.inProcessCallers.add(id)
  }

  /**
   * Accepts connections on all addresses that lead to the member. Call it, or `checkFronts`, before each spawn: both reject with
   * EnvironmentFailure if an installed service holds one of the ports on all addresses, and would be reached in place of the member.
   */
  openFronts(id: EndpointId): Promise<void> {
    this.#member(id).isOpen = true
    this.#datagrams.noteStart(id)
    return this.#updateListenersOf(id)
  }

  /** Tests that the member's front can be opened, and leaves it as it was. */
  async checkFronts(id: EndpointId): Promise<void> {
    this.#datagrams.noteStart(id)
    for (const listener of [...this.#listeners.values()].filter(({ from, to }) => from === null && to === id)) {
      await listener.setOpen(true)
      await this.#updateListener(listener)
    }
  }

  /** Refuses new connections to a member that is dying or dead. Its open connections end by themselves, behind their queued bytes. */
  closeFronts(id: EndpointId): Promise<void> {
    this.#member(id).isOpen = false
    this.#datagrams.noteDeath(id)
    return this.#updateListenersOf(id).catch(this.#onFailure)
  }

  /** Opens the pair address at which `from`, a member or client, reaches all ports of `to`, and returns it. It lasts for the run. */
  async route(from: EndpointId, to: EndpointId): Promise<string> {
    const host = this.addresses.pair(from, to)
    await Promise.all(this.#addListeners(host, from, to).map((listener) => this.#updateListener(listener)))
    return host
  }

  /** Like `route`, for a user's program. A cut drops packets at this address, so the lab's own client of that name has another. */
  async routeProgram(from: EndpointId, to: EndpointId): Promise<string> {
    const host = this.addresses.pair(`program of ${from}`, to)
    await Promise.all(this.#addListeners(host, from, to).map((listener) => this.#openForProgram(listener, from, () => [to])))
    return host
  }

  /**
   * Opens an address at which a user's program reaches whichever member has a role, and returns it. A connection stays with its member.
   * The address refuses connections while all members with the role would. Call `updateRoles` when the role may have passed on.
   */
  async routeByRole(from: EndpointId, role: Role, port: number): Promise<string> {
    const host = this.addresses.pair(from, role.name)
    const listener = this.#addListener({ host, port }, from, role.name, role.choose)
    this.#roles.set(listener, role)
    await this.#openForProgram(listener, from, role.members)
    return host
  }

  /** Opens or closes each role's addresses according to its present members. An address that cannot be opened fails the run. */
  updateRoles(): Promise<void> {
    return this.#updateListeners((listener) => this.#roles.has(listener)).catch(this.#onFailure)
  }

  /** Whether no cut separates the two endpoints, in either direction. */
  isLinked(a: EndpointId, b: EndpointId): boolean {
    return [`${a}>${b}`, `${b}>${a}`].every((name) => this.#links.get(name)?.rules.cut !== true)
  }

  /** Returns the one-way delay between the zones of two endpoints; 0 within a zone, and without zones. */
  distanceMs(from: EndpointId, to: EndpointId): number {
    return (this.#links.get(`${from}>${to}`)?.rules ?? OPEN_LINK).distanceMs
  }

  /** Returns the member whose bytes have last reached the client, and their time. Null if none has sent any. */
  lastSenderTo(client: EndpointId): LastSender | null {
    let last: LastSender | null = null
    for (const id of this.#members.keys()) {
      const atMs = this.#links.get(`${id}>${client}`)?.lastPassedMs.data ?? 0
      if (atMs > (last?.atMs ?? 0)) last = { id, atMs }
    }
    return last
  }

  turnsBetween(a: EndpointId, b: EndpointId): TrafficTurns {
    const pair = [a, b].sort().join('|')
    return this.#turns.getOrInsertComputed(pair, () => new TrafficTurns())
  }

  /** Describes the callers' traffic with a member. An unidentified caller may be one of them. */
  usage(callers: readonly EndpointId[], member: EndpointId): Promise<LinkUsage> {
    const links = (name: (caller: EndpointId) => string): StreamLink[] =>
      [...callers, UNKNOWN].flatMap((caller) => this.#links.get(name(caller)) ?? [])
    const forward = links((caller) => `${caller}>${member}`)
    const backward = links((caller) => `${member}>${caller}`)
    return measureUsage(forward, backward, this.#connections)
  }

  /** Looks for traffic that does not pass the relay, and for members that listen outside 127.0.0.0/8. Calls must not overlap. */
  checkBypass({ findsShortConnections = false, starting = [] as readonly EndpointId[] } = {}): Promise<BypassResult> {
    return checkBypass(this.addresses, this.#pids, {
      starting,
      clients: this.#clientPids,
      datagrams: this.#hasShapedTraffic && this.#members.size > 1 ? this.#datagrams.bypass : undefined,
      ...(findsShortConnections && { shortConnections: this.shortConnections }),
    })
  }

  async apply(updates: readonly LinkUpdate[]): Promise<number> {
    // The relay sees neither a refused connection nor a packet that the kernel drops, so it assumes that there was one.
    for (const link of this.#links.values()) {
      const { from, to, rules } = link
      if (rules.reset === true || this.packetLoss.drops(from, to) || this.packetLoss.drops(to, from)) link.countBlocked()
      // A program that drives the lab can be refused between two of its commands, however short the fault is.
      if (rules.reset === true && this.#isUserProgram(from)) link.touched.reset++
    }
    const touched = { ...touchCountsOf(this.#knownLinks()) }
    this.packetLoss.setRules(updates)
    // Packets are dropped before the queues stop. A request that was acknowledged in between would never reach its user timeout.
    if (this.packetLoss.hasCallers) await this.#lossChanges.runExclusive(() => this.#updatePacketLoss())
    const nowMs = this.#options.nowMs()
    for (const { from, to, rules } of updates) this.#link(from, to).setRules(rules, nowMs)
    this.#datagrams.apply(updates, nowMs)
    for (const [name] of this.#knownLinks()) {
      const ofDatagrams = this.#datagrams.touched()[name]
      if (ofDatagrams !== undefined) touched[name] = sumCounts(ofDatagrams, touched[name])
    }
    this.#touched = touched
    this.#updateUnknownLinks()
    for (const connection of this.#connections) this.#updateConnection(connection)
    await this.#updateListeners(({ from }) => from !== null)
    const links = this.#knownLinks().map(([, link]) => link)
    const hasFault = links.some(({ rules }) => isFaulty(rules))
    const wasShaping = this.#isShaping
    this.#isShaping = hasFault || links.some(({ rules }) => rules.distanceMs > 0)
    if (hasFault && !this.#hasHadFault) this.#datagrams.bypass.noteFaultBegins()
    this.#hasHadFault ||= hasFault
    this.#hasShapedTraffic ||= this.#isShaping
    if (this.#isShaping !== wasShaping) await this.#onShapingChange?.(this.#isShaping)
    return Math.round(nowMs * 1e6)
  }

  touched(): TouchCounts {
    return this.#touched
  }

  async release(): Promise<FateCounts> {
    const passed = [...this.#connections].reduce((sum, { heldChunks }) => sum + heldChunks, 0)
    const datagrams = this.#datagrams.release()
    const held = [...this.#links.values()].filter(({ rules }) => rules.hold)
    await this.apply(held.map(({ from, to, rules }) => ({ from, to, rules: { ...rules, hold: false } })))
    return sumCounts({ passed }, datagrams)
  }

  closeConnections(as: readonly EndpointId[], bs: readonly EndpointId[]): number {
    const joins = (a: EndpointId, b: EndpointId): boolean => as.includes(a) && bs.includes(b)
    const between = [...this.#connections].filter(
      ({ route: { forward } }) => joins(forward.from, forward.to) || joins(forward.to, forward.from),
    )
    for (const connection of between) connection.close(endInOrder)
    return between.length
  }

  async report(): Promise<NetworkReport> {
    const datagrams = this.#datagrams.counters()
    const streams = new Map(this.#knownLinks().map(([name, link]) => [name, link.counters()]))
    for (const name of datagrams.keys()) streams.getOrInsert(name, new LinkStatistics().counters())
    return {
      links: Object.fromEntries([...streams].map(([name, counters]) => [name, withDatagrams(counters, datagrams.get(name))])),
      strangers: this.#unknownCallers + this.#datagrams.strangers,
      socketErrors: this.#socketErrors + this.#datagrams.socketErrors,
      kernelDrops: datagrams.size === 0 ? 0 : null,
      stallMs: 0,
      receiveBufferBytes: 0,
    }
  }

  async delays(): Promise<Readonly<Record<string, readonly DelaySample[]>>> {
    const sampled = this.#knownLinks().map(([name, { delays }]) => [name, delays.samples()] as const)
    return Object.fromEntries(sampled.filter(([, samples]) => samples.length > 0))
  }

  async trace(): Promise<NetworkTrace> {
    const { records, lost } = this.#trace.take()
    const trace = { records: records.filter(isBetweenEndpoints), lost }
    const { passed, dropped } = this.#datagrams.totals
    return passed + dropped === 0 ? trace : { ...trace, totals: [['datagram', passed + dropped, dropped]] }
  }

  onFailure(listener: (error: Error) => void): void {
    this.#onFailure = listener
  }

  /** Resets all connections, and frees the run's addresses. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#datagrams.close()
    await this.packetLoss.close()
    await this.#updateListeners(() => true)
    for (const socket of this.#unidentified) reset(socket)
    for (const connection of this.#connections) connection.close()
    this.addresses.release()
  }

  async #updatePacketLoss(): Promise<void> {
    await this.packetLoss.update()
    await forgetAbandoned([...this.#connections].filter((connection) => this.packetLoss.paths.has(connection)))
  }

  #member(id: EndpointId): Member {
    const member = this.#members.get(id)
    if (member === undefined) throw new RangeError(`${id} is not one of the servers of this cluster`)
    return member
  }

  #link(from: EndpointId, to: EndpointId): StreamLink {
    const name = `${from}>${to}`
    const link = this.#links.getOrInsertComputed(name, () => new StreamLink(from, to, this.#options.seed, this.#trace))
    if (this.#members.has(from) && this.#members.has(to)) link.turns ??= this.turnsBetween(from, to)
    return link
  }

  #knownLinks(): [string, StreamLink][] {
    return [...this.#links].filter(([, link]) => isBetweenEndpoints(link))
  }

  #addListeners(host: string, from: EndpointId | null, to: EndpointId): RelayListener[] {
    const { ports } = this.#member(to)
    if (this.#options.carriesDatagrams === true) for (const port of ports) this.#datagrams.listen({ host, port }, from, to)
    return ports.map((port) => this.#addListener({ host, port }, from, to, () => ({ to, port })))
  }

  #addListener(address: SocketAddress, from: EndpointId | null, to: string, choose: () => Target): RelayListener {
    const name = `${address.host}:${address.port}`
    const onAccept = (socket: Socket): void => this.#accept(socket, listener, choose())
    const listener: RelayListener = this.#listeners.get(name) ?? new RelayListener(address, from, to, onAccept, () => this.#socketErrors++)
    this.#listeners.set(name, listener)
    return listener
  }

  #isUserProgram(id: EndpointId): boolean {
    return isUserClient(id) && this.packetLoss.paths.values().some(({ from }) => from === id)
  }

  #openForProgram(listener: RelayListener, from: EndpointId, targets: Role['members']): Promise<void> {
    this.packetLoss.paths.set(listener, { from, targets, sockets: () => listener.sockets })
    return this.#updateListener(listener)
  }

  async #updateListeners(isAffected: (listener: RelayListener) => boolean): Promise<void> {
    await Promise.all([...this.#listeners.values()].filter(isAffected).map((listener) => this.#updateListener(listener)))
  }

  #updateListenersOf(id: EndpointId): Promise<void> {
    return this.#updateListeners((listener) => listener.to === id || this.#roles.has(listener))
  }

  /** `disconnect` closes a caller's own addresses, so that it is refused and knows that nothing was sent. */
  #updateListener(listener: RelayListener): Promise<void> {
    const targets = this.#roles.get(listener)?.members() ?? [listener.to]
    const isDisconnected = (to: EndpointId): boolean => this.#links.get(`${listener.from}>${to}`)?.rules.reset === true
    const isServing = targets.some((to) => this.#member(to).isOpen && !isDisconnected(to))
    const path = this.packetLoss.paths.get(listener)
    if (path === undefined) return listener.setOpen(!this.#isClosed && isServing)
    // The refusal of a dead server does not cross a cut.
    const isSilent = targets.every((to) => this.packetLoss.drops(path.from, to))
    return this.packetLoss.changeListener(() => listener.setOpen(!this.#isClosed && (isServing || isSilent)))
  }

  /** An unknown caller could be anyone, so it is cut off from every member that a fault touches. */
  #updateUnknownLinks(): void {
    const faulty = this.#knownLinks().filter(([, link]) => link.isCut || link.isSlowed)
    const touched = new Set(faulty.flatMap(([, { from, to }]) => [from, to]))
    for (const id of this.#members.keys()) {
      this.#link(UNKNOWN, id).setRules({ ...OPEN_LINK, cut: touched.has(id) }, this.#options.nowMs())
      if (!touched.has(id)) this.#warnedAbout.delete(id)
    }
  }

  #accept(socket: Socket, listener: RelayListener, target: Target): void {
    // An error on a paused socket is seen at its first read, when the connection has its own handler.
    socket.on('error', () => {})
    const { remoteAddress: host, remotePort: port } = socket
    if (host === undefined || port === undefined || this.#isClosed || this.#isFull()) {
      reset(socket)
      return
    }
    const from = listener.from ?? this.addresses.memberAt(host)
    if (from !== undefined) {
      this.#relay(socket, listener, from, target)
      return
    }
    this.#unidentified.add(socket)
    void this.#lookup.find({ host, port }, listener.address).then((caller) => {
      this.#unidentified.delete(socket)
      if (caller === null) this.#unknownCallers++
      if (!socket.destroyed) this.#relay(socket, listener, caller ?? UNKNOWN, target)
    })
  }

  #isFull(): boolean {
    if (this.#connections.size + this.#unidentified.size < MAX_CONNECTIONS) return false
    this.#socketErrors++
    if (!this.#hasOverflowed)
      this.#options.onWarning?.(`the lab has reached its limit of ${MAX_CONNECTIONS} connections, so it resets new ones`)
    this.#hasOverflowed = true
    return true
  }

  #relay(socket: Socket, listener: RelayListener, from: EndpointId, { to, port }: Target): void {
    const source = this.addresses.source(from)
    const connection = new RelayedConnection(socket, {
      forward: this.#link(from, to),
      backward: this.#link(to, from),
      server: { host: this.addresses.real(to), port },
      source,
      outlivesCaller: from === UNKNOWN,
      awaitsListener: this.#members.has(from),
      nowMs: this.#options.nowMs,
      onDialed: (localPort) => this.shortConnections.addRelaySource({ host: source, port: localPort }),
      observe: (observed) => (this.#members.has(from) ? [] : (this.#options.observe?.(to, observed, from === UNKNOWN ? null : from) ?? [])),
      onClosed: (closed) => {
        this.#connections.delete(closed)
        this.packetLoss.paths.delete(closed)
      },
    })
    this.#connections.add(connection)
    const mayBeProgram = listener.from === null ? !this.#members.has(from) : this.packetLoss.paths.has(listener)
    if (mayBeProgram) this.packetLoss.paths.set(connection, { from, targets: () => [to], sockets: () => connection.sockets })
    if (listener.from === null || this.packetLoss.isShared(listener)) this.packetLoss.noteSharedAddress(from, to)
    this.#updateConnection(connection)
  }

  #updateConnection(connection: RelayedConnection): void {
    connection.update()
    const { from, to, isCut } = connection.route.forward
    if (from !== UNKNOWN || !isCut || this.#heldUnknown.has(connection)) return
    this.#heldUnknown.add(connection)
    if (this.#warnedAbout.has(to)) return
    this.#warnedAbout.add(to)
    this.#options.onWarning?.(
      `the lab cannot tell which node or client is connecting to ${to}. It pauses such connections until no fault affects ${to}`,
    )
  }
}
