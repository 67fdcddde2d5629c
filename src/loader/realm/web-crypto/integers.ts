/** Big integers for the keys and signatures that are computed from the seed. Bytes are big-endian. */
export const toInteger = (bytes: Buffer): bigint => BigInt(`0x${bytes.toString('hex')}`)

/** Without a size, the result has as few bytes as possible. */
export function toBytes(value: bigint, size = Math.ceil(value.toString(16).length / 2)): Buffer {
  return Buffer.from(value.toString(16).padStart(size * 2, '0'), 'hex')
}

/** The extended Euclidean algorithm. Returns null if the numbers have a common divisor. */
export function inverse(value: bigint, modulus: bigint): bigint | null {
  let [remainder, next, factor, nextFactor] = [value % modulus, modulus, 1n, 0n]
  while (next !== 0n) {
    const quotient = remainder / next
    ;[remainder, next] = [next, remainder - quotient * next]
    ;[factor, nextFactor] = [nextFactor, factor - quotient * nextFactor]
  }
  return remainder === 1n ? (factor + modulus) % modulus : null
}
