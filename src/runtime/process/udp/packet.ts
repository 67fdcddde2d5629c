/**
 * The UDP packets between a process and the relay. A packet coalesces the datagrams of one event-loop iteration, because a system call and a
 * wake-up cost more than a small datagram's handling. Each datagram is preceded by three u16, little-endian: the virtual port of its sender,
 * the virtual port of its receiver, and its length.
 */

import { setU16, u16 } from '../../node/wire/little-endian.ts'

/** On Linux, a larger packet takes 16 KiB of socket buffer instead of 8 KiB. The largest datagram and its header fit. */
export const MAX_PACKET_BYTES = 7808
export const DATAGRAM_HEADER_BYTES = 6

interface AddressedDatagram {
  readonly fromPort: number
  readonly toPort: number
  readonly bytes: Uint8Array
}

export class PacketWriter {
  #datagrams: AddressedDatagram[] = []
  #length = 0

  /** The size of the packet so far, in bytes. */
  get length(): number {
    return this.#length
  }

  /** Whether the packet has room for a datagram of this length. An empty packet takes any datagram. */
  fits(length: number): boolean {
    return this.#length === 0 || this.#length + DATAGRAM_HEADER_BYTES + length <= MAX_PACKET_BYTES
  }

  add(fromPort: number, toPort: number, bytes: Uint8Array): void {
    this.#datagrams.push({ fromPort, toPort, bytes })
    this.#length += DATAGRAM_HEADER_BYTES + bytes.length
  }

  /** Returns the encoded packet, and starts an empty one. */
  take(): Buffer {
    const packet = Buffer.allocUnsafe(this.#length)
    let at = 0
    for (const { fromPort, toPort, bytes } of this.#datagrams) {
      setU16(packet, at, fromPort)
      setU16(packet, at + 2, toPort)
      setU16(packet, at + 4, bytes.length)
      packet.set(bytes, at + DATAGRAM_HEADER_BYTES)
      at += DATAGRAM_HEADER_BYTES + bytes.length
    }
    this.#datagrams = []
    this.#length = 0
    return packet
  }
}

export type DatagramHandler = (fromPort: number, toPort: number, bytes: Uint8Array) => void

/** Passes each datagram of a packet to the handler, as a view. Returns false if the packet is empty or ends within a datagram. */
export function readPacket(packet: Uint8Array, onDatagram: DatagramHandler): boolean {
  let at = 0
  do {
    const start = at + DATAGRAM_HEADER_BYTES
    const end = start + u16(packet, at + 4)
    if (end > packet.length) return false
    onDatagram(u16(packet, at), u16(packet, at + 2), packet.subarray(start, end))
    at = end
  } while (at < packet.length)
  return true
}
