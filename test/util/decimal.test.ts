import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { compareDecimals, computeDecimal, normalizeDecimal, parseDecimal } from '../../src/util/decimal.ts'

test.each([
  ['add', '0.1', '0.2', '0.3'],
  ['add', '1000', '-1000.0', '0'],
  ['mul', '1100', '1.1', '1210'],
  ['mul', '0.000001', '0.5', '0.000001'],
  ['mul', '-0.000001', '0.5', '-0.000001'],
  ['mul', '0.000001', '0.4', '0'],
  ['add', '9007199254740993', '1', '9007199254740994'],
  ['add', '+5', '+1.0', '6'],
  ['add', 'Oslo', '1', null],
  ['add', '1', '', null],
] as const)('%s %s %s = %s: computed exactly, then rounded half up to six places', (by, held, operand, result) => {
  expect(computeDecimal(held, by, operand)).toBe(result)
})

test('numbers too large to write out parse as null', () => {
  expect(parseDecimal('1e999999999')).toBeNull()
  expect(parseDecimal('9'.repeat(500))).toBeNull()
})

test.each([
  ['+007.50', '7.5'],
  ['-0', '0'],
  ['-0.10', '-0.1'],
  ['1.1234567', null],
  ['1e3', null],
  ['.5', null],
  ['0x10', null],
  [`${'9'.repeat(30)}.000001`, `${'9'.repeat(30)}.000001`],
  ['9'.repeat(400), '9'.repeat(400)],
  ['9'.repeat(401), null],
])('normalises %s', (text, normal) => expect(normalizeDecimal(text)).toBe(normal))

test('decimals compare exactly where floats would not', () => {
  expect(0.1 + 0.2 > 0.3).toBe(true)
  expect(compareDecimals('0.3', '0.30')).toBe(0)
  expect(compareDecimals('9007199254740993', '9007199254740992')).toBe(1)
  expect(compareDecimals('-2', '1.5')).toBe(-1)
  expect(compareDecimals('a', 'a')).toBeNull()
})

test('normalisation is idempotent', async () => {
  await fc.assert(
    fc.property(fc.bigInt({ min: -(10n ** 20n), max: 10n ** 20n }), fc.integer({ min: 0, max: 999_999 }), (whole, places) => {
      const normal = normalizeDecimal(`${whole}.${String(places).padStart(6, '0')}`)
      expect(normal).not.toBeNull()
      expect(normalizeDecimal(normal ?? '')).toBe(normal)
      expect(compareDecimals(normal ?? '', `${whole}.${String(places).padStart(6, '0')}`)).toBe(0)
    }),
  )
})
