import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { canonicalKey, isInteger, isObject, type Json, MAX_JSON_DEPTH, parseExact, stringifyExact } from '../../src/util/exact-json.ts'

const keyOf = (text: string): string => canonicalKey(parseExact(text))

describe('exact JSON', () => {
  it.each([
    '9007199254740993',
    '[1.0,1,-1e400,0.1,1E5]',
    '{"__proto__":{"a":18446744073709551615}}',
    '"1.0 \\" 2.0"',
    '{"$number":"1","a":{"$$number":1.0}}',
  ])('writes %s back unchanged', (text) => expect(stringifyExact(parseExact(text))).toBe(text))

  it('keeps every generated value and every large integer', async () => {
    const property = fc.property(fc.jsonValue(), fc.bigInt(), (value, big) => {
      const text = `[${JSON.stringify(value)},${big}]`
      expect(stringifyExact(parseExact(text))).toBe(text)
    })
    await fc.assert(property, { numRuns: 200 })
  })

  it('gives different values different keys', () => {
    const texts = [
      '1',
      '1.0',
      '"1"',
      '[1]',
      '10.0',
      '0.1',
      '9007199254740992',
      '9007199254740993',
      '{"$number":"1"}',
      '{"\\u0024number":"1.0"}',
    ]
    expect(new Set(texts.map(keyOf)).size).toBe(texts.length)
  })

  it('gives equal values the same key, whatever their key order and spelling', () => {
    expect(keyOf('{"a":1.50,"b":[100.0, 0.0]}')).toBe(keyOf('{"b":[1e2,0.00],"a":1.5}'))
  })

  it('tells integers from other numbers, and numbers from objects', () => {
    const values = parseExact('[1,99999999999999999999,1.0,1e3,1.5,"1",{"$number":"1"}]') as Json[]
    expect(values.map(isInteger)).toEqual([true, true, false, false, false, false, false])
    expect(values.map(isObject)).toEqual([false, false, false, false, false, false, true])
  })

  it('refuses nesting beyond its limit', () => {
    const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth)
    expect(keyOf(nested(MAX_JSON_DEPTH))).toBe(nested(MAX_JSON_DEPTH))
    expect(() => parseExact(nested(MAX_JSON_DEPTH + 1))).toThrow('nested more than')
  })
})
