/**
 * A tap between every process and the relay. It forwards and records all datagrams, and can inject its own under any sender. Each endpoint
 * gets two sockets. Other endpoints treat its `face` socket as its virtual address, and the relay treats its `proxy` socket as the endpoint
 * itself. Processes exchange coalesced packets with the tap, and the tap sends the relay one datagram per packet, so that each is counted.
 */
import { createSocket, type Socket } from 'node:dgram'
import type { UdpRelay } from '../../../src/network/types.ts'
import type { EndpointId } from '../../../src/protocol/machine.ts'
import { PacketWriter, readPacket } from '../../../src/runtime/process/udp/packet.ts'

const HOST = '127.0.0.1'
/** How many datagrams to keep per pair of endpoints for mutation and replay. The earliest and the latest ones are kept. */
const REMEMBERED = 64

interface Side {
  readonly face: Socket
  readonly proxy: Socket
  readonly facePort: number
  virtualPort: number
  realPort: number | null
}

export interface Seen {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly bytes: Uint8Array
}

export class Tap {
  readonly #relay: UdpRelay
  readonly #sides = new Map<EndpointId, Side>()
  readonly #seen = new Map<string, Seen[]>()
  /** The number of datagrams forwarded from endpoints to the relay, excluding injected ones. */
  relayed = 0
  /** The number of datagrams forwarded to processes, excluding injected ones. */
  delivered = 0
  /** Set to false to stop forwarding what endpoints send, so that the counters settle. */
  passes = true

  constructor(relay: UdpRelay) {
    this.#relay = relay
  }

  /** A wrapper of the relay that routes through the tap. Give this one to the cluster and the clients. */
  get relay(): UdpRelay {
    return {
      ...this.#relay,
      open: (id) => this.#open(id),
      attach: (id, port) => this.#attach(id, port),
      detach: async (id) => {
        this.#side(id).realPort = null
        await this.#relay.detach(id)
      },
    }
  }

  /** The recorded datagrams, one list per pair of endpoints that has communicated. */
  get pairs(): readonly (readonly Seen[])[] {
    return [...this.#seen.values()]
  }

  /** Sends a datagram to the relay as if `from` had sent it. */
  toRelay(from: EndpointId, to: EndpointId, bytes: Uint8Array): void {
    const writer = new PacketWriter()
    writer.add(this.#side(from).virtualPort, this.#side(to).virtualPort, bytes)
    this.#side(from).proxy.send(writer.take(), this.#side(to).virtualPort, HOST)
  }

  /** Sends a datagram directly to the process of `to`, as if it came from the virtual address of `from`. */
  toProcess(from: EndpointId, to: EndpointId, bytes: Uint8Array): void {
    const { realPort, face, facePort } = this.#side(to)
    const writer = new PacketWriter()
    writer.add(this.#side(from).facePort, facePort, bytes)
    if (realPort !== null) face.send(writer.take(), realPort, HOST)
  }

  /** Returns the endpoint's virtual and real port, for sending to it from an unregistered socket. */
  ports(id: EndpointId): { readonly virtual: number; readonly real: number | null } {
    const { virtualPort, realPort } = this.#side(id)
    return { virtual: virtualPort, real: realPort }
  }

  /** Returns the ports of the tap's own sockets. */
  localPorts(): Set<number> {
    return new Set([...this.#sides.values()].flatMap(({ face, proxy }) => [face.address().port, proxy.address().port]))
  }

  close(): void {
    for (const { face, proxy } of this.#sides.values()) {
      face.close()
      proxy.close()
    }
  }

  async #open(id: EndpointId): Promise<number> {
    const virtualPort = await this.#relay.open(id)
    const known = this.#sides.get(id)
    if (known !== undefined) return known.face.address().port
    const face = await bound()
    const side: Side = { face, facePort: face.address().port, proxy: await bound(), virtualPort, realPort: null }
    this.#sides.set(id, side)
    side.face.on('message', (packet) =>
      readPacket(packet, (from, to, bytes) => this.#sent(this.#whoseFace(from), this.#whoseFace(to), bytes)),
    )
    side.proxy.on('message', (packet) => readPacket(packet, (from, _to, bytes) => this.#came(this.#whoseVirtual(from), id, bytes)))
    return side.face.address().port
  }

  async #attach(id: EndpointId, port: number): Promise<void> {
    const side = this.#side(id)
    side.realPort = port
    await this.#relay.attach(id, side.proxy.address().port)
  }

  #sent(from: EndpointId | null, to: EndpointId | null, bytes: Uint8Array): void {
    if (from === null || to === null || !this.passes) return
    this.#remember({ from, to, bytes })
    this.relayed++
    this.toRelay(from, to, bytes)
  }

  #came(from: EndpointId | null, to: EndpointId, bytes: Uint8Array): void {
    if (from === null || this.#side(to).realPort === null) return
    this.delivered++
    this.toProcess(from, to, bytes)
  }

  #remember(seen: Seen): void {
    const name = `${seen.from}>${seen.to}`
    const list = this.#seen.get(name) ?? []
    list.push(seen)
    if (list.length > REMEMBERED) list.splice(REMEMBERED / 2, 1)
    this.#seen.set(name, list)
  }

  #side(id: EndpointId): Side {
    const side = this.#sides.get(id)
    if (side === undefined) throw new Error(`${id} is not on the tap`)
    return side
  }

  #whoseFace(port: number): EndpointId | null {
    for (const [id, side] of this.#sides) if (side.facePort === port) return id
    return null
  }

  #whoseVirtual(port: number): EndpointId | null {
    for (const [id, side] of this.#sides) if (side.virtualPort === port) return id
    return null
  }
}

/** Binds a UDP socket on 127.0.0.1 with a receive buffer large enough for a burst. */
export function bound(): Promise<Socket> {
  const socket = createSocket({ type: 'udp4', recvBufferSize: 4 * 1024 * 1024, lookup: (host, _options, done) => done(null, host, 4) })
  return new Promise((resolve, reject) => {
    socket.once('error', reject)
    socket.bind(0, HOST, () => resolve(socket))
  })
}
