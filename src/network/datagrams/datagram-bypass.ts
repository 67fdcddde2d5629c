/**
 * Looks for UDP datagrams between members that do not pass the relay. The kernel does not tell who sends to a socket. So a socket at which
 * a member can receive is a suspect until the relay has carried its traffic.
 */
import type { Socket } from 'node:dgram'
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { RunAddresses } from '../tcp/run-addresses.ts'
import type { SocketOwners } from '../tcp/socket-owners.ts'
import { formatAddress, isWildcard, type SocketAddress, type SocketRow } from '../tcp/socket-table.ts'
import { bindSocket } from './bound-socket.ts'
import type { OwnedSocket } from './stand-ins.ts'

type Addresses = Pick<RunAddresses, 'memberAt' | 'real'>

const OUTSIDE = 'outside the network that the lab controls'

interface Member {
  /** Its real address with each declared port. */
  readonly declared: SocketAddress[]
  /** Its real address as text and as four bytes. */
  readonly spellings: readonly Buffer[]
  /** The lab's sockets at `declared`, while the member is dead. */
  readonly watchers: Socket[]
}

export class DatagramBypass {
  readonly #addresses: Addresses
  readonly #members = new Map<EndpointId, Member>()
  /** The ports to which the relay was sent a datagram between two members. */
  readonly #calledPorts = new Set<number>()
  readonly #sendingPorts = new Set<number>()
  /** The ports to which a member has sent its own real address. It may have advertised that, and called the front only to join. */
  readonly #portsToldRealAddress = new Set<number>()
  /** Both by port. */
  readonly #listeners = new Map<number, OwnedSocket>()
  readonly #otherSockets = new Map<number, OwnedSocket>()
  #directDatagram: string | null = null
  #isClosed = false

  constructor(addresses: Addresses) {
    this.#addresses = addresses
  }

  declare(id: EndpointId, real: SocketAddress): void {
    const spellings = [Buffer.from(real.host), Buffer.from(real.host.split('.').map(Number))]
    this.#members.getOrInsert(id, { declared: [], spellings, watchers: [] }).declared.push(real)
  }

  noteRelayed(sender: OwnedSocket, receiver: OwnedSocket, content: Buffer): void {
    this.#sendingPorts.add(sender.address.port)
    if (sender.owner === receiver.owner || isClient(sender.owner) || !this.#isDeclared(receiver)) return
    const { port } = receiver.address
    this.#calledPorts.add(port)
    if (this.#members.get(sender.owner)?.spellings.some((spelling) => content.includes(spelling))) this.#portsToldRealAddress.add(port)
  }

  /** From now on, a port that was told a real address must show again that it is called through the relay. */
  noteFaultBegins(): void {
    for (const port of this.#portsToldRealAddress) this.#calledPorts.delete(port)
  }

  /** Listens in place of a dead member. The relay sends it nothing, so what another member sends there has bypassed the relay. */
  watchRealPorts(id: EndpointId): void {
    const member = this.#members.get(id)
    if (member === undefined || this.#isClosed) return
    for (const address of member.declared.filter(({ port }) => this.#calledPorts.has(port) || this.#portsToldRealAddress.has(port))) {
      const socket = bindSocket(address, (_content, source) => this.#noteDirect(source, { owner: id, address }))
      // An error in reading only hides a datagram.
      if (socket !== null) member.watchers.push(socket.on('error', () => {}))
    }
  }

  stopWatching(id: EndpointId): void {
    for (const socket of this.#members.get(id)?.watchers.splice(0) ?? []) socket.close()
  }

  close(): void {
    this.#isClosed = true
    for (const id of this.#members.keys()) this.stopWatching(id)
  }

  /** Remembers the suspects among the UDP sockets, and returns a sentence for each finding that no later traffic can clear. */
  findLeaks(udp: readonly SocketRow[], byInode: SocketOwners['byInode']): string[] {
    const sockets = udp.flatMap(({ inode, local, remote }) => {
      const owner = byInode.get(inode) ?? this.#memberAtRealAddress(local.host)
      return owner === undefined ? [] : [{ owner, address: local, remote }]
    })
    const leaks = this.#directDatagram === null ? [] : [this.#directDatagram]
    for (const socket of sockets) {
      const { owner, address, remote } = socket
      const others = sockets.filter((other) => other.owner !== owner)
      if (remote.port !== 0) {
        // A resolver has a connected socket too, and PostgreSQL before 15 has one that is connected to itself.
        const peer = this.#memberAtRealAddress(remote.host) ?? others.find((other) => receivesAt(other.address, remote))?.owner
        if (peer !== undefined && peer !== owner) leaks.push(`${owner} sends datagrams to ${peer} at ${formatAddress(remote)}, ${OUTSIDE}`)
      } else if (this.#isDeclared(socket)) this.#listeners.set(address.port, socket)
      else if (this.#isKnownPort(socket, others)) leaks.push(`${describe(socket)}, ${OUTSIDE}. Listen on {real}, at a port from "ports"`)
      else this.#otherSockets.set(address.port, socket)
    }
    return leaks.sort()
  }

  /** Returns a sentence for each socket that `findLeaks` has seen, and of whose traffic the relay has carried nothing so far. */
  findSuspects(): string[] {
    const uncalled = [...this.#listeners.values()].filter(({ address }) => !this.#calledPorts.has(address.port))
    const silent = [...this.#otherSockets.values()].filter(({ address }) => !this.#sendingPorts.has(address.port))
    return [
      ...uncalled.map((socket) => `${describe(socket)}, but no node sends to that port through the relay. Advertise {front}`),
      ...silent.map((socket) => `${describe(socket)}, whose datagrams the relay has not seen. Name its port in "ports", or turn it off`),
    ]
  }

  /** Whether other members can know the port without being told: it is declared, or they use it too, as the members of a multicast group do. */
  #isKnownPort({ owner, address: { port } }: OwnedSocket, others: readonly OwnedSocket[]): boolean {
    const isDeclared = this.#members.get(owner)?.declared.some((declared) => declared.port === port) === true
    return isDeclared || others.some((other) => other.address.port === port)
  }

  #isDeclared({ owner, address }: OwnedSocket): boolean {
    return this.#members.get(owner)?.declared.some(({ host, port }) => host === address.host && port === address.port) === true
  }

  #memberAtRealAddress(host: string): EndpointId | undefined {
    const id = this.#addresses.memberAt(host)
    return id !== undefined && this.#addresses.real(id) === host ? id : undefined
  }

  /** A probe may call a real address too, so only a source that is known as a member's counts. */
  #noteDirect(source: SocketAddress, { owner, address }: OwnedSocket): void {
    const sender = this.#memberAtRealAddress(source.host) ?? this.#otherSockets.get(source.port)?.owner
    if (sender === undefined || sender === owner) return
    this.#directDatagram ??= `${sender} sends datagrams to ${owner} at ${formatAddress(address)}, ${OUTSIDE}`
  }
}

function receivesAt(bound: SocketAddress, called: SocketAddress): boolean {
  return bound.port === called.port && (bound.host === called.host || (isWildcard(bound.host) && called.host.startsWith('127.0.')))
}

function describe({ owner, address }: OwnedSocket): string {
  return `${owner} has a UDP socket at ${formatAddress(address)}`
}
