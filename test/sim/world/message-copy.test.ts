import fc from 'fast-check'
import { expect, test } from 'vitest'
import { decode, encode } from '../../../src/protocol/codec.ts'
import { ObjectDatagram } from '../../../src/runtime/node/wire/object-datagram.ts'
import { copyDatagram, copyMessage } from '../../../src/sim/world/message-copy.ts'

function expectSameAsCodec(value: unknown): void {
  const bytes = encode(value)
  const copy = copyMessage(value)
  expect(copy?.length).toBe(bytes.length)
  expect(copy?.value).toStrictEqual(decode(bytes))
}

test('a copy has the value and length that the codec gives, for random plain data', () => {
  const key = fc.string().filter((name) => name !== '__proto__' && name !== 'constructor')
  const leaf = fc.oneof(fc.string(), fc.integer(), fc.double(), fc.uint8Array(), fc.constantFrom(null, undefined, true, false))
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 3 }, leaf, fc.array(tie('value')), fc.dictionary(key, tie('value'), { noNullPrototype: true })),
  }))
  fc.assert(fc.property(value, expectSameAsCodec), { seed: 1, numRuns: 150 })
})

test('a copy has the length that the codec gives at each boundary between two MessagePack formats', () => {
  for (const bits of [0, 4, 5, 6, 7, 8, 15, 16, 31, 32]) {
    for (const size of [2 ** bits - 1, 2 ** bits, 2 ** bits + 1]) {
      expectSameAsCodec([size, -size])
      if (bits > 16) continue
      for (const value of ['x'.repeat(size), new Uint8Array(size), new Array(size).fill(1)])
        expect(copyMessage(value)?.length).toBe(encode(value).length)
    }
  }
})

const cyclic: Record<string, unknown> = {}
cyclic.left = cyclic
cyclic.right = cyclic

test.each<[string, unknown]>([
  ['a Map', new Map([['a', 1]])],
  ['a Set', new Set([1])],
  ['a Date', new Date(0)],
  ['a class instance', new (class Point {})()],
  ['another typed array', new Uint16Array(1)],
  ['a bigint', 1n],
  ['a function', () => 1],
  ['a symbol', Symbol('s')],
  ['half of a surrogate pair', '\ud800'],
  ['long text that is not ASCII', `${'x'.repeat(100)}é`],
  ['a field name that is not ASCII', { é: 1 }],
  ['a field named __proto__', JSON.parse('{"__proto__": 1}')],
  ['a cycle', cyclic],
])('a message that holds %s is left to the codec', (_what, value) => {
  expect(copyMessage({ type: 'said', values: [value] })).toBeNull()
})

test('a change to the original or to a duplicate does not reach the copy', () => {
  const create = () => ({ type: 'said', rows: [{ bytes: Uint8Array.of(1) }] })
  const original = create()
  const copy = copyMessage(original)
  if (copy === null) throw new Error('plain data was not copied')
  const time = { incarnation: 1, count: 1, lamport: 1, wallMs: 0, vector: { numbers: [], length: 0 } }
  const duplicate = copyDatagram(new ObjectDatagram([copy], time, 0)).messages[0]?.value as typeof original
  expect(duplicate).toEqual(create())
  for (const { rows } of [original, duplicate]) rows.pop()?.bytes.fill(2)
  expect(copy.value).toEqual(create())
})
