/**
 * The event loop of a node or client on a UDP socket. It passes received datagrams to the state machine, runs one step (a turn), sends the
 * output, and sleeps until the next deadline.
 */

import { endpointOf, isNode } from '../../../protocol/endpoint-ids.ts'
import type { Control, EndpointId } from '../../../protocol/machine.ts'
import type { UserCodeTimer } from '../../../util/io/user-code-timer.ts'
import { DrainPolicy } from '../../node/drain-socket-before-timers.ts'
import type { Datagram, Turn } from '../../node/host-interface.ts'
import type { NodeCore } from '../../node/node-core.ts'
import { idOnEndpoint } from '../../node/wire/envelope.ts'
import { observation } from '../run-observer.ts'
import type { HostClock } from '../skewed-clock.ts'
import { type DatagramReceiver, RelaySocket } from './relay-socket.ts'

/** Each endpoint's virtual address: the port on 127.0.0.1 at which the network relay accepts datagrams for it. */
export type Addresses = Readonly<Record<EndpointId, number>>

export interface UdpEndpointOptions {
  readonly core: NodeCore
  readonly clock: HostClock
  /** Set if the machine is a user's code. */
  readonly userCode?: UserCodeTimer | null | undefined
  /** A socket to share with other endpoints of this thread, which the caller closes. By default the endpoint opens its own. */
  readonly socket?: RelaySocket | undefined
  /** Called with each step's output before its datagrams are sent, so that an fsync can run in the background during the sending. */
  onTurn(turn: Turn): void
  /** Called if the core or machine throws, or the socket fails. The endpoint has then stopped and sends nothing more. */
  onFailure(error: unknown): void
}

/** The longest delay given to `setTimeout`, which takes only 31 bits. A longer wait sets the timer again when it fires. */
const MAX_TIMER_MS = 3_600_000

