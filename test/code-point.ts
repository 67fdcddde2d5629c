import * as fc from 'fast-check'

const FIRST_SURROGATE = 0xd800
const SURROGATES = 0x800

/**
 * Any Unicode code point except a surrogate, as the `unit` of `fc.string`.
 * It generates the same values as `unit: 'binary'`, which first spends over a second on a table of all code points.
 */
export const codePoint: fc.Arbitrary<string> = fc.nat(0x10ffff - SURROGATES).map(
  (index) => String.fromCodePoint(index < FIRST_SURROGATE ? index : index + SURROGATES),
  (text) => {
    const point = typeof text === 'string' && [...text].length === 1 && text.isWellFormed() ? text.codePointAt(0) : undefined
    if (point === undefined) throw new Error('not a single code point')
    return point < FIRST_SURROGATE ? point : point - SURROGATES
  },
)
