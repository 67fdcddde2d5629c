/** Imports and exports the keys of Web Crypto. */
import { createPrivateKey, createPublicKey, createSecretKey, ECDH, type KeyObject, type webcrypto } from 'node:crypto'
import { bufferOf } from '../foreign-values.ts'
import { type Algorithm, type Bytes, type CryptoKey, fail, hashOf, materialOf, required } from './crypto-key.ts'

interface KeyKind {
  /** `secret`, or Node's `asymmetricKeyType`. */
  readonly type: string
  /** The usages of a secret or private key. */
  readonly usages: readonly string[]
  readonly publicUsages?: readonly string[]
}

const DERIVE = ['deriveKey', 'deriveBits']
const CIPHER = { type: 'secret', usages: ['encrypt', 'decrypt', 'wrapKey', 'unwrapKey'] }
const signing = (type: string): KeyKind => ({ type, usages: ['sign'], publicUsages: ['verify'] })
const KEY_KINDS: Readonly<Record<string, KeyKind>> = {
  HMAC: { type: 'secret', usages: ['sign', 'verify'] },
  'AES-GCM': CIPHER,
  'AES-CBC': CIPHER,
  'AES-CTR': CIPHER,
  'AES-KW': { type: 'secret', usages: ['wrapKey', 'unwrapKey'] },
  PBKDF2: { type: 'secret', usages: DERIVE },
  HKDF: { type: 'secret', usages: DERIVE },
  ECDSA: signing('ec'),
  Ed25519: signing('ed25519'),
  Ed448: signing('ed448'),
  ECDH: { type: 'ec', usages: DERIVE },
  X25519: { type: 'x25519', usages: DERIVE },
  X448: { type: 'x448', usages: DERIVE },
  'RSASSA-PKCS1-v1_5': signing('rsa'),
  'RSA-PSS': signing('rsa'),
  'RSA-OAEP': { type: 'rsa', usages: ['decrypt', 'unwrapKey'], publicUsages: ['encrypt', 'wrapKey'] },
}
export const ALGORITHMS = Object.keys(KEY_KINDS)

export const kindOf = ({ name }: Algorithm): KeyKind => KEY_KINDS[name] ?? fail('NotSupportedError', 'Unrecognized algorithm name')

/** OpenSSL's name, the bytes of a coordinate, and the order of the group (NIST SP 800-186, section 3.2.1). */
const CURVES = {
  'P-256': { name: 'prime256v1', size: 32, order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n },
  'P-384': { name: 'secp384r1', size: 48, order: 2n ** 384n - 0x389cb27e0bc8d220a7e5f24db74f58851313e695333ad68dn },
  'P-521': { name: 'secp521r1', size: 66, order: 2n ** 521n - 0x5ae79787c40d069948033feb708f65a2fc44a36477663b851449048e16ec79bf7n },
}
export type Curve = (typeof CURVES)['P-256']

export function curveOf({ namedCurve }: Algorithm): Curve {
  return Reflect.get(CURVES, required(namedCurve, 'namedCurve')) ?? fail('NotSupportedError', 'Unrecognized namedCurve')
}

/** Returns the JSON Web Key of an elliptic curve's point. */
export function pointAsJwk(algorithm: Algorithm, point: Buffer): webcrypto.JsonWebKey {
  const { name, size } = curveOf(algorithm)
  const whole = ECDH.convertKey(point, name) as Buffer
  const [x, y] = [whole.toString('base64url', 1, 1 + size), whole.toString('base64url', 1 + size)]
  return { kty: 'EC', crv: String(algorithm.namedCurve), x, y }
}

export function readKey(format: string, data: Bytes | webcrypto.JsonWebKey, algorithm: Algorithm): KeyObject {
  const { type } = kindOf(algorithm)
  if (format === 'jwk') return readJwk(data as webcrypto.JsonWebKey, type)
  const key = bufferOf(data as Bytes)
  if (type === 'secret' && format === 'raw') return createSecretKey(key)
  if (type !== 'secret' && format === 'spki') return createPublicKey({ key, format: 'der', type: 'spki' })
  if (type !== 'secret' && format === 'pkcs8') return createPrivateKey({ key, format: 'der', type: 'pkcs8' })
  if (type === 'rsa' || format !== 'raw') fail('NotSupportedError', `Unable to import ${algorithm.name} key with format ${format}`)
  return readJwk(type === 'ec' ? pointAsJwk(algorithm, key) : { kty: 'OKP', crv: algorithm.name, x: key.toString('base64url') }, type)
}

