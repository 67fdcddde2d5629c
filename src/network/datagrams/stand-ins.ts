/**
 * The sockets of the datagram relay. Each stands in for one socket of a program: what arrives at the stand-in is meant for that socket, and
 * what that socket sends is passed on from the stand-in. So a reply to a datagram's source address comes back to the relay.
 */
import type { Socket } from 'node:dgram'
import type { EndpointId } from '../../protocol/machine.ts'
import type { RunAddresses } from '../tcp/run-addresses.ts'
import { formatAddress, type SocketAddress } from '../tcp/socket-table.ts'
import { bindSocket } from './bound-socket.ts'
import { RecentMap } from './recent-map.ts'

/** Limits the stand-ins for senders' undeclared ports. Beyond it, the one that was unused for the longest time is closed. */
export const MAX_SENDER_SOCKETS = 1_024
const MAX_CALLS = 16_384

/** A UDP socket of a member or client. */
export interface OwnedSocket {
  readonly owner: EndpointId
  readonly address: SocketAddress
}

export interface StandInHandlers {
  /** Returns the owner of a socket that has sent to an address which anyone may call. */
  identify(source: SocketAddress): EndpointId
  receive(sender: OwnedSocket, receiver: OwnedSocket, content: Buffer): void
}

export class StandIns {
  errors = 0
  readonly #addresses: RunAddresses
  readonly #handlers: StandInHandlers
  /** The stand-ins for declared ports at front and pair addresses, by their own address. */
  readonly #listeners = new Map<string, Socket>()
  /** The stand-ins at front addresses, by the socket that they stand in for. */
  readonly #fronts = new Map<string, Socket>()
  readonly #senders = new RecentMap<Socket>(MAX_SENDER_SOCKETS, (socket) => socket.close())
  /** The pair address at which one socket has last called another. A connected socket takes replies only from there. */
  readonly #pairCalls = new RecentMap<Socket>(MAX_CALLS)
  #isClosed = false

  constructor(addresses: RunAddresses, handlers: StandInHandlers) {
    this.#addresses = addresses
    this.#handlers = handlers
  }

  get isEmpty(): boolean {
    return this.#listeners.size === 0
  }

  /** Opens a stand-in for a declared port. If an installed service holds that UDP port, a server that needs only TCP must still run. */
  listen(address: SocketAddress, from: EndpointId | null, receiver: OwnedSocket): void {
    if (this.#listeners.has(formatAddress(address))) return
    const socket = this.#open(address, from, receiver)
    if (socket === null) return
    this.#listeners.set(formatAddress(address), socket)
    if (from === null) this.#fronts.set(socketKey(receiver), socket)
  }

  /** Returns false if the sender has no stand-in, and none can be opened. */
  send(sender: OwnedSocket, receiver: OwnedSocket, content: Uint8Array): boolean {
    const socket = this.#pairCalls.get(callKey(receiver, sender)) ?? this.#fronts.get(socketKey(sender)) ?? this.#senderStandIn(sender)
    socket?.send(content, receiver.address.port, receiver.address.host)
    return socket !== null
  }

  close(): void {
    this.#isClosed = true
    for (const socket of this.#listeners.values()) socket.close()
    this.#listeners.clear()
    this.#fronts.clear()
    this.#senders.clear()
    this.#pairCalls.clear()
  }

  #senderStandIn(sender: OwnedSocket): Socket | null {
    const socket = this.#senders.get(socketKey(sender)) ?? this.#open({ host: this.#addresses.source(sender.owner), port: 0 }, null, sender)
    if (socket !== null) this.#senders.set(socketKey(sender), socket)
    return socket
  }

  #open(address: SocketAddress, from: EndpointId | null, receiver: OwnedSocket): Socket | null {
    if (this.#isClosed) return null
    const isDeclared = address.port !== 0
    const onDatagram = (content: Buffer, source: SocketAddress): void => {
      const sender = { owner: from ?? this.#handlers.identify(source), address: source }
      if (from !== null && socket !== null) this.#pairCalls.set(callKey(sender, receiver), socket)
      else if (isDeclared) this.#pairCalls.delete(callKey(sender, receiver))
      this.#handlers.receive(sender, receiver, content)
    }
    const socket: Socket | null = bindSocket(address, onDatagram, { isShared: isDeclared })
    return socket?.on('error', () => this.errors++) ?? null
  }
}

/** The owner is part of the key, since the system may give a closed socket's port to another program. */
function socketKey({ owner, address }: OwnedSocket): string {
  return `${owner} ${formatAddress(address)}`
}

function callKey(caller: OwnedSocket, called: OwnedSocket): string {
  return `${socketKey(caller)}>${socketKey(called)}`
}
