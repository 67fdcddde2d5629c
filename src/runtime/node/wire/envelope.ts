/**
 * The envelope of every datagram between endpoints. Little-endian:
 *
 *   0 magic u16 · 2 version u8 · 3 kind u8 · 4 crc u32 · 8 run u32 · 12 group u16 · 14 incarnation u32 · 18 sequence u32
 *   22 length of `from` u8 · 23 length of `to` u8 · 24 Lamport time u32 · 28 wall clock u32 · 32 length of the vector clock u16
 *   34 from, to (ASCII) · vector clock · payload
 *
 * The vector clock omits the sender's own entry, which is incarnation and sequence. The CRC32 covers everything but itself, with the first
 * four bytes as its seed. The incarnation does not fence: a message sent before a crash may still be delivered, as in any asynchronous
 * network.
 */
import { assert } from '../../../protocol/assert.ts'
import { endpointOf } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Crc32 } from '../host-interface.ts'
import type { SendTimestamp } from '../logical-clock.ts'
import { SlabAllocator } from '../slab-allocator.ts'
import { setU16, setU32, u16, u32 } from './little-endian.ts'

/**
 * Maximum datagram size. By default, macOS rejects datagrams over 9,216 bytes. On Linux, a datagram over 7,808 bytes takes 16 KiB of socket
 * buffer instead of 8 KiB.
 */
export const MAX_DATAGRAM_BYTES = 7800

/** What a datagram carries: whole messages, one fragment of a large message, or a clock offset request or response (`time`). */
export type EnvelopeKind = 'messages' | 'fragment' | 'time'

export interface EnvelopeHeader {
  readonly kind: EnvelopeKind
  readonly runId: number
  readonly group: number
  readonly from: EndpointId
  readonly to: EndpointId
  readonly incarnation: number
  /** The number of this send among the sender's events (sends, receives and machine events). Each incarnation counts afresh. */
  readonly sequence: number
  readonly time?: EventTime
}

export type EventTime = Pick<SendTimestamp, 'lamport' | 'wallMs' | 'vector'>

export interface ExpectedEnvelope {
  readonly runId: number
  readonly group: number
  readonly to: EndpointId
  /** The endpoint that the datagram must be from, as determined from its source address. */
  readonly from: EndpointId
}

export type EnvelopeDropReason = 'short' | 'version' | 'crc' | 'run' | 'receiver' | 'sender' | 'malformed'

export type DecodedDatagram =
  | { readonly ok: true; readonly header: EnvelopeHeader; readonly payload: Uint8Array }
  | { readonly ok: false; readonly reason: EnvelopeDropReason }

const MAGIC = 0x4253
const VERSION = 2
const FIXED_HEADER_BYTES = 34
const CRC_AT = 4
const AFTER_CRC = 8
const KINDS: readonly EnvelopeKind[] = ['messages', 'fragment', 'time']
const NO_TIME: EventTime = { lamport: 0, wallMs: 0, vector: new Uint8Array(0) }
/** Payload bytes that a trace keeps: enough to read the type of the first message. */
const PAYLOAD_PREVIEW_BYTES = 68

/** Returns the payload's offset in an envelope between these endpoints, given the vector clock's length in bytes. */
export function payloadOffset(from: EndpointId, to: EndpointId, vector = 0): number {
  return FIXED_HEADER_BYTES + from.length + to.length + vector
}

export function payloadStart(bytes: Uint8Array): number {
  return FIXED_HEADER_BYTES + (bytes[22] ?? 0) + (bytes[23] ?? 0) + u16(bytes, 32)
}

/** Returns how many leading bytes a trace needs to show a datagram's type and logical timestamp. Safe on malformed bytes. */
export function headLength(bytes: Uint8Array): number {
  return Math.min(
    bytes.length,
    u16(bytes, 0) === MAGIC ? payloadStart(bytes) + PAYLOAD_PREVIEW_BYTES : FIXED_HEADER_BYTES + PAYLOAD_PREVIEW_BYTES,
  )
}

/**
 * Returns the datagram's length without its vector clock. The clock only lets the lab observe causality, and grows with the number of
 * clients.
 */
export function lengthWithoutVectorClock(bytes: Uint8Array): number {
  const isOurs = bytes.length >= FIXED_HEADER_BYTES && u16(bytes, 0) === MAGIC && payloadStart(bytes) <= bytes.length
  return isOurs ? bytes.length - u16(bytes, 32) : bytes.length
}

export function readSendTimestamp(bytes: Uint8Array): SendTimestamp {
  const end = payloadStart(bytes)
  const start = end - u16(bytes, 32)
  return { incarnation: u32(bytes, 14), count: u32(bytes, 18), lamport: u32(bytes, 24), wallMs: u32(bytes, 28), vector: bytes, start, end }
}

