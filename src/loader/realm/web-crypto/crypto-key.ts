/** `CryptoKey` for realms. Node makes its own only on other threads, so this one wraps a `KeyObject`. */
import type { KeyObject } from 'node:crypto'

export type Bytes = ArrayBuffer | ArrayBufferView
export type RandomBytes = (size: number) => Buffer
export type Named = string | { readonly name: string }

/** The parameters of all algorithms of Web Crypto. `name` has its standard spelling. */
export interface Algorithm {
  readonly name: string
  readonly hash?: Named
  readonly length?: number
  readonly namedCurve?: string
  readonly iv?: Bytes
  readonly counter?: Bytes
  readonly additionalData?: Bytes
  readonly tagLength?: number
  readonly salt?: Bytes
  readonly saltLength?: number
  readonly info?: Bytes
  readonly label?: Bytes
  readonly iterations?: number
  readonly public?: CryptoKey
  readonly modulusLength?: number
  readonly publicExponent?: Uint8Array
}

const materials = new WeakMap<object, KeyObject>()

export class CryptoKey {
  readonly #algorithm: Algorithm
  readonly #extractable: boolean
  readonly #usages: readonly string[]

  constructor(material: KeyObject, algorithm: Algorithm, options: { readonly extractable: boolean; readonly usages: readonly string[] }) {
    if (material === undefined) throw new TypeError('Illegal constructor')
    materials.set(this, material)
    this.#algorithm = algorithm
    this.#extractable = options.extractable
    this.#usages = options.usages
  }

  get type(): KeyObject['type'] {
    return materialOf(this).type
  }

  get algorithm(): Algorithm {
    return this.#algorithm
  }

  get extractable(): boolean {
    return this.#extractable
  }

  get usages(): readonly string[] {
    return this.#usages
  }

  get [Symbol.toStringTag](): string {
    return 'CryptoKey'
  }
}
// Libraries test the name of the constructor, which a minifier would change.
Object.defineProperty(CryptoKey, 'name', { value: 'CryptoKey' })

export const isCryptoKey = (value: object): boolean => materials.has(value)

export function materialOf(key: CryptoKey): KeyObject {
  const material = materials.get(key)
  if (material === undefined) throw new TypeError('The key is not of type CryptoKey')
  return material
}

type ErrorName = 'NotSupportedError' | 'InvalidAccessError' | 'DataError' | 'OperationError' | 'SyntaxError'

export function fail(name: ErrorName, message: string): never {
  throw new DOMException(message, name)
}

/** Reports an error of OpenSSL under the name that Web Crypto gives it. */
export function failingAs<T>(name: ErrorName, work: () => T): T {
  try {
    return work()
  } catch (error) {
    const { code, message, name: kind } = error as NodeJS.ErrnoException
    if (kind === 'Error' || /^ERR_(?!INVALID_ARG_TYPE)/.test(String(code))) fail(name, message)
    throw error
  }
}

export function required<T>(value: T | undefined, member: string): T {
  if (value === undefined) throw new TypeError(`The algorithm needs the member '${member}'`)
  return value
}

/** Returns the standard spelling of a name, since Web Crypto ignores case. */
export function spelling(given: Named, known: readonly string[]): string {
  const name = String(typeof given === 'string' ? given : required(given.name, 'name')).toUpperCase()
  return known.find((one) => one.toUpperCase() === name) ?? fail('NotSupportedError', 'Unrecognized algorithm name')
}

export function hashOf({ hash }: Algorithm): string {
  return spelling(required(hash, 'hash'), ['SHA-1', 'SHA-256', 'SHA-384', 'SHA-512'])
}
