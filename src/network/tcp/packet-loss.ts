/**
 * Drops the packets of users' programs during a cut, so that TCP's own timeouts fire. The relay's queues stop the bytes in any case; this
 * also stops the kernel's acknowledgements. The servers' connections to each other, and those of the lab's clients, are left alone.
 */
import { type AddressInfo, type Server, Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { Mutex } from 'async-mutex'
import type { EndpointId } from '../../protocol/machine.ts'
import { messageOf } from '../../util/error-message.ts'
import type { LinkUpdate } from '../types.ts'
import { type FilterChange, setFilters, testFilters } from './packet-filter.ts'
import { connectionKey, formatAddress, type Retransmission, readRetransmissions } from './socket-table.ts'

/** How often, during a cut, the writer address is compared with its target; and how often a wait reads the retransmission timers. */
const POLL_MS = 50
/** The longest wait for a retransmission. The timeout doubles from 0.2 s, so this covers every cut of up to 51 s. */
const MAX_BACKOFF_WAIT_MS = 30_000
/** The user is told of a longer wait than this. */
const NOTICEABLE_WAIT_MS = 3_000
/** The shortest idle time of TCP keepalive. */
const PROBE_AFTER_MS = 1_000

/** A listener or connection of the relay. It drops packets while its caller is cut off from all its targets. */
export interface Path {
  readonly from: EndpointId
  targets(): readonly EndpointId[]
  sockets(): readonly (Socket | Server)[]
}

export class PacketLoss {
  /** Keyed by the listener or connection. */
  readonly paths = new Map<object, Path>()
  readonly #addressPrefix: string
  readonly #warn: (text: string) => void
  readonly #callers = new Set<EndpointId>()
  /** Keyed `from>to`. */
  readonly #cuts = new Set<string>()
  readonly #dropping = new WeakSet<Socket | Server>()
  readonly #changes = new Mutex()
  #nextUpdate: Promise<void> | null = null
  #selfTest: Promise<void> | null = null
  #timer: NodeJS.Timeout | undefined
  #failure: string | null = null
  #acceptedInCut: string | null = null
  #mayBeBackingOff = false
  #isClosed = false

  constructor(addressPrefix: string, warn: (text: string) => void) {
    this.#addressPrefix = addressPrefix
    this.#warn = warn
  }

  get hasCallers(): boolean {
    return this.#callers.size > 0
  }

  /** Says why a cut of this run dropped no packets; null if all did. */
  get failure(): string | null {
    return this.#failure
  }

  /** Says which of TCP's timeouts could not fire in a cut of this run; null if all could. */
  get caveat(): string | null {
    return this.#failure ?? this.#acceptedInCut
  }

  /** Declares that a user's program runs as this endpoint. The first one starts the self-test, for which only a cut waits. */
  addCaller(id: EndpointId): void {
    this.#callers.add(id)
    if (this.#selfTest !== null || this.#isClosed) return
    this.#selfTest = testFilters(`${this.#addressPrefix}0.1`)
    this.#selfTest.catch(() => {})
  }

  /** Call `update` next. `disconnect` drops nothing, since its callers must be refused. */
  setRules(updates: readonly LinkUpdate[]): void {
    for (const { from, to, rules } of updates) {
      if ((rules.cut || rules.loss === 1) && rules.reset !== true) this.#cuts.add(`${from}>${to}`)
      else this.#cuts.delete(`${from}>${to}`)
    }
  }

  drops(from: EndpointId, to: EndpointId): boolean {
    const isCut = this.#cuts.has(`${from}>${to}`) || this.#cuts.has(`${to}>${from}`)
    return isCut && this.#callers.has(from) && this.#failure === null
  }

  /** Whether the listener leads to several servers. */
  isShared(listener: object): boolean {
    return (this.paths.get(listener)?.targets().length ?? 0) > 1
  }

  /** Records a `connect` to an address that must stay open in a cut, for other callers or servers. */
  noteSharedAddress(from: EndpointId, to: EndpointId): void {
    if (!this.drops(from, to)) return
    this.#acceptedInCut ??= `${from} connected to ${to} during a cut, because that address must stay open for others, so TCP's connect timeout cannot fire`
  }

  /** Resolves when every path drops or passes packets as the rules say. Calls that wait together share one child process. */
  update(): Promise<void> {
    this.#nextUpdate ??= Promise.resolve().then(() => this.#changes.runExclusive(() => this.#update()))
    return this.#nextUpdate
  }

  /** Opens or closes a listener while no child holds a copy of it. The copy would keep accepting, and keep the address in use. */
  async changeListener(change: () => Promise<void>): Promise<void> {
    await this.#changes.runExclusive(change)
    await this.update()
  }

  /** Waits until the packets that were lost in a healed cut have been sent again. Nothing can hasten another process's TCP. */
  async awaitRetransmissions(signal: AbortSignal): Promise<void> {
    if (!this.#mayBeBackingOff) return
    this.#mayBeBackingOff = false
    const deadlineMs = performance.now() + MAX_BACKOFF_WAIT_MS
    let pending = await this.#pendingRetransmissions()
    const longestMs = Math.max(...pending.map(({ dueInMs }) => dueInMs))
    if (longestMs > NOTICEABLE_WAIT_MS) {
      const action = longestMs < MAX_BACKOFF_WAIT_MS ? 'The lab waits until then' : 'The affected connection delivers no data until then'
      this.#warn(`TCP waits ${Math.ceil(longestMs / 1000)}s more before it resends the packets lost during the cut. ${action}`)
    }
    while (!signal.aborted && !this.#isClosed && pending.some(({ dueInMs }) => performance.now() + dueInMs < deadlineMs)) {
      await pause(POLL_MS)
      pending = await this.#pendingRetransmissions()
    }
  }

  /** Resolves when no child process is left. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.allSettled([this.#selfTest, this.update()])
  }

  async #update(): Promise<void> {
    this.#nextUpdate = null
    clearTimeout(this.#timer)
    if (this.#isClosed || !this.hasCallers) return
    try {
      await this.#apply([...this.paths.values()].flatMap((path) => this.#changesOf(path)))
    } catch (error) {
      const text = `a cut drops no packets on this system (${messageOf(error)}), so TCP keepalive, tcp_user_timeout and TCP's connect timeout cannot fire`
      if (this.#failure === null) this.#warn(text)
      this.#failure ??= text
    }
    if (this.#cuts.size > 0 && this.#failure === null) this.#timer = setTimeout(() => void this.update(), POLL_MS).unref()
  }

  #changesOf(path: Path): FilterChange[] {
    const drops = path.targets().every((to) => this.drops(path.from, to))
    return path.sockets().flatMap((socket) => (this.#dropping.has(socket) === drops ? [] : [{ socket, drops }]))
  }

  async #apply(changes: readonly FilterChange[]): Promise<void> {
    if (changes.length === 0) return
    await this.#selfTest
    // These are recorded first, so that a later update also undoes a change that failed halfway.
    for (const { socket } of changes.filter(({ drops }) => drops)) {
      this.#dropping.add(socket)
      if (socket instanceof Socket) socket.setKeepAlive(false)
    }
    await setFilters(changes)
    for (const { socket } of changes.filter(({ drops }) => !drops)) {
      this.#dropping.delete(socket)
      this.#mayBeBackingOff = true
      // A peer that gave up during the cut sends nothing more. It answers a probe with a reset, which the relay passes on.
      if (socket instanceof Socket) socket.setKeepAlive(true, PROBE_AFTER_MS)
    }
  }

  /** Returns the retransmissions to those sockets of the paths that pass packets. */
  async #pendingRetransmissions(): Promise<Retransmission[]> {
    const all = await readRetransmissions().catch(() => [])
    const sockets = [...this.paths.values()].flatMap((path) => path.sockets())
    const passing = new Set(sockets.filter((socket) => !this.#dropping.has(socket)).map(keyOf))
    return all.filter(({ local, remote, isConnecting }) => passing.has(isConnecting ? formatAddress(remote) : connectionKey(remote, local)))
  }
}

function keyOf(socket: Socket | Server): string | null {
  const bound = socket.address() as Partial<AddressInfo> | null
  if (bound?.address === undefined || bound.port === undefined) return null
  const local = { host: bound.address, port: bound.port }
  if (!(socket instanceof Socket)) return formatAddress(local)
  return connectionKey(local, { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 })
}
