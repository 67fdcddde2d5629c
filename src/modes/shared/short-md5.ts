/**
 * MD5 (RFC 1321) of ASCII text that fits into one 64-byte block, as nearly all keys and token names do. It allocates nothing, whereas a
 * general implementation spends most of its time on buffers for such short input.
 */

/** A block also holds one byte of padding and the eight bytes of the length. */
const MAX_LENGTH = 55
const SHIFTS = Uint8Array.of(7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21)
const SINES = Int32Array.from({ length: 64 }, (_, i) => Math.floor(Math.abs(Math.sin(i + 1)) * 2 ** 32))

const block = new Int32Array(16)
const digest = new Uint8Array(8)
const digestWords = new DataView(digest.buffer)

/** Returns the first eight bytes of the text's MD5, or null if the text is too long or not ASCII. The next call overwrites the result. */
export function shortMd5Prefix(text: string): Uint8Array | null {
  if (!fillBlock(text)) return null
  let a = 0x67452301
  let b = 0xefcdab89 | 0
  let c = 0x98badcfe | 0
  let d = 0x10325476
  for (let i = 0; i < 64; i++) {
    const round = i >> 4
    const mixed = round === 0 ? (b & c) | (~b & d) : round === 1 ? (d & b) | (~d & c) : round === 2 ? b ^ c ^ d : c ^ (b | ~d)
    const word = round === 0 ? i : round === 1 ? 5 * i + 1 : round === 2 ? 3 * i + 5 : 7 * i
    const sum = (a + mixed + (SINES[i] ?? 0) + (block[word & 15] ?? 0)) | 0
    const shift = SHIFTS[4 * round + (i & 3)] ?? 0
    a = d
    d = c
    c = b
    b = (b + ((sum << shift) | (sum >>> (32 - shift)))) | 0
  }
  digestWords.setInt32(0, a + 0x67452301, true)
  digestWords.setInt32(4, b + 0xefcdab89, true)
  return digest
}

/** Writes the padded text into `block` as little-endian words. Returns false if it does not fit or is not ASCII. */
function fillBlock(text: string): boolean {
  if (text.length > MAX_LENGTH) return false
  block.fill(0)
  for (let i = 0; i <= text.length; i++) {
    const byte = i < text.length ? text.charCodeAt(i) : 0x80
    if (i < text.length && byte > 0x7f) return false
    block[i >> 2] = (block[i >> 2] ?? 0) | (byte << (8 * (i & 3)))
  }
  block[14] = 8 * text.length
  return true
}
