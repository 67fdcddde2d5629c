/** The functions of `node:crypto` that draw on OpenSSL's generator. Common keys come from the seed instead, and the rest is refused. */
import crypto, { type KeyObject } from 'node:crypto'
import type { RealmParts } from './realm-parts.ts'
import { OWN_RANDOMNESS, refusal, refusalsOf } from './refusals.ts'
import type { Algorithm, RandomBytes } from './web-crypto/crypto-key.ts'
import { toBytes } from './web-crypto/integers.ts'
import { generateMaterial } from './web-crypto/seeded-keys.ts'

interface KeyPairOptions {
  readonly namedCurve?: string
  readonly modulusLength?: number
  readonly publicExponent?: number
  readonly publicKeyEncoding?: object
  readonly privateKeyEncoding?: { readonly cipher?: string }
}

/** Web Crypto's names for Node's types of key, and for OpenSSL's curves. */
const ALGORITHM_NAMES = { ed25519: 'Ed25519', ed448: 'Ed448', x25519: 'X25519', x448: 'X448', ec: 'ECDSA', rsa: 'RSA-PSS' }
const CURVE_NAMES = { prime256v1: 'P-256', secp384r1: 'P-384', secp521r1: 'P-521' }
const REFUSED = /^(?:generateKey(?:Pair)?|generatePrime(?:Sync)?|publicEncrypt|encapsulate)$/

function keyPair(randomBytes: RandomBytes, type: string, options: KeyPairOptions = {}): object {
  const { namedCurve: curve = '', modulusLength, publicExponent = 0x10001, publicKeyEncoding, privateKeyEncoding } = options
  const name = Reflect.get(ALGORITHM_NAMES, type)
  const namedCurve = Object.entries(CURVE_NAMES).find((names) => names.includes(curve))?.[1]
  // An encrypted key has a random salt.
  if (name === undefined || (type === 'ec' && namedCurve === undefined) || privateKeyEncoding?.cipher !== undefined)
    return refusal('crypto.generateKeyPairSync', OWN_RANDOMNESS)()
  const algorithm = { name, namedCurve, modulusLength, publicExponent: toBytes(BigInt(publicExponent)) }
  const privateKey = generateMaterial(algorithm as Algorithm, randomBytes)
  const encode = (key: KeyObject, encoding?: object): unknown => (encoding === undefined ? key : key.export(encoding as never))
  return { publicKey: encode(crypto.createPublicKey(privateKey), publicKeyEncoding), privateKey: encode(privateKey, privateKeyEncoding) }
}

/** Refuses a signature that has a random part. Those of EdDSA and of RSA with PKCS #1 v1.5 have none. */
function checkSigningKey(call: string, given: unknown): void {
  const { key = given, padding } = Object(given)
  const type = (key instanceof crypto.KeyObject ? key : crypto.createPrivateKey(given as string)).asymmetricKeyType
  if (!/^(?:ed25519|ed448|rsa|undefined)$/.test(String(type)) || padding === crypto.constants.RSA_PKCS1_PSS_PADDING)
    refusal(call, OWN_RANDOMNESS)()
}

export function repeatableSign(...args: Parameters<typeof crypto.sign>): unknown {
  checkSigningKey('crypto.sign', args[2])
  return crypto.sign(...args)
}

export function keyFunctions(parts: RealmParts): object {
  const randomBytes = parts.seeded.modules.crypto.randomBytes as RandomBytes
  const generateKeyPairSync = (type: string, options?: KeyPairOptions): object => keyPair(randomBytes, type, options)
  const exchange =
    (name: 'createECDH' | 'createDiffieHellman' | 'createDiffieHellmanGroup' | 'getDiffieHellman') =>
    (...args: unknown[]): object => {
      const made = Reflect.apply(crypto[name], crypto, args)
      return Object.assign(made, { generateKeys: refusal(`crypto.${name}().generateKeys`, OWN_RANDOMNESS) })
    }
  return {
    ...refusalsOf('crypto', crypto, OWN_RANDOMNESS, REFUSED),
    generateKeyPairSync,
    generateKeySync: (...args: Parameters<typeof crypto.generateKeySync>) =>
      crypto.createSecretKey(randomBytes(crypto.generateKeySync(...args).symmetricKeySize ?? 0)),
    createECDH: exchange('createECDH'),
    createDiffieHellman: exchange('createDiffieHellman'),
    createDiffieHellmanGroup: exchange('createDiffieHellmanGroup'),
    getDiffieHellman: exchange('getDiffieHellman'),
    createSign(...args: Parameters<typeof crypto.createSign>): object {
      const signer = crypto.createSign(...args)
      const sign = (key: unknown, encoding: unknown): unknown => {
        checkSigningKey('crypto.createSign().sign', key)
        return Reflect.apply(crypto.Sign.prototype.sign, signer, [key, encoding])
      }
      return Object.assign(signer, { sign })
    },
  }
}
