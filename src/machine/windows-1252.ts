/** Text of older Windows programs. Some versions of Node 20 decode `windows-1252` as Latin-1, which has no bullets, dashes or curly quotes. */

/** From 0x80 to 0x9f; the five bytes without a letter stand for themselves. Every other byte is as in Latin-1. */
const OWN = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ'

export function fromWindows1252(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => OWN[byte - 0x80] ?? String.fromCharCode(byte)).join('')
}
