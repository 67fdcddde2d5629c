/** A test UDP socket that talks to the relay, playing either a node or an unregistered sender. */
import { createSocket, type Socket } from 'node:dgram'
import type { UdpRelay } from '../../../src/network/types.ts'
import { PacketWriter, readPacket } from '../../../src/runtime/process/udp/packet.ts'

export interface Peer {
  readonly socket: Socket
  readonly port: number
  /** The received datagrams as text, oldest first, each with its sender's virtual port. */
  readonly got: { readonly text: string; readonly from: number }[]
  /** Makes the peer the process of an endpoint, in whose name it sends from now on. */
  attach(relay: UdpRelay, id: string): Promise<void>
  /** Sends one datagram in a packet of its own. */
  send(text: string | Uint8Array, to: number): void
  close(): Promise<void>
}

export async function openPeer(): Promise<Peer> {
  const socket = createSocket({ type: 'udp4', recvBufferSize: 4 << 20 })
  const got: Peer['got'] = []
  let virtualPort = 0
  socket.on('message', (packet) => readPacket(packet, (from, _to, bytes) => got.push({ text: Buffer.from(bytes).toString(), from })))
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve))
  return {
    socket,
    port: socket.address().port,
    got,
    attach: async (relay, id) => {
      virtualPort = await relay.open(id)
      await relay.attach(id, socket.address().port)
    },
    send: (text, to) => {
      const writer = new PacketWriter()
      writer.add(virtualPort, to, Buffer.from(text))
      socket.send(writer.take(), to, '127.0.0.1')
    },
    close: () => new Promise((resolve) => socket.close(resolve)),
  }
}
