/** Exact decimal arithmetic to six places, rounding half up. The stores and the checkers share it, so that they agree on every result. */
import Big from 'big.js'

/** This module's own big.js constructor, so that no other user of the library can change the rounding mode. */
const Decimal = Big()
Decimal.RM = Decimal.roundHalfUp

export const DECIMAL_PLACES = 6
/** Longer texts are not treated as numbers: multiplication is quadratic, and a log entry must apply in bounded time. */
export const MAX_DECIMAL_CHARS = 400

/** Adds or multiplies two decimals, and returns text without an exponent. Null if an operand is not a decimal or the result is too long. */
export function computeDecimal(left: string, operator: 'add' | 'mul', right: string): string | null {
  const a = parseDecimal(left)
  const b = parseDecimal(right)
  if (a === null || b === null) return null
  const exact = operator === 'add' ? a.plus(b) : a.times(b)
  const text = formatDecimal(exact.round(DECIMAL_PLACES))
  return text.length <= MAX_DECIMAL_CHARS ? text : null
}

/** Formats without an exponent, and turns the library's negative zero into `0`. */
function formatDecimal(value: Big): string {
  return value.eq(0) ? '0' : value.toFixed()
}

/** Normalizes `+007.50` to `7.5`. Returns null for a non-number, more than six places, or a text that is too long. */
export function normalizeDecimal(text: string): string | null {
  const value = /^[+-]?\d+(?:\.\d{1,6})?$/.test(text) ? parseDecimal(text) : null
  return value === null ? null : formatDecimal(value)
}

/** Parses digits with an optional sign and point. Returns null for anything else, including exponents and spaces. */
export function parseDecimal(text: string): Big | null {
  if (!isDecimal(text)) return null
  // The library does not accept a leading plus sign.
  return new Decimal(text.startsWith('+') ? text.slice(1) : text)
}

export function isDecimal(text: string): boolean {
  return text.length <= MAX_DECIMAL_CHARS && /^[+-]?\d+(\.\d+)?$/.test(text)
}

/** Compares two decimals by value (`1.50` equals `1.5`), like a sort comparator. Returns null if either text is not a decimal. */
export function compareDecimals(a: string, b: string): number | null {
  const left = parseDecimal(a)
  const right = parseDecimal(b)
  return left === null || right === null ? null : left.cmp(right)
}
