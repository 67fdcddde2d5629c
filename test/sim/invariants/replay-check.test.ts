import { expect, test } from 'vitest'
import { hashData } from '../../../src/sim/invariants/replay-check.ts'

const VALUES: readonly unknown[] = [
  ...[1, '1', 0, -0, 0.5, Number.NaN, 'NaN', true, 'true', null, 'null', undefined, 'undefined', ''],
  ...[[], {}, new Uint8Array(), [[]], [null], [1], new Uint8Array([1]), { 0: 1 }, ['a', 1], { a: 1 }, { a: '1' }],
  ...[['a', 'b'], ['ab'], [[1], 2], [[1, 2]], [1, [2]], [1, 2], [-1, -2], [2, 1]],
]

test('values that differ in type or shape have different hashes', () => {
  expect(new Set(VALUES.map((value) => hashData(value))).size).toBe(VALUES.length)
})

test('a copy has the same hash', () => {
  expect(hashData(structuredClone(VALUES))).toBe(hashData(VALUES))
})
