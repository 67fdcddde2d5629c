/** Coalesces datagrams into packets, and sends them in order to one socket of the relay, paced to fit its buffer. */
import type { Socket } from 'node:dgram'
import { LOOPBACK } from '../../../util/io/udp-socket.ts'
import type { NamedCounters } from '../../node/counters.ts'
import type { PacerLimits } from '../../node/wire/send-rate-limiter.ts'
import { PacingQueue } from './pacing-queue.ts'
import { PacketWriter } from './packet.ts'

/** Limit on the packets that wait for the rate limit or for room in the kernel's buffer. Further packets are dropped. */
const MAX_SEND_QUEUE_BYTES = 64 * 1024 * 1024

export class PacketSender {
  readonly #socket: Socket
  readonly #relayPort: number
  readonly #dropped: NamedCounters
  readonly #writer = new PacketWriter()
  readonly #backlog: PacingQueue<Uint8Array>
  #backlogBytes = 0
  #backlogTimer: NodeJS.Timeout | null = null

  constructor(socket: Socket, relayPort: number, pace: PacerLimits, dropped: NamedCounters) {
    this.#socket = socket
    this.#relayPort = relayPort
    this.#dropped = dropped
    this.#backlog = new PacingQueue(pace)
  }

  add(fromPort: number, toPort: number, bytes: Uint8Array): void {
    if (!this.#writer.fits(bytes.length)) this.flush()
    this.#writer.add(fromPort, toPort, bytes)
  }

  /** Sends the started packet, or queues it if the rate limit holds it back. */
  flush(): void {
    if (this.#writer.length === 0) return
    const packet = this.#writer.take()
    if (this.#backlogBytes + this.#socket.getSendQueueSize() > MAX_SEND_QUEUE_BYTES) this.#dropped.add('send-queue')
    else if (this.#backlog.tryPass(packet.length, performance.now())) this.#transmit(packet)
    else if (this.#backlog.enqueue(packet)) {
      this.#backlogBytes += packet.length
      this.#sendBacklog()
    } else this.#dropped.add('send-queue')
  }

  /** Abandons the queued packets. */
  stop(): void {
    if (this.#backlogTimer !== null) clearTimeout(this.#backlogTimer)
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
    if (error !== null) this.#dropped.add('code' in error ? String(error.code) : error.message)
  }
}
