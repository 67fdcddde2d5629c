/** Replaces `util/io/ed25519-signatures.ts` in the page, where Web Crypto can sign only asynchronously. The signatures are the same. */
import { ed25519 } from '@noble/curves/ed25519.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import type { Ed25519Signatures as NodeSignatures } from '../../util/io/ed25519-signatures.ts'

const MAX_CACHED = 10_000
/** All processes of a simulated computer share this cache, so a message is signed once, however many replicas verify it. */
const signatures = new Map<string, string>()

export class Ed25519Signatures implements Pick<NodeSignatures, 'sign' | 'verify'> {
  readonly #seed: string

  constructor(seed: string | number) {
    this.#seed = String(seed)
  }

  sign(signer: string, text: string): string {
    const secret = `${this.#seed}/key/${signer}`
    const id = JSON.stringify([secret, text])
    const signature = signatures.get(id) ?? bytesToHex(ed25519.sign(utf8ToBytes(text), sha256(utf8ToBytes(secret))))
    if (signatures.size >= MAX_CACHED) signatures.clear()
    signatures.set(id, signature)
    return signature
  }

  /** Ed25519 is deterministic (RFC 8032, section 8.2), and every key derives from the seed. So signing again verifies. */
  verify(signer: string, text: string, signature: string): boolean {
    return this.sign(signer, text) === signature
  }
}
