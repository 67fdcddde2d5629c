/**
 * Keeps the U+FEFF with which a string begins. msgpackr decodes a string of over 64 bytes with a TextDecoder that takes it for a byte order
 * mark, and has no option against that. The decoder drops only one, so such a string gets a second.
 */
import { endOfValue, STR_32 } from './msgpack-bounds.ts'

const BOM = [0xef, 0xbb, 0xbf] as const
const MAX_UNAFFECTED_BYTES = 64

/** Returns the MessagePack value between `start` and `end` as msgpackr must get it, or null if it needs no change. */
export function withDoubledBoms(buffer: Uint8Array, start: number, end: number): Uint8Array | null {
  if (end - start <= MAX_UNAFFECTED_BYTES) return null
  const bytes = buffer.subarray(start, end)
  if (!bytes.includes(BOM[0])) return null

  const parts: ArrayLike<number>[] = []
  let copied = 0
  endOfValue(bytes, 0, (tagAt, at, length) => {
    if (length <= MAX_UNAFFECTED_BYTES || BOM.some((byte, offset) => bytes[at + offset] !== byte)) return
    const lengthField = [24, 16, 8, 0].map((shift) => (length + BOM.length) >>> shift)
    parts.push(bytes.subarray(copied, tagAt), [STR_32, ...lengthField, ...BOM])
    copied = at
  })
  return parts.length === 0 ? null : joined([...parts, bytes.subarray(copied)])
}

function joined(parts: readonly ArrayLike<number>[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}
