/**
 * One outbox for each destination, flushed once a turn: a send costs the same whatever its size, so all messages for one
 * destination share a datagram where they fit. The payload of a `messages` envelope is, per message, a u16 length
 * (little-endian) and that many bytes; a larger message leaves as fragments. More than a receiver can hold leaves bit by bit (pace.ts).
 */
import type { EndpointId } from '../machine/contract.ts'
import { NodeClock } from './clock.ts'
import { type Crc32, type EnvelopeHeader, type EnvelopeKind, MAX_DATAGRAM, openEnvelope, payloadOffset, seal } from './envelope.ts'
import { Fifo } from './fifo.ts'
import { FRAGMENT_HEADER, MAX_MESSAGE, writeFragmentHeader } from './fragments.ts'
import { Pace, SENDER_PACE } from './pace.ts'
import { Slab } from './slab.ts'
import type { Datagram } from './types.ts'

const LENGTH_BYTES = 2
/** What may wait for one destination; more is dropped, and whoever sent it tries again. */
const MAX_OUTBOX_BYTES = 8 * 1024 * 1024

export interface OutboxOptions {
  readonly id: EndpointId
  readonly runId: number
  readonly group: number
  readonly incarnation: number
  readonly crc32: Crc32
  /** Of the whole endpoint; its own if left out. */
  readonly clock?: NodeClock
}

/** What goes to one destination. */
class Lane {
  readonly to: EndpointId
  isBusy = false
  readonly pace = new Pace(SENDER_PACE)
  messages: Uint8Array[] = []
  messageBytes = 0
  /** Packed, and waiting for room at the receiver. They go before the messages. */
  readonly packed = new Fifo<Uint8Array>()
  packedBytes = 0

  constructor(to: EndpointId) {
    this.to = to
  }
}

export class Outbox {
  readonly #options: OutboxOptions
  readonly #lanes = new Map<EndpointId, Lane>()
  /** Those with something to send. */
  #busy: Lane[] = []
  readonly #slab = new Slab()
  readonly #clock: NodeClock
  #messageId = 0
  #nextUs = Number.POSITIVE_INFINITY

  constructor(options: OutboxOptions) {
    this.#options = options
    this.#clock = options.clock ?? new NodeClock(options.id, options.incarnation)
  }

  /** When something that waits may leave: Infinity when nothing does. */
  get nextUs(): number {
    return this.#nextUs
  }

  /** Takes an encoded message, or says why it was dropped. */
  add(to: EndpointId, message: Uint8Array): 'taken' | 'too-large' | 'outbox-full' {
    if (message.length > MAX_MESSAGE) return 'too-large'
    const lane = this.#open(to)
    if (lane.messageBytes + lane.packedBytes + message.length > MAX_OUTBOX_BYTES) return 'outbox-full'
    lane.messages.push(message)
    lane.messageBytes += message.length
    return 'taken'
  }

