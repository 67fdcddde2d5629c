/**
 * Encodes and decodes plain data as MessagePack, using msgpackr without its native add-on. Maps with string keys decode to objects, and
 * byte arrays stay Uint8Array.
 */
import { Packr } from 'msgpackr/pack'
import { Unpackr } from 'msgpackr/unpack'
import { withDoubledBoms } from './leading-bom.ts'

const PACKING = { useRecords: false, copyBuffers: true, useToJSON: false }
const packr = new Packr(PACKING)
/** Only this slower one can write an object with over 65,535 keys. */
const largeObjectPackr = new Packr({ ...PACKING, variableMapSize: true })
const unpackr = new Unpackr({ useRecords: false, copyBuffers: true })
const zeroCopyUnpackr = new Unpackr({ useRecords: false, copyBuffers: false })
/** A reused buffer for decoding short records. Copying into it is cheaper than letting msgpackr create a DataView for each input. */
const scratch = new Uint8Array(512)

function pack(value: unknown): Uint8Array {
  try {
    return packr.pack(value)
  } catch {
    return largeObjectPackr.pack(value)
  }
}

/** Encodes into a new buffer, which is safe to retain. */
export function encode(value: unknown): Uint8Array {
  return new Uint8Array(pack(value))
}

/**
 * Encodes into a buffer shared between calls, since allocating one per value would cost more than the encoding. Use it for bytes that are
 * soon copied into a datagram or a batch. The returned view is never overwritten, but keeping it keeps the whole buffer in memory.
 */
export function encodeTransient(value: unknown): Uint8Array {
  const { buffer, byteOffset, length } = pack(value)
  return new Uint8Array(buffer, byteOffset, length)
}

/** Decodes exactly one MessagePack value, or throws. Byte arrays in the result are copies. */
export function decode(encoded: Uint8Array): unknown {
  const bytes = withDoubledBoms(encoded, 0, encoded.length) ?? encoded
  if (bytes.length === 0 || bytes.length > scratch.length) return unpackr.unpack(bytes)
  scratch.set(bytes)
  return unpackr.unpack(scratch, bytes.length)
}

/** Decodes the value between `start` and `end`. Byte arrays in the result are views of `bytes`, and keep all of it in memory. */
export function decodeZeroCopy(bytes: Uint8Array, start: number, end: number): unknown {
  const changed = withDoubledBoms(bytes, start, end)
  return changed === null ? zeroCopyUnpackr.unpack(bytes, { start, end }) : zeroCopyUnpackr.unpack(changed)
}

/** Decodes the bytes as an array; returns null if they are anything else. */
export function decodeList(bytes: Uint8Array): unknown[] | null {
  try {
    const value = decode(bytes)
    return Array.isArray(value) ? value : null
  } catch {
    return null
  }
}
