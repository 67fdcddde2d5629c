/**
 * Hashes a key or token to a position on the ring: the first 48 bits of its MD5 (Dynamo §4.1). A JavaScript number holds 48 bits exactly.
 */
import { md5 } from '@noble/hashes/legacy.js'
import { shortMd5Prefix } from './short-md5.ts'

/** Positions are integers from 0 to `RING_SIZE - 1`, and wrap around. */
export const RING_SIZE = 2 ** 48

const utf8 = new TextEncoder()

/** Returns at least the first eight bytes of the text's MD5. They are valid until the next call. */
function md5Of(text: string): Uint8Array {
  return shortMd5Prefix(text) ?? md5(utf8.encode(text))
}

export function ringPositionOf(text: string): number {
  const bytes = md5Of(text)
  let position = 0
  for (let i = 0; i < 6; i++) position = position * 256 + (bytes[i] ?? 0)
  return position
}

/** Formats a position as twelve hex digits, so that text order equals ring order. */
export function formatRingPosition(position: number): string {
  return position.toString(16).padStart(12, '0')
}

/** Returns the first 64 bits of the text's MD5 in hex. Suitable as an identifier, but not for security. */
export function fingerprint(text: string): string {
  let digits = ''
  for (const byte of md5Of(text).subarray(0, 8)) digits += byte.toString(16).padStart(2, '0')
  return digits
}