function readJwk(key: webcrypto.JsonWebKey, type: string): KeyObject {
  if (key.kty === undefined || (key.kty === 'oct') !== (type === 'secret')) fail('DataError', 'Invalid JWK "kty" Parameter')
  if (type === 'secret') return createSecretKey(key.k ?? fail('DataError', 'Invalid keyData'), 'base64url')
  return (key.d === undefined ? createPublicKey : createPrivateKey)({ key, format: 'jwk' })
}

/** Checks that a key suits the algorithm, and returns its `algorithm` property. */
export function describeKey(material: KeyObject, algorithm: Algorithm): Algorithm {
  const { name } = algorithm
  const { type } = kindOf(algorithm)
  if (type !== (material.asymmetricKeyType ?? 'secret')) fail('DataError', 'Invalid key type')
  const length = (material.symmetricKeySize ?? 0) * 8
  const { namedCurve, modulusLength = 0 } = material.asymmetricKeyDetails ?? {}
  if (name === 'HMAC') {
    if (length === 0 || (algorithm.length ?? length) !== length) fail('DataError', 'Invalid key length')
    return { name, hash: { name: hashOf(algorithm) }, length }
  }
  if (name.startsWith('AES')) return [128, 192, 256].includes(length) ? { name, length } : fail('DataError', 'Invalid key length')
  if (type === 'ec') {
    if (curveOf(algorithm).name !== namedCurve) fail('DataError', 'Named curve mismatch')
    return { name, namedCurve: String(algorithm.namedCurve) }
  }
  if (type !== 'rsa') return { name }
  return { name, modulusLength, publicExponent: new Uint8Array(jwkMember(material, 'e')), hash: { name: hashOf(algorithm) } }
}

export function jwkMember(material: KeyObject, member: 'x' | 'y' | 'd' | 'e'): Buffer {
  return Buffer.from(material.export({ format: 'jwk' })[member] ?? '', 'base64url')
}

/** The `alg` of a JSON Web Key (RFC 7518), for the algorithms that have one. */
export function jwkAlgorithm(algorithm: Algorithm): string | undefined {
  const { name, length, hash } = algorithm
  if (name.startsWith('AES')) return `A${length}${name.slice('AES-'.length)}`
  if (hash === undefined) return undefined
  const bits = hashOf(algorithm).slice('SHA-'.length)
  if (name === 'RSA-OAEP') return bits === '1' ? name : `${name}-${bits}`
  return `${{ HMAC: 'HS', 'RSA-PSS': 'PS' }[name] ?? 'RS'}${bits}`
}

export function writeKey(format: string, key: CryptoKey): Buffer | webcrypto.JsonWebKey {
  const material = materialOf(key)
  if (!key.extractable) fail('InvalidAccessError', 'key is not extractable')
  if (format === 'jwk') {
    const alg = jwkAlgorithm(key.algorithm)
    return { key_ops: [...key.usages], ext: true, ...(alg && { alg }), ...material.export({ format }) }
  }
  if (format === 'raw' && key.type === 'secret') return material.export()
  if ((format === 'spki' && key.type === 'public') || (format === 'pkcs8' && key.type === 'private'))
    return material.export({ format: 'der', type: format })
  if (format !== 'raw' || key.type !== 'public' || material.asymmetricKeyType === 'rsa')
    fail('InvalidAccessError', `Unable to export a ${key.type} ${key.algorithm.name} key using ${format} format`)
  const x = jwkMember(material, 'x')
  // The first byte marks an uncompressed point (SEC 1, section 2.3.3).
  return material.asymmetricKeyType === 'ec' ? Buffer.concat([Buffer.of(4), x, jwkMember(material, 'y')]) : x
}