/** Allocates an envelope and writes its header. Fill in the payload from `payloadOffset`, then call `sealEnvelope`. */
export function createEnvelope(header: EnvelopeHeader, payloadLength: number, slab = new SlabAllocator()): Uint8Array {
  const { lamport, wallMs, vector } = header.time ?? NO_TIME
  const start = payloadOffset(header.from, header.to, vector.length)
  assert(start + payloadLength <= MAX_DATAGRAM_BYTES, 'a datagram stays within its bound')
  assert(header.from.length < 256 && header.to.length < 256, 'an endpoint id is short')
  const bytes = slab.allocate(start + payloadLength)
  setU16(bytes, 0, MAGIC)
  bytes[2] = VERSION
  bytes[3] = KINDS.indexOf(header.kind)
  setU32(bytes, 8, header.runId)
  setU16(bytes, 12, header.group)
  setU32(bytes, 14, header.incarnation)
  setU32(bytes, 18, header.sequence)
  bytes[22] = header.from.length
  bytes[23] = header.to.length
  setU32(bytes, 24, lamport)
  setU32(bytes, 28, wallMs % 2 ** 32)
  setU16(bytes, 32, vector.length)
  writeAscii(bytes, FIXED_HEADER_BYTES, header.from)
  writeAscii(bytes, FIXED_HEADER_BYTES + header.from.length, header.to)
  bytes.set(vector, start - vector.length)
  return bytes
}

/** Writes the CRC. The bytes must not change afterwards. */
export function sealEnvelope(bytes: Uint8Array, crc32: Crc32): Uint8Array {
  setU32(bytes, CRC_AT, checksum(bytes, crc32))
  return bytes
}

/** Validates a datagram, and returns its payload (a view) or the first reason to drop it. Never throws. */
export function decodeDatagram(bytes: Uint8Array, expected: ExpectedEnvelope, crc32: Crc32): DecodedDatagram {
  if (bytes.length < FIXED_HEADER_BYTES) return { ok: false, reason: 'short' }
  if (u16(bytes, 0) !== MAGIC || bytes[2] !== VERSION) return { ok: false, reason: 'version' }
  // Verify the CRC first, so that a flipped bit counts as corruption and not as a datagram from another run.
  if (u32(bytes, CRC_AT) !== checksum(bytes, crc32)) return { ok: false, reason: 'crc' }
  const runId = u32(bytes, 8)
  if (runId !== expected.runId) return { ok: false, reason: 'run' }
  const fromLength = bytes[22] ?? 0
  const namesEnd = FIXED_HEADER_BYTES + fromLength + (bytes[23] ?? 0)
  const start = payloadStart(bytes)
  const kind = KINDS[bytes[3] ?? KINDS.length]
  if (kind === undefined || bytes.length < start) return { ok: false, reason: 'malformed' }
  const group = u16(bytes, 12)
  const { from, to } = expected
  if (!equalsAscii(bytes, FIXED_HEADER_BYTES + fromLength, namesEnd, to) || group !== expected.group)
    return { ok: false, reason: 'receiver' }
  if (!equalsAscii(bytes, FIXED_HEADER_BYTES, FIXED_HEADER_BYTES + fromLength, from)) return { ok: false, reason: 'sender' }
  const header = { kind, runId, group, from, to, incarnation: u32(bytes, 14), sequence: u32(bytes, 18) }
  return { ok: true, header, payload: bytes.subarray(start) }
}

/** Returns a datagram's kind and payload offset from its first bytes, or null if it is not in our format. The CRC is not checked. */
export function readEnvelopeKind(head: Uint8Array): { readonly kind: EnvelopeKind; readonly payloadAt: number } | null {
  if (head.length < FIXED_HEADER_BYTES) return null
  const kind = KINDS[head[3] ?? KINDS.length]
  if (u16(head, 0) !== MAGIC || head[2] !== VERSION || kind === undefined) return null
  return { kind, payloadAt: payloadStart(head) }
}

/**
 * Returns the sender or receiver of a datagram whose address is that of `endpoint`. It differs for a further client of a load, which only
 * the envelope names. Safe on malformed bytes.
 */
export function idOnEndpoint(head: Uint8Array, side: 'from' | 'to', endpoint: EndpointId): EndpointId {
  const length = head[side === 'from' ? 22 : 23] ?? 0
  if (length <= endpoint.length) return endpoint
  const start = FIXED_HEADER_BYTES + (side === 'from' ? 0 : (head[22] ?? 0))
  const id = String.fromCharCode(...head.subarray(start, start + length))
  return endpointOf(id) === endpoint ? id : endpoint
}

function checksum(bytes: Uint8Array, crc32: Crc32): number {
  return crc32(bytes.subarray(AFTER_CRC), u32(bytes, 0))
}

function writeAscii(bytes: Uint8Array, at: number, text: string): void {
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i)
    assert(code > 32 && code < 127, 'an endpoint id is plain ASCII')
    bytes[at + i] = code
  }
}

function equalsAscii(bytes: Uint8Array, start: number, end: number, text: string): boolean {
  if (end - start !== text.length) return false
  for (let i = 0; i < text.length; i++) if (bytes[start + i] !== text.charCodeAt(i)) return false
  return true
}
