/** RSA keys and paddings from the seed (RFC 8017). Node's functions for these use OpenSSL's generator, which no seed controls. */
import { checkPrimeSync, constants, createHash, createPrivateKey, type KeyObject, privateEncrypt, publicEncrypt } from 'node:crypto'
import { type Algorithm, type CryptoKey, fail, hashOf, materialOf, type RandomBytes, required } from './crypto-key.ts'
import { inverse, toBytes, toInteger } from './integers.ts'

/** The limits of OpenSSL. */
const MIN_MODULUS_BITS = 512
const MAX_MODULUS_BITS = 16384
const padding = constants.RSA_NO_PADDING

export function generateRsaKey(algorithm: Algorithm, randomBytes: RandomBytes): KeyObject {
  const bits = required(algorithm.modulusLength, 'modulusLength')
  const e = toInteger(Buffer.from([0, ...required(algorithm.publicExponent, 'publicExponent')]))
  if (!(bits >= MIN_MODULUS_BITS && bits <= MAX_MODULUS_BITS) || e < 3n || e % 2n === 0n)
    fail('OperationError', 'Invalid modulusLength or publicExponent')
  function prime(size: number): bigint {
    // With the two highest bits set, the product of two primes has the full length.
    let candidate = BigInt.asUintN(size, toInteger(randomBytes(Math.ceil(size / 8)))) | (3n << BigInt(size - 2)) | 1n
    while (inverse(e, candidate - 1n) === null || !checkPrimeSync(candidate)) candidate += 2n
    return candidate
  }
  const [p, q] = [prime(Math.ceil(bits / 2)), prime(Math.floor(bits / 2))]
  const numbers = {
    n: p * q,
    e,
    d: inverse(e, (p - 1n) * (q - 1n)),
    p,
    q,
    dp: inverse(e, p - 1n),
    dq: inverse(e, q - 1n),
    qi: inverse(q, p),
  }
  const encode = (value: bigint | null): string => toBytes(value ?? fail('OperationError', 'The primes are equal')).toString('base64url')
  const members = Object.entries(numbers).map(([name, value]) => [name, encode(value)])
  return createPrivateKey({ key: { kty: 'RSA', ...Object.fromEntries(members) }, format: 'jwk' })
}

const digestOf = (hash: string, ...parts: Buffer[]): Buffer => createHash(hash).update(Buffer.concat(parts)).digest()

/** Applies the mask of MGF1 (appendix B.2.1). */
function masked(hash: string, data: Buffer, seed: Buffer): Buffer {
  let mask = Buffer.alloc(0)
  for (let counter = 0n; mask.length < data.length; counter++) mask = Buffer.concat([mask, digestOf(hash, seed, toBytes(counter, 4))])
  return Buffer.from(data.map((byte, at) => byte ^ mask.readUInt8(at)))
}

/** Returns zeros, a one and the data, which together have `size` bytes. */
function padded(data: Buffer, size: number): Buffer {
  if (data.length >= size) fail('OperationError', 'The data is too large for the key')
  return Buffer.concat([Buffer.alloc(size - data.length - 1), Buffer.of(1), data])
}

/** Section 7.1.1. */
export function encryptOaep(key: CryptoKey, label: Buffer, data: Buffer, randomBytes: RandomBytes): Buffer {
  const hash = hashOf(key.algorithm)
  const labelHash = digestOf(hash, label)
  const size = Math.ceil(Number(key.algorithm.modulusLength) / 8)
  const seed = randomBytes(labelHash.length)
  const block = masked(hash, Buffer.concat([labelHash, padded(data, size - 2 * seed.length - 1)]), seed)
  return publicEncrypt({ key: materialOf(key), padding }, Buffer.concat([Buffer.of(0), masked(hash, seed, block), block]))
}

/** Section 9.1.1. */
export function signPss(key: CryptoKey, salt: Buffer, data: Buffer): Buffer {
  const hash = hashOf(key.algorithm)
  const bits = Number(key.algorithm.modulusLength)
  const digest = digestOf(hash, Buffer.alloc(8), digestOf(hash, data), salt)
  const block = masked(hash, padded(salt, Math.ceil((bits - 1) / 8) - digest.length - 1), digest)
  const encoded = BigInt.asUintN(bits - 1, toInteger(Buffer.concat([block, digest, Buffer.of(0xbc)])))
  return privateEncrypt({ key: materialOf(key), padding }, toBytes(encoded, Math.ceil(bits / 8)))
}
