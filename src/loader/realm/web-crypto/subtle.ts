/** `crypto.subtle` in a realm. Node runs its functions on other threads; these compute at once, and return the realm's promises. */
import { createHash, createPublicKey, type Hash, type KeyObject, type webcrypto } from 'node:crypto'
import { bufferOf, cloneInto, type Global } from '../foreign-values.ts'
import { type Algorithm, type Bytes, CryptoKey, fail, failingAs, materialOf, type Named, type RandomBytes, spelling } from './crypto-key.ts'
import { ALGORITHMS, describeKey, jwkAlgorithm, kindOf, readKey, writeKey } from './key-formats.ts'
import { decrypt, deriveBits, encrypt, sign, verify } from './operations.ts'
import { generateMaterial, secretLength } from './seeded-keys.ts'

/** The last two arguments of each function that makes a key. */
type Rights = [extractable: boolean, usages: Iterable<string>]

const normalize = (given: Named): Algorithm => ({ ...(typeof given === 'object' && given), name: spelling(given, ALGORITHMS) })

/** Returns the algorithm, if the key may be used for it in this way. */
function permit(given: Named, key: CryptoKey, usage: string): Algorithm {
  const algorithm = normalize(given)
  materialOf(key)
  if (key.algorithm.name !== algorithm.name || !key.usages.includes(usage))
    fail('InvalidAccessError', 'The requested operation is not valid for the provided key')
  return algorithm
}

function startHash(given: Named): Hash {
  try {
    return createHash(typeof given === 'string' ? given : given.name)
  } catch {
    return fail('NotSupportedError', 'Unrecognized algorithm name')
  }
}

function checkJwk({ ext, key_ops: operations, alg, use }: webcrypto.JsonWebKey, key: CryptoKey): void {
  const expected = jwkAlgorithm(key.algorithm)
  const isForSignatures = kindOf(key.algorithm).usages.includes('sign')
  if (ext === false && key.extractable) fail('DataError', 'JWK "ext" Parameter and extractable mismatch')
  if (Array.isArray(operations) && !key.usages.every((usage) => operations.includes(usage)))
    fail('DataError', 'Key operations and usage mismatch')
  if (use !== undefined && key.usages.length > 0 && use !== (isForSignatures ? 'sig' : 'enc'))
    fail('DataError', 'Invalid JWK "use" Parameter')
  if (alg !== undefined && expected !== undefined && alg !== expected) fail('DataError', 'JWK "alg" does not match the requested algorithm')
}