export class UdpEndpoint {
  readonly #core: NodeCore
  readonly #clock: HostClock
  readonly #options: UdpEndpointOptions
  readonly #socket: RelaySocket
  readonly #unlisten: (() => void) | undefined
  readonly #drain = new DrainPolicy()
  readonly #ports = new Map<EndpointId, number>()
  readonly #ids = new Map<number, EndpointId>()
  readonly #receiver: DatagramReceiver = {
    receive: (fromPort, bytes) => this.#receive(fromPort, bytes),
    isVirtualPort: (port) => this.#ids.has(port),
    fail: (error) => this.#fail(error),
  }
  /** This endpoint's own virtual port; null until an address table names it. */
  #virtualPort: number | null = null
  #state: 'bound' | 'turning' | 'stopped' = 'bound'
  #scheduled = false
  #hasNewInput = false
  #timer: NodeJS.Timeout | null = null
  #timerAtMs = Number.POSITIVE_INFINITY

  static async open(options: UdpEndpointOptions): Promise<UdpEndpoint> {
    return new UdpEndpoint(options, options.socket ?? (await RelaySocket.open()))
  }

  private constructor(options: UdpEndpointOptions, socket: RelaySocket) {
    this.#options = options
    this.#core = options.core
    this.#clock = options.clock
    this.#socket = socket
    this.#unlisten = this.#clock.onJump?.(() => {
      if (this.#clock.nowUs() >= this.#core.deadlineUs) this.#schedule()
    })
  }

  /** The port that the socket is bound to. Other endpoints reach it through a virtual port of the network relay. */
  get port(): number {
    return this.#socket.port
  }

  /** Counts what was dropped at this endpoint's socket, by reason. */
  get dropped(): Readonly<Record<string, number>> {
    return this.#socket.dropped.record
  }

  /** Replaces the table of virtual addresses. Datagrams from or to other addresses are dropped. */
  setAddresses(addresses: Addresses): void {
    this.#ports.clear()
    this.#ids.clear()
    for (const [id, port] of Object.entries(addresses)) {
      this.#ports.set(id, port)
      this.#ids.set(port, id)
    }
    this.#virtualPort ??= this.#ports.get(endpointOf(this.#core.id)) ?? null
    if (this.#virtualPort !== null && this.#state !== 'stopped') this.#socket.listen(this.#virtualPort, this.#core.id, this.#receiver)
  }

  /** Starts stepping the node core, the first time immediately. `NodeCore.recover` must have been called before. */
  start(): void {
    if (this.#state !== 'bound') return
    this.#state = 'turning'
    this.wake()
  }

  control(control: Control): void {
    this.#core.control(control)
    this.wake()
  }

  /** Schedules a step of the node core. Call after telling the core of a completed write, or after changing the clock. */
  wake(): void {
    this.#hasNewInput = true
    this.#schedule()
  }

  /** Stops the endpoint, and closes the socket unless it is shared. The endpoint takes no turn after this call. */
  async close(): Promise<void> {
    if (this.#state === 'stopped') return
    this.#state = 'stopped'
    this.#unlisten?.()
    if (this.#timer !== null) clearTimeout(this.#timer)
    if (this.#virtualPort !== null) this.#socket.listen(this.#virtualPort, this.#core.id, null)
    if (this.#options.socket === undefined) await this.#socket.close()
  }

  #fail(error: unknown): void {
    if (this.#state === 'stopped') return
    void this.close()
    this.#options.onFailure(error)
  }

  #receive(fromPort: number, bytes: Uint8Array): void {
    const endpoint = this.#ids.get(fromPort)
    if (endpoint === undefined) {
      this.#socket.dropped.add('unknown-sender')
      return
    }
    const from = idOnEndpoint(bytes, 'from', endpoint)
    if (this.#core.receive(from, bytes)) observation.observer?.onReceive?.(from, this.#core.id, bytes)
    this.wake()
  }

  /** Schedules a step of the node. Socket reads run first, so one step handles all datagrams that arrived together. */
  #schedule(): void {
    if (this.#scheduled || this.#state !== 'turning') return
    this.#scheduled = true
    this.#socket.schedule(this.#onScheduled)
  }

  readonly #onScheduled = (): void => {
    this.#scheduled = false
    if (this.#state === 'turning') this.#runTurn()
  }

  #runTurn(): void {
    const nowUs = this.#clock.nowUs()
    const decision = this.#drain.decide(nowUs, this.#core.deadlineUs, this.#hasNewInput)
    this.#hasNewInput = false
    if (decision === 'drain') {
      this.#schedule()
      return
    }
    try {
      const wallMs = this.#clock.wallMs()
      const turn = this.#options.userCode?.run(this.#core.id, () => this.#core.turn(nowUs, wallMs)) ?? this.#core.turn(nowUs, wallMs)
      this.#options.onTurn(turn)
      for (const datagram of turn.datagrams) this.#send(datagram)
    } catch (error) {
      this.#fail(error)
      return
    }
    if (this.#core.pending > 0) this.#schedule()
    this.#armTimer()
  }

  #send({ to, bytes }: Datagram): void {
    // `onTurn` may have closed the endpoint, and a halted node must not send.
    if (this.#state === 'stopped') return
    observation.observer?.onSend?.(this.#core.id, to, bytes)
    const port = this.#ports.get(endpointOf(to))
    if (port === undefined || this.#virtualPort === null) this.#socket.dropped.add('unmapped')
    else this.#socket.send(this.#virtualPort, port, bytes, isNode(to))
  }

  /**
   * Sets the wake-up timer. If the deadline has moved later, as it does on every heartbeat, the running timer is kept and re-armed when it
   * fires.
   */
  #armTimer(): void {
    const { deadlineUs } = this.#core
    if (deadlineUs === Number.POSITIVE_INFINITY || this.#state !== 'turning') return
    const remainingMs = Math.min(MAX_TIMER_MS, Math.max(0, this.#clock.realMsUntil(deadlineUs)))
    const atMs = performance.now() + remainingMs
    if (this.#timer !== null && this.#timerAtMs <= atMs) return
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timerAtMs = atMs
    this.#timer = setTimeout(() => {
      this.#timer = null
      if (this.#clock.nowUs() >= this.#core.deadlineUs) this.#schedule()
      else this.#armTimer()
    }, Math.ceil(remainingMs))
  }
}
