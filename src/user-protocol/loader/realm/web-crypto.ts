/** `crypto.subtle` in a realm. Node runs its functions on other threads, so only `digest` is offered, computed at once. */
import { createHash, subtle } from 'node:crypto'
import { overlay } from '../overlay.ts'
import type { SeededGlobals } from '../seeded-globals.ts'
import { bufferOf, type Global } from './foreign-values.ts'
import { refusalsOf, THREAD_POOL } from './refusals.ts'

export function withSubtle(seeded: SeededGlobals, global: Global): SeededGlobals {
  const digest = (algorithm: string | { readonly name: string }, data: ArrayBuffer | ArrayBufferView): Promise<unknown> =>
    new global.Promise((resolve) => {
      const hash = createHash(typeof algorithm === 'string' ? algorithm : algorithm.name)
      resolve(new Uint8Array(hash.update(bufferOf(data)).digest()).buffer)
    })
  const members = { subtle: { ...refusalsOf('crypto.subtle', Object.getPrototypeOf(subtle), THREAD_POOL), digest } }
  const webcrypto = overlay('crypto', () => seeded.crypto, members, true)
  const crypto = { ...seeded.modules.crypto, ...members, webcrypto }
  return { ...seeded, crypto: webcrypto, modules: { ...seeded.modules, crypto } }
}