  /** What may leave by now, as datagrams, in the order it was added for each destination. */
  flush(nowUs: number): Datagram[] {
    const datagrams: Datagram[] = []
    this.#nextUs = Number.POSITIVE_INFINITY
    if (this.#busy.length === 0) return datagrams
    const busy = this.#busy
    this.#busy = []
    for (const lane of busy) {
      const nextUs = this.#flushLane(lane.to, lane, nowUs, datagrams)
      lane.isBusy = nextUs !== Number.POSITIVE_INFINITY
      if (lane.isBusy) this.#busy.push(lane)
      this.#nextUs = Math.min(this.#nextUs, nextUs)
    }
    return datagrams
  }

  /** A datagram of its own, which waits for nothing. */
  alone(kind: EnvelopeKind, to: EndpointId, payload: Uint8Array): Datagram {
    const envelope = openEnvelope(this.#header(kind, to), payload.length, this.#slab)
    envelope.set(payload, envelope.length - payload.length)
    return { to, bytes: seal(envelope, this.#options.crc32) }
  }

  #open(to: EndpointId): Lane {
    let lane = this.#lanes.get(to)
    if (lane === undefined) {
      lane = new Lane(to)
      this.#lanes.set(to, lane)
    }
    if (!lane.isBusy) this.#busy.push(lane)
    lane.isBusy = true
    return lane
  }

  /** Answers when the rest may leave; Infinity when there is none. */
  #flushLane(to: EndpointId, lane: Lane, nowUs: number, datagrams: Datagram[]): number {
    for (;;) {
      for (let bytes = lane.packed.peek(); bytes !== undefined; bytes = lane.packed.peek()) {
        if (!lane.pace.take(bytes.length, nowUs)) return lane.pace.nextUs(bytes.length)
        lane.packed.shift()
        lane.packedBytes -= bytes.length
        datagrams.push({ to, bytes })
      }
      if (lane.messages.length === 0) return Number.POSITIVE_INFINITY
      for (const bytes of this.#datagramsOf(to, lane)) {
        lane.packed.push(bytes)
        lane.packedBytes += bytes.length
      }
    }
  }

  /** All messages of a lane, which has none after it. */
  #datagramsOf(to: EndpointId, lane: Lane): readonly Uint8Array[] {
    const { messages, messageBytes } = lane
    lane.messages = []
    lane.messageBytes = 0
    const room = MAX_DATAGRAM - payloadOffset(this.#options.id, to, this.#clock.past.length)
    const together = messageBytes + LENGTH_BYTES * messages.length
    // Nearly always all of them fit.
    return together <= room ? [this.#pack(to, messages, together)] : this.#spread(to, messages, room)
  }

  /** Over several datagrams, and each message that is too large for one over fragments. */
  #spread(to: EndpointId, messages: readonly Uint8Array[], room: number): Uint8Array[] {
    const datagrams: Uint8Array[] = []
    let together: Uint8Array[] = []
    let bytes = 0
    const ship = (): void => {
      if (together.length > 0) datagrams.push(this.#pack(to, together, bytes))
      together = []
      bytes = 0
    }
    for (const message of messages) {
      const size = LENGTH_BYTES + message.length
      if (bytes + size > room) ship()
      if (size > room) {
        datagrams.push(...this.#split(to, message, room - FRAGMENT_HEADER))
      } else {
        together.push(message)
        bytes += size
      }
    }
    ship()
    return datagrams
  }

  #pack(to: EndpointId, messages: readonly Uint8Array[], length: number): Uint8Array {
    const envelope = openEnvelope(this.#header('messages', to), length, this.#slab)
    let at = envelope.length - length
    for (const message of messages) {
      envelope[at] = message.length & 0xff
      envelope[at + 1] = message.length >>> 8
      envelope.set(message, at + LENGTH_BYTES)
      at += LENGTH_BYTES + message.length
    }
    return seal(envelope, this.#options.crc32)
  }

  #split(to: EndpointId, message: Uint8Array, chunkBytes: number): Uint8Array[] {
    const count = Math.ceil(message.length / chunkBytes)
    const messageId = this.#messageId
    this.#messageId = (this.#messageId + 1) >>> 0
    return Array.from({ length: count }, (_, index) => {
      const chunk = message.subarray(index * chunkBytes, (index + 1) * chunkBytes)
      const envelope = openEnvelope(this.#header('fragment', to), FRAGMENT_HEADER + chunk.length, this.#slab)
      const at = envelope.length - FRAGMENT_HEADER - chunk.length
      writeFragmentHeader(envelope, at, { messageId, total: message.length, index, count })
      envelope.set(chunk, at + FRAGMENT_HEADER)
      return seal(envelope, this.#options.crc32)
    })
  }

  #header(kind: EnvelopeKind, to: EndpointId): EnvelopeHeader {
    const { id, runId, group, incarnation } = this.#options
    const time = this.#clock.sending()
    return { kind, runId, group, from: id, to, incarnation, sequence: time.count, time }
  }
}

/** Where the messages of a `messages` payload begin and end, without a view for each; null when the lengths do not add up. */
export function placesOf(payload: Uint8Array): { readonly start: number; readonly end: number }[] | null {
  const places: { readonly start: number; readonly end: number }[] = []
  let at = 0
  while (at < payload.length) {
    const start = at + LENGTH_BYTES
    if (start > payload.length) return null
    const end = start + ((payload[at] ?? 0) | ((payload[at + 1] ?? 0) << 8))
    if (end > payload.length) return null
    places.push({ start, end })
    at = end
  }
  return places
}

/** The messages of a `messages` payload, as views; null when the lengths do not add up. */
export function splitMessages(payload: Uint8Array): Uint8Array[] | null {
  return placesOf(payload)?.map(({ start, end }) => payload.subarray(start, end)) ?? null
}
