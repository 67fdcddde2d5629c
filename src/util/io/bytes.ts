/** Byte arrays, also those of another vm context. These functions are deterministic, but need Node's Buffer. */

/** Longer arrays are shown by their first bytes and a checksum. */
const MAX_SHOWN_BYTES = 12
/** The parameters of the 32-bit FNV-1a hash. */
const FNV_OFFSET = 0x811c9dc5
const FNV_PRIME = 0x01000193

/** Whether the value is a Uint8Array or a Buffer. `instanceof` would miss one from another context. */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array'
}

/** The copy has an ArrayBuffer of its own, so that `.buffer` does not expose Node's shared pool. */
export function copyBytes(bytes: Uint8Array, asBuffer: boolean = Buffer.isBuffer(bytes)): Uint8Array {
  const copy = new Uint8Array(bytes)
  return asBuffer ? Buffer.from(copy.buffer) : copy
}

/** Returns `(2 bytes 0aff)`. The checksum of a long array makes a change after its first bytes visible. */
export function formatBytes(bytes: Uint8Array): string {
  if (bytes.length === 0) return '(0 bytes)'
  const size = bytes.length === 1 ? '1 byte' : `${bytes.length} bytes`
  const head = Buffer.from(bytes.subarray(0, MAX_SHOWN_BYTES)).toString('hex')
  if (bytes.length <= MAX_SHOWN_BYTES) return `(${size} ${head})`
  const checksum = bytes.reduce((hash, byte) => Math.imul(hash ^ byte, FNV_PRIME), FNV_OFFSET)
  return `(${size} ${head}… #${(checksum >>> 0).toString(16)})`
}

/** A replacer for `JSON.stringify` that formats byte arrays. It reads the holder, since `item` has been through a Buffer's `toJSON`. */
export function showBytes(this: Record<string, unknown>, key: string, item: unknown): unknown {
  const original = this[key]
  return isBytes(original) ? formatBytes(original) : item
}

export function isBuffer(bytes: Uint8Array): boolean {
  return Buffer.isBuffer(bytes)
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0
}

export function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64')
}

export function fromBase64(text: string, asBuffer: boolean): Uint8Array {
  return copyBytes(Buffer.from(text, 'base64'), asBuffer)
}
