/**
 * Returns the end offset of the MessagePack value at `start`, or null if it is truncated or not plain data. Call before decoding: the
 * decoder allocates an array's claimed length at once, so a few hostile bytes could cost megabytes. `onText` gets the offsets of the tag
 * and the content of each string that has a length field, and its length.
 */
export function endOfValue(bytes: Uint8Array, start: number, onText?: (tagAt: number, at: number, length: number) => void): number | null {
  let at = start
  // Number of values still to skip. Each takes at least one byte, so a count above the remaining bytes is invalid.
  let remaining = 1
  while (remaining > 0) {
    if (remaining > bytes.length - at) return null
    const head = bytes[at] ?? 0
    at++
    remaining--
    if (head < 0x80 || head >= 0xe0) continue
    if (head < 0x90) remaining += 2 * (head & 0x0f)
    else if (head < 0xa0) remaining += head & 0x0f
    else if (head < 0xc0) at += head & 0x1f
    else {
      const { width, unit } = LAYOUT[head - 0xc0] ?? NO_PAYLOAD
      if (unit === 'never' || at + width > bytes.length) return null
      const length = bigEndian(bytes, at, width)
      if (unit === 'undefined' && bytes[at] !== 0) return null
      if (head >= STR_8 && head <= STR_32) onText?.(at - 1, at + width, length)
      at += width
      if (unit === 'bytes') at += length
      else if (unit === 'values') remaining += length
      else if (unit === 'pairs') remaining += 2 * length
    }
  }
  return at <= bytes.length ? at : null
}

const STR_8 = 0xd9
export const STR_32 = 0xdb

interface Layout {
  /** Number of bytes that follow the MessagePack tag and hold either a numeric value or the length of the content. */
  readonly width: number
  readonly unit: 'number' | 'bytes' | 'values' | 'pairs' | 'undefined' | 'never'
}

const NO_PAYLOAD: Layout = { width: 0, unit: 'number' }
const FORBIDDEN: Layout = { width: 0, unit: 'never' }
const number = (width: number): Layout => ({ width, unit: 'number' })
const lengths = (unit: Layout['unit'], ...widths: number[]): Layout[] => widths.map((width) => ({ width, unit }))

/** The layout of a value for each MessagePack tag from 0xc0 to 0xdf. Extensions are rejected, except fixext1 (msgpackr's `undefined`). */
const LAYOUT: readonly Layout[] = [
  NO_PAYLOAD,
  FORBIDDEN,
  NO_PAYLOAD,
  NO_PAYLOAD,
  ...lengths('bytes', 1, 2, 4),
  FORBIDDEN,
  FORBIDDEN,
  FORBIDDEN,
  number(4),
  number(8),
  ...[1, 2, 4, 8].map(number),
  ...[1, 2, 4, 8].map(number),
  { width: 2, unit: 'undefined' },
  FORBIDDEN,
  FORBIDDEN,
  FORBIDDEN,
  FORBIDDEN,
  ...lengths('bytes', 1, 2, 4),
  ...lengths('values', 2, 4),
  ...lengths('pairs', 2, 4),
]

function bigEndian(bytes: Uint8Array, at: number, width: number): number {
  let value = 0
  for (let i = 0; i < width; i++) value = value * 256 + (bytes[at + i] ?? 0)
  return value
}
