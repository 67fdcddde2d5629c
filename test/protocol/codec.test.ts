import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { decode, decodeList, decodeZeroCopy, encode } from '../../src/protocol/codec.ts'
import { fromWire, toWire } from '../../src/user-protocol/wire-messages.ts'
import { codePoint } from '../code-point.ts'

const recordOf = (length: number): unknown[] => [length, 'Zoë', new Uint8Array(length).fill(length % 251)]

it('a decoded record is not changed by later decodes of any length', () => {
  const records = [0, 1, 400, 499, 500, 501, 502, 503, 512, 600, 3].map(recordOf)
  expect(records.map((record) => decode(encode(record)))).toEqual(records)
})

it('a truncated record is never completed with bytes of the previous one', () => {
  const bytes = encode(recordOf(20))
  for (let length = 0; length < bytes.length; length++) {
    expect(decodeList(bytes)).not.toBeNull()
    expect([length, decodeList(bytes.subarray(0, length))]).toEqual([length, null])
  }
})

it('decodes a value inside a larger buffer from its start and end offsets', () => {
  const one = encode(recordOf(5))
  expect(decodeZeroCopy(Uint8Array.from([1, 2, ...one, 3]), 2, 2 + one.length)).toEqual(recordOf(5))
})

/** The lengths are on both sides of each size at which the encoding or the decoder changes. */
const textOf = (unit) =>
  fc
    .tuple(
      fc.constantFrom('', '\uFEFF', '\uFEFF\uFEFF'),
      fc.string({ unit, maxLength: 4 }),
      fc.constantFrom(0, 12, 29, 58, 60, 62, 250, 65_530),
    )
    .map(([start, text, padding]) => start + text + 'x'.repeat(padding))

const dataOf = (text, names) =>
  fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(text, fc.constant(null), fc.boolean(), fc.maxSafeInteger(), fc.double({ min: 1e-9, max: 1e300, noNaN: true })),
      fc.uint8Array({ min: 0xbb, max: 0xef }),
      fc.array(tie('value'), { maxLength: 4 }),
      fc.array(fc.tuple(fc.oneof(text, fc.constantFrom(...names)), tie('value')), { maxLength: 4 }).map(Object.fromEntries),
    ),
  })).value

const INHERITED_NAMES = ['constructor', 'toJSON', 'hasOwnProperty', 'length']
const asText = (value) => JSON.stringify(value)

it('plain data comes back equal', async () => {
  await fc.assert(
    fc.property(dataOf(textOf(codePoint), INHERITED_NAMES), (value) => {
      const bytes = encode(value)
      const inside = Uint8Array.from([0xef, ...bytes, 0xef])
      expect([decode(bytes), decodeZeroCopy(inside, 1, 1 + bytes.length)].map(asText)).toEqual([value, value].map(asText))
    }),
  )
})

it("a user's message comes back equal, also with lone surrogates and the key __proto__", async () => {
  const text = textOf(fc.oneof(codePoint, fc.constantFrom('\uD800', '\uDC00')))
  await fc.assert(
    fc.property(dataOf(text, [...INHERITED_NAMES, '__proto__']), (data) => {
      expect(asText(fromWire(decode(encode(toWire({ type: 'a', data })))).data)).toBe(asText(data))
    }),
  )
})

it.each([65_535, 65_536])('an object with %i keys comes back equal, and so does the next value', (count) => {
  const large = { inner: Object.fromEntries(Array.from({ length: count }, (_, at) => [`k${at}`, at])) }
  const values = [large, { small: 1 }]
  expect(asText(values.map(encode).map(decode))).toBe(asText(values))
})
