/** The functions of `node:crypto` that draw on OpenSSL's generator. Common keys come from the seed instead, and other uses are noted. */
import crypto, { type KeyObject } from 'node:crypto'
import { noteUnseededCall } from '../../user-protocol/protocol-errors.ts'
import { attempt } from '../../util/attempt.ts'
import type { RealmParts } from './realm-parts.ts'
import { OWN_RANDOMNESS, refusalsOf } from './refusals.ts'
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

type Members = Record<string, CallableFunction>

const note = (call: string): void => noteUnseededCall(`crypto.${call}() ${OWN_RANDOMNESS}`)

/** Returns a version of a method that is noted, unless `isRepeatable` holds for its arguments. */
function noted(call: string, owner: object, method: string, isRepeatable = (..._: unknown[]) => false): CallableFunction {
  const real = (owner as Members)[method] as CallableFunction
  return (...args: unknown[]) => {
    const result = Reflect.apply(real, owner, args)
    if (!isRepeatable(...args)) note(call)
    return result
  }
}

/** Returns a version of a factory whose results have a noted method. */
function withNoted(factory: string, method: string, isRepeatable?: (...args: unknown[]) => boolean): CallableFunction {
  return (...args: unknown[]) => {
    const made: object = Reflect.get(crypto, factory)(...args)
    return Object.assign(made, { [method]: noted(`${factory}().${method}`, made, method, isRepeatable) })
  }
}

function keyPair(randomBytes: RandomBytes, type: string, options: KeyPairOptions = {}): object {
  const { namedCurve: curve = '', modulusLength, publicExponent = 0x10001, publicKeyEncoding, privateKeyEncoding } = options
  const name = Reflect.get(ALGORITHM_NAMES, type)
  const namedCurve = Object.entries(CURVE_NAMES).find((names) => names.includes(curve))?.[1]
  // An encrypted key has a random salt.
  if (name === undefined || (type === 'ec' && namedCurve === undefined) || privateKeyEncoding?.cipher !== undefined)
    return noted('generateKeyPairSync', crypto, 'generateKeyPairSync')(type, options)
  const algorithm = { name, namedCurve, modulusLength, publicExponent: toBytes(BigInt(publicExponent)) }
  const privateKey = generateMaterial(algorithm as Algorithm, randomBytes)
  const encode = (key: KeyObject, encoding?: object): unknown => (encoding === undefined ? key : key.export(encoding as never))
  return { publicKey: encode(crypto.createPublicKey(privateKey), publicKeyEncoding), privateKey: encode(privateKey, privateKeyEncoding) }
}

/** Signatures of EdDSA, and of RSA with PKCS #1 v1.5, have no random part. */
function signsRepeatably(given: unknown): boolean {
  const { key = given, padding } = Object(given)
  const type = (key instanceof crypto.KeyObject ? key : attempt(() => crypto.createPrivateKey(given as string)))?.asymmetricKeyType
  return /^(?:ed25519|ed448|rsa)$/.test(String(type)) && padding !== crypto.constants.RSA_PKCS1_PSS_PADDING
}

export const notedSign = noted('sign', crypto, 'sign', (_, __, key) => signsRepeatably(key))

export function keyFunctions(parts: RealmParts): object {
  const randomBytes = parts.seeded.modules.crypto.randomBytes as RandomBytes
  const functions = ['generatePrimeSync', 'publicEncrypt', 'encapsulate'].filter((name) => name in crypto)
  const exchanges = ['createECDH', 'createDiffieHellman', 'createDiffieHellmanGroup', 'getDiffieHellman']
  return {
    ...refusalsOf('crypto', crypto, OWN_RANDOMNESS, /^generate(?:Key|KeyPair|Prime)$/),
    ...Object.fromEntries(functions.map((name) => [name, noted(name, crypto, name)])),
    ...Object.fromEntries(exchanges.map((name) => [name, withNoted(name, 'generateKeys')])),
    createSign: withNoted('createSign', 'sign', signsRepeatably),
    generateKeyPairSync: (type: string, options?: KeyPairOptions): object => keyPair(randomBytes, type, options),
    generateKeySync: (...args: Parameters<typeof crypto.generateKeySync>) =>
      crypto.createSecretKey(randomBytes(crypto.generateKeySync(...args).symmetricKeySize ?? 0)),
  }
}
