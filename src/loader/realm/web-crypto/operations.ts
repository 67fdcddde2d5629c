/** The operations of Web Crypto, by the synchronous functions of `node:crypto`. The caller has checked the key's usages. */
import crypto, { type CipherGCMTypes } from 'node:crypto'
import { bufferOf } from '../foreign-values.ts'
import { type Algorithm, type Bytes, type CryptoKey, fail, hashOf, materialOf, type RandomBytes, required } from './crypto-key.ts'
import { toBytes, toInteger } from './integers.ts'
import { signEcdsa } from './seeded-keys.ts'
import { encryptOaep, signPss } from './seeded-rsa.ts'

const NO_BYTES = Buffer.alloc(0)
const BLOCK_BYTES = 16
/** RFC 3394, section 2.2.3.1. */
const KEY_WRAP_IV = Buffer.alloc(8, 0xa6)

const bytes = (value: Bytes | undefined, member: string): Buffer => bufferOf(required(value, member))

function signatureHash(algorithm: Algorithm, key: CryptoKey): string | null {
  if (algorithm.name.startsWith('Ed')) return null
  return hashOf(algorithm.name === 'ECDSA' ? algorithm : key.algorithm)
}

function signatureOptions({ name, saltLength }: Algorithm, key: CryptoKey): crypto.SignKeyObjectInput {
  const padding = name === 'RSA-PSS' && { padding: crypto.constants.RSA_PKCS1_PSS_PADDING, saltLength: required(saltLength, 'saltLength') }
  return { key: materialOf(key), dsaEncoding: 'ieee-p1363', ...padding }
}

const hmac = (key: CryptoKey, data: Buffer): Buffer => crypto.createHmac(hashOf(key.algorithm), materialOf(key)).update(data).digest()

export function sign(algorithm: Algorithm, key: CryptoKey, data: Buffer, randomBytes: RandomBytes): Buffer {
  if (algorithm.name === 'HMAC') return hmac(key, data)
  if (algorithm.name === 'ECDSA') return signEcdsa(hashOf(algorithm), key, data, randomBytes)
  if (algorithm.name === 'RSA-PSS') return signPss(key, randomBytes(required(algorithm.saltLength, 'saltLength')), data)
  return crypto.sign(signatureHash(algorithm, key), data, materialOf(key))
}

export function verify(algorithm: Algorithm, key: CryptoKey, signature: Buffer, data: Buffer): boolean {
  if (algorithm.name === 'HMAC') return hmac(key, data).equals(signature)
  return crypto.verify(signatureHash(algorithm, key), data, signatureOptions(algorithm, key), signature)
}

function cipherName({ algorithm: { name, length } }: CryptoKey): string {
  return name === 'AES-KW' ? `id-aes${length}-wrap` : `aes-${length}-${name.slice('AES-'.length).toLowerCase()}`
}

const initialVector = ({ name, iv }: Algorithm): Buffer => (name === 'AES-KW' ? KEY_WRAP_IV : bytes(iv, 'iv'))
const finish = (cipher: crypto.Cipheriv | crypto.Decipheriv, data: Buffer): Buffer => Buffer.concat([cipher.update(data), cipher.final()])

/** Only the last `length` bits of the counter count, and they wrap around. OpenSSL would carry into the other bits. */
function counterMode(algorithm: Algorithm, key: CryptoKey, data: Buffer): Buffer {
  const counter = bytes(algorithm.counter, 'counter')
  const bits = required(algorithm.length, 'length')
  if (counter.length !== BLOCK_BYTES || bits < 1 || bits > 128) fail('OperationError', 'Invalid counter or length')
  const range = 2n ** BigInt(bits)
  if (Math.ceil(data.length / BLOCK_BYTES) > range) fail('OperationError', 'The counter would repeat')
  const first = toInteger(counter)
  const wrapsAt = Number(range - (first % range)) * BLOCK_BYTES
  const from = (block: bigint, part: Buffer): Buffer =>
    finish(crypto.createCipheriv(cipherName(key), materialOf(key), toBytes(block, BLOCK_BYTES)), part)
  return Buffer.concat([from(first, data.subarray(0, wrapsAt)), from(first - (first % range), data.subarray(wrapsAt))])
}

