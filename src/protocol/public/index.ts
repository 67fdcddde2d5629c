/**
 * The module `splitbrain/protocol`, with which users write their own protocols. Its functions only tag plain objects, so a protocol may
 * import a different installed copy of the package than the one that runs it.
 */
import { sha256 as digest } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { computeDecimal } from '../../util/decimal.ts'
import type { Message, ProtocolBuilder, Request, Result, SettingDeclarations } from './types.ts'

export type * from './types.ts'

export function protocol<M extends Message = never, D extends SettingDeclarations = SettingDeclarations>(): ProtocolBuilder<M, D> {
  return {
    role: (state, handlers) => ({ kind: 'role', state, handlers }),
    objectRole: (state, handlers) => ({ kind: 'role', state: { memory: {}, ...state }, handlers, holdsObject: true }),
    define: (definition) => ({ ...definition, kind: 'protocol' }),
  }
}

export function applyOp(values: Record<string, string>, { f, key = '', value = null, expected = null }: Request): Result {
  const was = Object.hasOwn(values, key) ? (values[key] ?? null) : null
  const write = (next: string | null, reply: string | null): Result => {
    // Use `defineProperty` to store the value, because a plain assignment would ignore a key named `__proto__`.
    if (next === null) delete values[key]
    else Object.defineProperty(values, key, { value: next, writable: true, enumerable: true, configurable: true })
    return { ok: true, value: reply }
  }
  switch (f) {
    case 'get':
      return { ok: true, value: was }
    case 'put':
      return write(value, null)
    case 'del':
      return write(null, null)
    case 'cas':
      return was === expected ? write(value, null) : { ok: false, code: 'conflict', was }
    case 'append':
      return write(`${was ?? ''}${value}`, `${was ?? ''}${value}`)
    case 'add': {
      const sum = computeDecimal(was ?? '0', 'add', value ?? '0')
      return sum === null ? { ok: false, code: 'not-a-number' } : write(sum, sum)
    }
    default:
      throw new TypeError(`applyOp supports get, put, del, cas, add and append, not ${f}`)
  }
}

export function sha256(text: string): string {
  return bytesToHex(digest(utf8ToBytes(text)))
}
