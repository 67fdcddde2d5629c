/**
 * A process's socket to the relay. The endpoints of one thread may share it. It runs their turns together, and sends what they produce in as
 * few packets as possible.
 */
import type { RemoteInfo, Socket } from 'node:dgram'
import { endpointOf } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { LOOPBACK, openSocket } from '../../../util/io/udp-socket.ts'
import { NamedCounters } from '../../node/counters.ts'
import { idOnEndpoint } from '../../node/wire/envelope.ts'
import { receiverPaceFor } from '../../node/wire/send-rate-limiter.ts'
import { readPacket } from './packet.ts'
import { PacketSender } from './packet-sender.ts'

export interface DatagramReceiver {
  receive(fromPort: number, bytes: Uint8Array): void
  /** Whether the port is another endpoint's virtual address. */
  isVirtualPort?(port: number): boolean
  fail(error: Error): void
}

/** A smaller socket buffer, such as Linux's default, overflows if it must take a leader's bursts to all its followers. */
const MIN_SHARED_BUFFER_BYTES = 2 * 1024 * 1024

export class RelaySocket {
  /** Counts dropped datagrams (`unmapped`) and packets (`malformed-packet`, `send-queue`, a system error code), or either (`unknown-sender`). */
  readonly dropped = new NamedCounters()
  readonly #socket: Socket
  /** The endpoint of each virtual port that this socket serves or has served. */
  readonly #endpoints = new Map<number, EndpointId>()
  /** The further clients of a load have receivers, but no ports of their own. */
  readonly #receivers = new Map<EndpointId, DatagramReceiver>()
  /** The size of this socket's receive buffer. The relay's sockets are under the same system limit, and so have the same size. */
  readonly #bufferBytes: number
  /** The senders by relay port. A link always uses the same one, or a later datagram could overtake an earlier one. */
  readonly #senders = new Map<number, PacketSender>()
  /** The first virtual port that this socket served. Packets go to it by default. */
  #ownPort = 0
  #tasks: (() => void)[] = []
  #isClosed = false

  static async open(): Promise<RelaySocket> {
    return new RelaySocket(await openSocket())
  }

  private constructor(socket: Socket) {
    this.#socket = socket
    this.#bufferBytes = socket.getRecvBufferSize()
    socket.on('message', (packet, remote) => this.#onPacket(packet, remote))
    socket.on('error', (error) => {
      for (const receiver of this.#receivers.values()) receiver.fail(error)
    })
  }

  get port(): number {
    return this.#socket.address().port
  }

  /** Delivers the datagrams for `id` at a virtual port to `receiver`, or drops them if it is null. Call it before sending from that port. */
  listen(virtualPort: number, id: EndpointId, receiver: DatagramReceiver | null): void {
    this.#endpoints.set(virtualPort, endpointOf(id))
    if (receiver === null) this.#receivers.delete(id)
    else this.#receivers.set(id, receiver)
    this.#ownPort ||= virtualPort
  }

  /** Runs a task after this event-loop iteration's socket reads. What the iteration's tasks send leaves together, right after the last. */
  schedule(task: () => void): void {
    if (this.#tasks.push(task) === 1) setImmediate(this.#runTasks)
  }

  /**
   * Adds a datagram to the next packet. Call it from a scheduled task. If socket buffers are small, the datagrams for each node go in packets
   * of their own, to that node's virtual port.
   */
  send(fromPort: number, toPort: number, bytes: Uint8Array, isForNode = false): void {
    if (this.#isClosed) return
    const relayPort = isForNode && this.#bufferBytes < MIN_SHARED_BUFFER_BYTES ? toPort : this.#ownPort
    this.#senderTo(relayPort).add(fromPort, toPort, bytes)
  }

  /** Closes the socket. Nothing is sent or read after this call. */
  close(): Promise<void> {
    if (this.#isClosed) return Promise.resolve()
    this.#isClosed = true
    for (const sender of this.#senders.values()) sender.stop()
    this.#senders.clear()
    return new Promise((resolve) => this.#socket.close(resolve))
  }

  readonly #runTasks = (): void => {
    const tasks = this.#tasks
    this.#tasks = []
    for (const task of tasks) task()
    for (const sender of this.#senders.values()) sender.flush()
  }

  #onPacket(packet: Uint8Array, remote: RemoteInfo): void {
    if (remote.address !== LOOPBACK || !this.#isRelayPort(remote.port)) this.dropped.add('unknown-sender')
    else if (!readPacket(packet, this.#deliver)) this.dropped.add('malformed-packet')
  }

  /**
   * The relay sends a packet from the virtual port of its first datagram's receiver. That is usually one of this socket's endpoints, but it
   * can be a closed client whose real port the system has since given to this socket.
   */
  #isRelayPort(port: number): boolean {
    return this.#endpoints.has(port) || this.#receivers.values().some((receiver) => receiver.isVirtualPort?.(port))
  }

  readonly #deliver = (fromPort: number, toPort: number, bytes: Uint8Array): void => {
    const endpoint = this.#endpoints.get(toPort)
    // A damaged envelope may name a client that does not exist. The endpoint's first client then counts the damage.
    const receiver = endpoint && (this.#receivers.get(idOnEndpoint(bytes, 'to', endpoint)) ?? this.#receivers.get(endpoint))
    if (!receiver) this.dropped.add('unmapped')
    else receiver.receive(fromPort, bytes)
  }

  #senderTo(relayPort: number): PacketSender {
    let sender = this.#senders.get(relayPort)
    if (sender === undefined) {
      sender = new PacketSender(this.#socket, relayPort, receiverPaceFor(this.#bufferBytes), this.dropped)
      this.#senders.set(relayPort, sender)
    }
    return sender
  }
}