export function encrypt(algorithm: Algorithm, key: CryptoKey, data: Buffer, randomBytes: RandomBytes): Buffer {
  const { name, tagLength = 128, additionalData = NO_BYTES, label = NO_BYTES } = algorithm
  if (name === 'RSA-OAEP') return encryptOaep(key, bufferOf(label), data, randomBytes)
  if (name === 'AES-CTR') return counterMode(algorithm, key, data)
  const iv = initialVector(algorithm)
  if (name !== 'AES-GCM') return finish(crypto.createCipheriv(cipherName(key), materialOf(key), iv), data)
  const cipher = crypto.createCipheriv(cipherName(key) as CipherGCMTypes, materialOf(key), iv, { authTagLength: tagLength / 8 })
  return Buffer.concat([finish(cipher.setAAD(bufferOf(additionalData)), data), cipher.getAuthTag()])
}

export function decrypt(algorithm: Algorithm, key: CryptoKey, data: Buffer): Buffer {
  const { name, tagLength = 128, additionalData = NO_BYTES, label = NO_BYTES } = algorithm
  if (name === 'AES-CTR') return counterMode(algorithm, key, data)
  if (name === 'RSA-OAEP')
    return crypto.privateDecrypt({ key: materialOf(key), oaepHash: hashOf(key.algorithm), oaepLabel: bufferOf(label) }, data)
  const iv = initialVector(algorithm)
  const authTagLength = tagLength / 8
  const options = name === 'AES-GCM' ? { authTagLength } : undefined
  const cipher = crypto.createDecipheriv(cipherName(key) as CipherGCMTypes, materialOf(key), iv, options)
  if (options !== undefined) cipher.setAAD(bufferOf(additionalData)).setAuthTag(data.subarray(-authTagLength))
  try {
    return finish(cipher, options === undefined ? data : data.subarray(0, -authTagLength))
  } catch {
    return fail('OperationError', 'The operation failed for an operation-specific reason')
  }
}

export function deriveBits(algorithm: Algorithm, key: CryptoKey, length: number | null): Buffer {
  const { name, salt, info, iterations } = algorithm
  if (name !== 'PBKDF2' && name !== 'HKDF') return sharedSecret(algorithm, key, length)
  if (length === null || length % 8 !== 0) fail('OperationError', 'length must be a multiple of 8')
  const secret = materialOf(key).export()
  if (name === 'HKDF') return Buffer.from(crypto.hkdfSync(hashOf(algorithm), secret, bytes(salt, 'salt'), bytes(info, 'info'), length / 8))
  return crypto.pbkdf2Sync(secret, bytes(salt, 'salt'), required(iterations, 'iterations'), length / 8, hashOf(algorithm))
}

function sharedSecret(algorithm: Algorithm, key: CryptoKey, length: number | null): Buffer {
  const peer = required(algorithm.public, 'public')
  if (peer.type !== 'public' || peer.algorithm.name !== algorithm.name || peer.algorithm.namedCurve !== key.algorithm.namedCurve)
    fail('InvalidAccessError', 'algorithm.public must be a public key of the same algorithm and curve')
  const secret = crypto.diffieHellman({ privateKey: materialOf(key), publicKey: materialOf(peer) })
  if (length === null) return secret
  if (length > secret.length * 8) fail('OperationError', 'derived bit length is too small')
  const whole = Math.floor(length / 8)
  if (length % 8 !== 0) secret[whole] = secret.readUInt8(whole) & (0xff00 >> (length % 8))
  return secret.subarray(0, Math.ceil(length / 8))
}
