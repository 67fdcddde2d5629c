/** Key generation and ECDSA signatures from the seed. Node's functions for these use OpenSSL's generator, which no seed controls. */
import { createECDH, createHash, createPrivateKey, createSecretKey, type KeyObject } from 'node:crypto'
import { type Algorithm, type CryptoKey, fail, hashOf, materialOf, type RandomBytes, required } from './crypto-key.ts'
import { inverse, toBytes, toInteger } from './integers.ts'
import { type Curve, curveOf, jwkMember, kindOf, pointAsJwk } from './key-formats.ts'
import { generateRsaKey } from './seeded-rsa.ts'

/** The PKCS #8 bytes that precede a private key, in hexadecimal (RFC 8410). The last one is the size of the key. */
const PKCS8_PREFIXES: Readonly<Record<string, string>> = {
  X25519: '302e020100300506032b656e04220420',
  X448: '3046020100300506032b656f043a0438',
  Ed25519: '302e020100300506032b657004220420',
  Ed448: '3047020100300506032b6571043b0439',
}

/** The bits of a new HMAC or AES key. For HMAC the default is the block size of the hash. */
export function secretLength(algorithm: Algorithm): number {
  if (algorithm.name === 'HMAC') return algorithm.length ?? (['SHA-1', 'SHA-256'].includes(hashOf(algorithm)) ? 512 : 1024)
  if (!algorithm.name.startsWith('AES')) fail('NotSupportedError', 'Unrecognized algorithm name')
  const length = required(algorithm.length, 'length')
  return [128, 192, 256].includes(length) ? length : fail('OperationError', 'AES key length must be 128, 192, or 256 bits')
}

/** Returns a secret or private key. */
export function generateMaterial(algorithm: Algorithm, randomBytes: RandomBytes): KeyObject {
  const { type } = kindOf(algorithm)
  if (type === 'secret') return createSecretKey(randomBytes(Math.ceil(secretLength(algorithm) / 8)))
  if (type === 'ec') {
    const { scalar, point } = randomPoint(curveOf(algorithm), randomBytes)
    return createPrivateKey({ key: { ...pointAsJwk(algorithm, point), d: scalar.toString('base64url') }, format: 'jwk' })
  }
  const hex = PKCS8_PREFIXES[algorithm.name]
  if (hex === undefined) return generateRsaKey(algorithm, randomBytes)
  const prefix = Buffer.from(hex, 'hex')
  return createPrivateKey({ key: Buffer.concat([prefix, randomBytes(prefix.readUInt8(prefix.length - 1))]), format: 'der', type: 'pkcs8' })
}

function randomPoint({ name, size, order }: Curve, randomBytes: RandomBytes): { scalar: Buffer; point: Buffer } {
  const scalar = toBytes((toInteger(randomBytes(size + 8)) % (order - 1n)) + 1n, size)
  const multiplier = createECDH(name)
  multiplier.setPrivateKey(scalar)
  return { scalar, point: multiplier.getPublicKey() }
}

/** FIPS 186-5, section 6.4.1. */
export function signEcdsa(hash: string, key: CryptoKey, data: Buffer, randomBytes: RandomBytes): Buffer {
  const curve = curveOf(key.algorithm)
  const { size, order } = curve
  const digest = toInteger(createHash(hash).update(data).digest().subarray(0, size))
  const { scalar, point } = randomPoint(curve, randomBytes)
  const r = toInteger(point.subarray(1, 1 + size)) % order
  const s = ((inverse(toInteger(scalar), order) as bigint) * (digest + r * toInteger(jwkMember(materialOf(key), 'd')))) % order
  return Buffer.concat([toBytes(r, size), toBytes(s, size)])
}
