/** A hash over bytes and, through what it goes on from, over all before them: logs and snapshots that end with the same one are the same. */

/** Two 32-bit lanes. */
export type Digest = readonly [number, number]

export const EMPTY_DIGEST: Digest = [0x811c9dc5, 0x050c5d1f]

/** An entry of a log, and through its digest all before it. */
export interface Place {
  readonly index: number
  readonly term: number
  readonly digest: Digest
}

/** Before the first entry. */
export const NOWHERE: Place = { index: 0, term: 0, digest: EMPTY_DIGEST }

/** FNV-1a in two lanes with different primes. */
export function chain([a, b]: Digest, bytes: Uint8Array): Digest {
  let x = a
  let y = b
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] ?? 0
    x = Math.imul(x ^ byte, 0x01000193)
    y = Math.imul(y ^ byte, 0x5bd1e995) ^ (y >>> 15)
  }
  return [x, y]
}

/** Sixteen hexadecimal digits. */
export function showDigest([a, b]: Digest): string {
  return showLane(a) + showLane(b)
}

export function isDigest(text: unknown): text is string {
  return typeof text === 'string' && /^[0-9a-f]{16}$/.test(text)
}

/** What `showDigest` wrote. */
export function readDigest(text: string): Digest {
  return [Number.parseInt(text.slice(0, 8), 16) | 0, Number.parseInt(text.slice(8), 16) | 0]
}

/** The two hexadecimal digits of each byte: `toString(16)` of a whole lane is slow, and a status shows five lanes. */
const DIGITS: readonly string[] = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

/** Eight hexadecimal digits. */
export function showLane(lane: number): string {
  return `${DIGITS[lane >>> 24]}${DIGITS[(lane >>> 16) & 255]}${DIGITS[(lane >>> 8) & 255]}${DIGITS[lane & 255]}`
}
