/** Ed25519 signatures with keys that derive from a run's seed, so that all processes and incarnations agree without exchanging keys. */
import type { KeyObject } from 'node:crypto'
import { BoundedMap } from '../bounded-map.ts'

/** The DER bytes that precede the 32 bytes of an Ed25519 private key in PKCS #8 (RFC 8410, section 7). */
const PKCS8_PREFIX = '302e020100300506032b657004220420'
/** Bounds the key cache, since a client may sign for any number of accounts. */
const MAX_CACHED_KEYS = 1_000

/** Loads `node:crypto` at the first use, so that a process that signs nothing does not pay for it. */
const crypto = (): typeof import('node:crypto') => process.getBuiltinModule('node:crypto')

/** Enough for the messages that are in flight in a busy cluster. */
const MAX_KNOWN_SIGNATURES = 1_000

/** What this thread has signed lately, by signature. The processes of a simulated computer share it, so they verify few signatures. */
const signed = new BoundedMap<string, { readonly seed: string; readonly signer: string; readonly text: string }>(MAX_KNOWN_SIGNATURES)

export class Ed25519Signatures {
  readonly #seed: string
  readonly #keys = new Map<string, KeyObject>()

  constructor(seed: string | number) {
    this.#seed = String(seed)
  }

  /** Returns the signature of the text's UTF-8 bytes, as 128 hexadecimal digits. */
  sign(signer: string, text: string): string {
    const signature = crypto().sign(null, Buffer.from(text), this.#keyOf(signer)).toString('hex')
    signed.getOrInsert(signature, { seed: this.#seed, signer, text })
    return signature
  }

  verify(signer: string, text: string, signature: string): boolean {
    const known = signed.get(signature)
    if (known?.seed === this.#seed && known.signer === signer && known.text === text) return true
    return /^[0-9a-f]{128}$/.test(signature) && crypto().verify(null, Buffer.from(text), this.#keyOf(signer), Buffer.from(signature, 'hex'))
  }

  /** Returns the signer's private key, which is the SHA-256 digest of `SEED/key/SIGNER`. It includes the public key. */
  #keyOf(signer: string): KeyObject {
    const cached = this.#keys.get(signer)
    if (cached !== undefined) return cached
    const secret = crypto().createHash('sha256').update(`${this.#seed}/key/${signer}`).digest('hex')
    const key = crypto().createPrivateKey({ key: Buffer.from(PKCS8_PREFIX + secret, 'hex'), format: 'der', type: 'pkcs8' })
    if (this.#keys.size >= MAX_CACHED_KEYS) this.#keys.clear()
    this.#keys.set(signer, key)
    return key
  }
}
