/** The global `crypto` and `node:crypto` in a realm: the seeded functions, and those that Node would run on its thread pool. */
import crypto from 'node:crypto'
import { overlay } from '../overlay.ts'
import { lazily, withCallback } from './members.ts'
import { keyFunctions, notedSign } from './node-crypto-keys.ts'
import type { RealmParts } from './realm-parts.ts'
import { type CryptoKey, isCryptoKey, materialOf, type RandomBytes } from './web-crypto/crypto-key.ts'
import { createSubtle } from './web-crypto/subtle.ts'

/** The global `crypto` is a view of Node's, so it is known by its tag. */
export class Crypto {
  readonly [Symbol.toStringTag] = 'Crypto'

  static [Symbol.hasInstance](value: unknown): boolean {
    return Object.prototype.toString.call(value) === '[object Crypto]'
  }
}

export function createWebCrypto({ global, seeded }: RealmParts): object {
  const members = {}
  lazily(members, 'subtle', () => createSubtle(global, seeded.modules.crypto.randomBytes as RandomBytes))
  lazily(members, 'CryptoKey', () => Reflect.get(global, 'CryptoKey'))
  return overlay('crypto', () => seeded.crypto, members, true)
}

/** Returns the members that replace those of `node:crypto`. */
export function cryptoFunctions(parts: RealmParts, webcrypto: object): object {
  const optionalCallback =
    (work: CallableFunction) =>
    (...args: unknown[]) =>
      (typeof args.at(-1) === 'function' ? withCallback(parts, work) : work)(...args)
  const derivations = Object.keys(crypto).filter((name) => /^(?:pbkdf2|scrypt|hkdf|argon2|checkPrime)$/.test(name))
  const from = (key: CryptoKey): unknown => (isCryptoKey(key) ? materialOf(key) : crypto.KeyObject.from(key as never))
  return {
    ...parts.seeded.modules.crypto,
    ...keyFunctions(parts),
    ...Object.fromEntries(derivations.map((name) => [name, withCallback(parts, Reflect.get(crypto, `${name}Sync`))])),
    sign: optionalCallback(notedSign),
    verify: optionalCallback(crypto.verify),
    diffieHellman: optionalCallback(crypto.diffieHellman),
    KeyObject: new Proxy(crypto.KeyObject, { get: (target, key) => (key === 'from' ? from : Reflect.get(target, key)) }),
    webcrypto,
    subtle: Reflect.get(webcrypto, 'subtle'),
  }
}