function synchronousSubtle(global: Global, randomBytes: RandomBytes) {
  function makeKey(material: KeyObject, algorithm: Algorithm, ...[extractable, given]: Rights): CryptoKey {
    const usages = [...new Set(given)]
    const kind = kindOf(algorithm)
    const allowed = material.type === 'public' ? (kind.publicUsages ?? []) : kind.usages
    if (!usages.every((usage) => allowed.includes(usage))) fail('SyntaxError', `Unsupported key usage for a ${algorithm.name} key`)
    if (usages.length === 0 && material.type !== 'public') fail('SyntaxError', 'Usages cannot be empty for a secret or private key')
    if (extractable && ['PBKDF2', 'HKDF'].includes(algorithm.name)) fail('SyntaxError', `${algorithm.name} keys are not extractable`)
    const options = { extractable: Boolean(extractable), usages: global.Array.from(usages) }
    return new CryptoKey(material, cloneInto(global, describeKey(material, algorithm)), options)
  }

  function importKey(format: string, data: Bytes | webcrypto.JsonWebKey, given: Named, ...rights: Rights): CryptoKey {
    const algorithm = normalize(given)
    const key = failingAs('DataError', () => makeKey(readKey(format, data, algorithm), algorithm, ...rights))
    if (format === 'jwk') checkJwk(data as webcrypto.JsonWebKey, key)
    return key
  }

  return {
    importKey,
    exportKey: writeKey,
    digest: (given: Named, data: Bytes) => startHash(given).update(bufferOf(data)).digest(),
    generateKey(given: Named, ...[extractable, usages]: Rights) {
      const algorithm = normalize(given)
      const material = generateMaterial(algorithm, randomBytes)
      if (material.type === 'secret') return makeKey(material, algorithm, extractable, usages)
      const isPublic = (usage: string): boolean => kindOf(algorithm).publicUsages?.includes(usage) === true
      const privateUsages = [...usages].filter((usage) => !isPublic(usage))
      return {
        publicKey: makeKey(createPublicKey(material), algorithm, true, [...usages].filter(isPublic)),
        privateKey: makeKey(material, algorithm, extractable, privateUsages),
      }
    },
    sign: (given: Named, key: CryptoKey, data: Bytes) => sign(permit(given, key, 'sign'), key, bufferOf(data), randomBytes),
    verify: (given: Named, key: CryptoKey, signature: Bytes, data: Bytes) =>
      verify(permit(given, key, 'verify'), key, bufferOf(signature), bufferOf(data)),
    encrypt: (given: Named, key: CryptoKey, data: Bytes) => encrypt(permit(given, key, 'encrypt'), key, bufferOf(data), randomBytes),
    decrypt: (given: Named, key: CryptoKey, data: Bytes) => decrypt(permit(given, key, 'decrypt'), key, bufferOf(data)),
    deriveBits: (given: Named, key: CryptoKey, length: number | null = null) => deriveBits(permit(given, key, 'deriveBits'), key, length),
    deriveKey(given: Named, key: CryptoKey, derived: Named, ...rights: Rights) {
      const target = normalize(derived)
      const length = ['PBKDF2', 'HKDF'].includes(target.name) ? null : secretLength(target)
      return importKey('raw', deriveBits(permit(given, key, 'deriveKey'), key, length), target, ...rights)
    },
    wrapKey(format: string, key: CryptoKey, wrapper: CryptoKey, given: Named) {
      const algorithm = permit(given, wrapper, 'wrapKey')
      const written = writeKey(format, key)
      if (Buffer.isBuffer(written)) return encrypt(algorithm, wrapper, written, randomBytes)
      // AES-KW takes only whole blocks of 8 bytes, so Node pads the JSON with spaces.
      const json = JSON.stringify(written)
      const size = algorithm.name === 'AES-KW' ? Math.ceil(json.length / 8) * 8 : 0
      return encrypt(algorithm, wrapper, Buffer.from(json.padEnd(size)), randomBytes)
    },
    unwrapKey(format: string, data: Bytes, wrapper: CryptoKey, given: Named, unwrapped: Named, ...rights: Rights) {
      const plain = decrypt(permit(given, wrapper, 'unwrapKey'), wrapper, bufferOf(data))
      return importKey(format, format === 'jwk' ? JSON.parse(String(plain)) : plain, unwrapped, ...rights)
    },
  }
}

export class SubtleCrypto {
  get [Symbol.toStringTag](): string {
    return 'SubtleCrypto'
  }
}

export function createSubtle(global: Global, randomBytes: RandomBytes): SubtleCrypto {
  // A library may replace the globals later.
  const { Promise: LocalPromise, structuredClone } = global
  const adopt = (result: unknown): unknown => {
    if (!Buffer.isBuffer(result)) return structuredClone(result)
    const buffer = new global.ArrayBuffer(result.length)
    new Uint8Array(buffer).set(result)
    return buffer
  }
  const promising =
    (work: CallableFunction) =>
    (...args: unknown[]) =>
      new LocalPromise((resolve) => resolve(adopt(failingAs('OperationError', () => work(...args)))))
  const methods = Object.entries(synchronousSubtle(global, randomBytes)).map(([name, work]) => [name, promising(work)])
  return Object.assign(new SubtleCrypto(), Object.fromEntries(methods))
}
