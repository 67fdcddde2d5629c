import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { decodeContext, encodeContext } from '../../../../src/modes/dynamo/client/context-token.ts'
import { addDot, NO_EVENTS } from '../../../../src/modes/dynamo/versions/causal-context.ts'
import { digestCopy } from '../../../../src/modes/dynamo/versions/version-helpers.ts'
import {
  parseActor,
  parseCausalContext,
  parseClock,
  parseCopy,
  parseVersion,
  parseWriteId,
} from '../../../../src/modes/dynamo/versions/version-parsers.ts'
import type { CausalContext, KeyCopy } from '../../../../src/modes/dynamo/versions/version-types.ts'
import { readKey, readValue } from '../../../../src/modes/shared/message-field-schemas.ts'
import { decode, encode } from '../../../../src/protocol/codec.ts'
import { readList } from '../../../../src/util/schema.ts'
import { KINDS, make, Replicas } from '../support/version-replicas.ts'

const dots = fc.array(fc.record({ actor: fc.constantFrom('n1', 'n4.2', 'n12.1.3'), n: fc.integer({ min: 1, max: 9 }) }), { maxLength: 12 })
const causality = dots.map((list): CausalContext => list.reduce(addDot, NO_EVENTS))

describe('parsing untrusted message bodies', () => {
  test.each(KINDS)('%s: a copy and its digest survive encoding and decoding', (kind) => {
    const replicas = new Replicas(make(kind))
    const { context } = replicas.put('n1', 'a', null)
    replicas.put('n1', 'b', null)
    replicas.put('n4.2', null, context)
    replicas.send('n4.2', 'n1')
    const copy = replicas.at('n1')
    const back = parseCopy(decode(encode(copy)))
    expect(back).toEqual(copy)
    expect(back && digestCopy(back)).toBe(digestCopy(copy))
  })

  test('arbitrary input parses to undefined or a value of its type, and never throws', async () => {
    const readers = [parseCopy, parseCausalContext, parseClock, parseVersion, readKey, readValue, parseWriteId, parseActor]
    await fc.assert(
      fc.property(fc.anything(), (raw) => {
        for (const read of readers) {
          const value = read(raw)
          expect(value === undefined || value === null || typeof value === typeof raw).toBe(true)
        }
        expect(parseCopy(raw)).toBeUndefined()
      }),
    )
  })

  test('one invalid field makes the whole copy invalid', () => {
    const good: KeyCopy = new Replicas(make('dotted')).at('n1')
    const version = { dot: { actor: 'n1', n: 1 }, clock: {}, value: 'v', op: 'c1.1', wallMs: 1 }
    expect(parseCopy({ ...good, versions: [version] })).toBeDefined()
    for (const wrong of [
      { ...version, dot: { actor: 'n1', n: 0 } },
      { ...version, dot: { actor: '__proto__', n: 1 } },
      { ...version, clock: { constructor: 1 } },
      { ...version, clock: { n1: -1 } },
      { ...version, clock: { n1: 0.5 } },
      { ...version, value: 7 },
      { ...version, value: 'v'.repeat(65_537) },
      { ...version, op: 'c1' },
      { ...version, wallMs: Number.NaN },
    ]) {
      expect(parseCopy({ ...good, versions: [version, wrong] })).toBeUndefined()
    }
    expect(parseCopy({ ...good, seen: { clock: {}, dots: [{ actor: 'n1' }] } })).toBeUndefined()
    expect(readList(Array.from({ length: 4 }), () => 1, 3)).toBeUndefined()
  })

  test('a parsed causal context is normalized, whatever the order of its dots', () => {
    const raw = {
      clock: { n2: 1, n1: 2 },
      dots: [
        { actor: 'n1', n: 5 },
        { actor: 'n1', n: 3 },
        { actor: 'n2', n: 1 },
      ],
    }
    expect(parseCausalContext(raw)).toEqual({ clock: { n1: 3, n2: 1 }, dots: [{ actor: 'n1', n: 5 }] })
  })

  test('key length is limited in bytes, and `__proto__` is a valid key', () => {
    expect(readKey('é'.repeat(128))).toBeDefined()
    expect(readKey('é'.repeat(129))).toBeUndefined()
    expect(readKey('__proto__')).toBe('__proto__')
  })
})

describe('a causal context encoded as text', () => {
  const held = fc.record({ causality, ops: fc.uniqueArray(fc.constantFrom('c1.1', 'c2.30', 'l1.2.7'), { maxLength: 3 }) })

  test('round-trips for its own key, and is rejected for any other', async () => {
    await fc.assert(
      fc.property(held, fc.string(), fc.string(), (one, key, other) => {
        const text = encodeContext(key, one)
        expect(decodeContext(key, text)).toEqual(one)
        if (other !== key) expect(decodeContext(other, text)).toBeNull()
        expect(text).toMatch(/^[\w.:,+~]+$/)
      }),
    )
  })

  test('garbage decodes to null', async () => {
    await fc.assert(
      fc.property(fc.string(), (text) => {
        expect(decodeContext('cart', text)).toBeNull()
      }),
    )
  })

  test('changing any one character is detected', () => {
    const text = encodeContext('cart', { causality: { clock: { n1: 3 }, dots: [{ actor: 'n2', n: 5 }] }, ops: ['c1.1'] })
    for (let i = 0; i < text.length; i++) {
      const changed = `${text.slice(0, i)}${text[i] === '7' ? '8' : '7'}${text.slice(i + 1)}`
      expect(decodeContext('cart', changed)).toBeNull()
    }
  })
})
