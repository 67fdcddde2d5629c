/**
 * A process's socket to the relay. The endpoints of one thread may share it. It runs their turns together, and sends what they produce in as
 * few packets as possible.
 */
import type { RemoteInfo, Socket } from 'node:dgram'
import { LOOPBACK, openSocket } from '../../../util/io/udp-socket.ts'
import { NamedCounters } from '../../node/counters.ts'
import { receiverPaceFor } from '../../node/wire/send-rate-limiter.ts'
import { PacingQueue } from './pacing-queue.ts'
import { PacketWriter, readPacket } from './packet.ts'

export interface DatagramReceiver {
  receive(fromPort: number, bytes: Uint8Array): void
  fail(error: Error): void
}

/** Limit on the packets that wait for the rate limit or for room in the kernel's buffer. Further packets are dropped. */
const MAX_SEND_QUEUE_BYTES = 64 * 1024 * 1024

export class RelaySocket {
  /** Counts what was dropped, by reason: `unknown-sender`, `unmapped`, `malformed`, `send-queue`, or a system error code. */
  readonly dropped = new NamedCounters()
  readonly #socket: Socket
  /** The receiver for each virtual port that this socket serves or has served; null once the receiver has left. */
  readonly #receivers = new Map<number, DatagramReceiver | null>()
  readonly #writer = new PacketWriter()
  readonly #backlog: PacingQueue<Uint8Array>
  #backlogBytes = 0
  #backlogTimer: NodeJS.Timeout | null = null
  /** The relay's socket that gets all packets. With several, a later datagram could overtake an earlier one on the same link. */
  #relayPort = 0
  #tasks: (() => void)[] = []
  #isClosed = false

  static async open(): Promise<RelaySocket> {
    return new RelaySocket(await openSocket())
  }

  private constructor(socket: Socket) {
    this.#socket = socket
    // The relay's sockets run under the same system limit, so their buffers have the size of this one.
    this.#backlog = new PacingQueue(receiverPaceFor(socket.getRecvBufferSize()))
    socket.on('message', (packet, remote) => this.#onPacket(packet, remote))
    socket.on('error', (error) => {
      for (const receiver of this.#receivers.values()) receiver?.fail(error)
    })
  }

  get port(): number {
    return this.#socket.address().port
  }

  /** Delivers the datagrams for a virtual port to `receiver`, or drops them if it is null. Call it before sending from that port. */
  listen(virtualPort: number, receiver: DatagramReceiver | null): void {
    this.#receivers.set(virtualPort, receiver)
    this.#relayPort ||= virtualPort
  }

  /** Runs a task after this event-loop iteration's socket reads. What the iteration's tasks send leaves together, right after the last. */
  schedule(task: () => void): void {
    if (this.#tasks.push(task) === 1) setImmediate(this.#runTasks)
  }

  /** Adds a datagram to the next packet. Call it from a scheduled task. */
  send(fromPort: number, toPort: number, bytes: Uint8Array): void {
    if (!this.#writer.fits(bytes.length)) this.#flush()
    this.#writer.add(fromPort, toPort, bytes)
  }

  /** Closes the socket. Nothing is sent or read after this call. */
  close(): Promise<void> {
    if (this.#isClosed) return Promise.resolve()
    this.#isClosed = true
    if (this.#backlogTimer !== null) clearTimeout(this.#backlogTimer)
    return new Promise((resolve) => this.#socket.close(resolve))
  }

  readonly #runTasks = (): void => {
    const tasks = this.#tasks
    this.#tasks = []
    for (const task of tasks) task()
    this.#flush()
  }

  #onPacket(packet: Uint8Array, remote: RemoteInfo): void {
    if (remote.address !== LOOPBACK || !this.#receivers.has(remote.port)) this.dropped.add('unknown-sender')
    else if (!readPacket(packet, this.#deliver)) this.dropped.add('malformed')
  }

  readonly #deliver = (fromPort: number, toPort: number, bytes: Uint8Array): void => {
    const receiver = this.#receivers.get(toPort)
    if (receiver === undefined || receiver === null) this.dropped.add('unmapped')
    else receiver.receive(fromPort, bytes)
  }

  #flush(): void {
    if (this.#writer.length === 0) return
    const packet = this.#writer.take()
    if (this.#isClosed) return
    if (this.#backlogBytes + this.#socket.getSendQueueSize() > MAX_SEND_QUEUE_BYTES) this.dropped.add('send-queue')
    else if (this.#backlog.tryPass(packet.length, performance.now())) this.#transmit(packet)
    else if (this.#backlog.enqueue(packet)) {
      this.#backlogBytes += packet.length
      this.#sendBacklog()
    } else this.dropped.add('send-queue')
  }

  #sendBacklog(): void {
    const nowMs = performance.now()
    for (let packet = this.#backlog.next(nowMs); packet !== undefined; packet = this.#backlog.next(nowMs)) {
      this.#backlogBytes -= packet.length
      this.#transmit(packet)
    }
    if (this.#backlogBytes === 0) return
    this.#backlogTimer ??= setTimeout(
      () => {
        this.#backlogTimer = null
        this.#sendBacklog()
      },
      Math.ceil(this.#backlog.nextMs - nowMs),
    )
  }

  #transmit(packet: Uint8Array): void {
    this.#socket.send(packet, this.#relayPort, LOOPBACK, this.#onSent)
  }

  /** Counts a failed send (EMSGSIZE, ENOBUFS) as a loss, which every protocol tolerates. */
  readonly #onSent = (error: Error | null): void => {
    if (error !== null) this.dropped.add('code' in error ? String(error.code) : error.message)
  }
}
