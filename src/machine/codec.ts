/**
 * Plain data to bytes and back: MessagePack. Only msgpackr's pure `pack` and `unpack` entries, never its native part.
 * Maps with string keys come back as plain objects; Uint8Array survives.
 */
import { Packr } from 'msgpackr/pack'
import { Unpackr } from 'msgpackr/unpack'

const packr = new Packr({ useRecords: false, copyBuffers: true })
const unpackr = new Unpackr({ useRecords: false, copyBuffers: true })
const viewer = new Unpackr({ useRecords: false, copyBuffers: false })
/** msgpackr makes a DataView for each array that it has not seen before. For a short record, a copy to this one costs less. */
const known = new Uint8Array(512)

/** Bytes that own their memory, to be kept for long. */
export function encode(value: unknown): Uint8Array {
  return new Uint8Array(packr.pack(value))
}

/**
 * Bytes that will soon be copied elsewhere, a message into its datagram or a record into its batch: a view into a piece of memory that
 * many of them share. They do not change, but while one of them is kept all of them are. A buffer for each would cost more than encoding.
 */
export function encodeBriefly(value: unknown): Uint8Array {
  const { buffer, byteOffset, length } = packr.pack(value)
  return new Uint8Array(buffer, byteOffset, length)
}

/** Throws on anything that is not one whole MessagePack value. Bytes inside the value own their memory. */
export function decode(bytes: Uint8Array): unknown {
  if (bytes.length === 0 || bytes.length > known.length) return unpackr.unpack(bytes)
  known.set(bytes)
  return unpackr.unpack(known, bytes.length)
}

/** The same for the value between these two places. Bytes inside it are views: while one of them is kept, all of `bytes` are. */
export function decodeBriefly(bytes: Uint8Array, start: number, end: number): unknown {
  return viewer.unpack(bytes, { start, end })
}

/** The list that these bytes are; null for anything else. */
export function decodeList(bytes: Uint8Array): unknown[] | null {
  try {
    const value = decode(bytes)
    return Array.isArray(value) ? value : null
  } catch {
    return null
  }
}
