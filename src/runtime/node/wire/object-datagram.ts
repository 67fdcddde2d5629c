/**
 * Messages and datagrams that travel as objects instead of bytes, which only the simulator uses. Each has the `length` that its encoding
 * would have, so rate limits, socket buffers and fragmentation treat both forms alike.
 */
import type { UnencodedTimestamp } from '../logical-clock.ts'

/** A deep copy of a message, equal to what its receiver would decode. It shares no object with the sender or another receiver. */
export class CopiedMessage {
  readonly value: unknown
  readonly length: number

  constructor(value: unknown, length: number) {
    this.value = value
    this.length = length
  }
}

export type OutgoingMessage = Uint8Array | CopiedMessage

export class ObjectDatagram {
  readonly messages: readonly CopiedMessage[]
  readonly time: UnencodedTimestamp
  readonly length: number

  constructor(messages: readonly CopiedMessage[], time: UnencodedTimestamp, length: number) {
    this.messages = messages
    this.time = time
    this.length = length
  }
}

export type DatagramContent = Uint8Array | ObjectDatagram
