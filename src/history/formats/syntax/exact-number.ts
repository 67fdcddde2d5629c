/** Parses numbers without losing precision. */
import Big from 'big.js'

const NUMBER = /^[+-]?\d+(?:\.\d*)?(?:[eE][+-]?\d+)?$/
/** A JavaScript number represents up to this many digits exactly. */
const EXACT_DIGITS = 15
/** Largest exponent that is expanded into digits. A number with a larger one is kept as written, or it could exhaust memory. */
const MAX_EXPONENT = 400

/** Whether the text may contain a number that JSON.parse would round: one with many digits or an exponent. */
export function mayHoldLongNumber(text: string): boolean {
  return /\d(?:[\d.]{15}|[eE][+-]?\d)/.test(text)
}

/** Returns a number, or its digits as a string if JavaScript would round it. Returns undefined if the token is not a number. */
export function parseExactNumber(token: string): number | string | undefined {
  if (token.length <= EXACT_DIGITS && /^\d+$/.test(token)) return Number(token)
  if (!NUMBER.test(token)) return undefined
  const number = Number(token)
  if (token.length <= EXACT_DIGITS && Number.isFinite(number) && !/[eE]/.test(token)) return number
  if (Number.isSafeInteger(number) && /^[+-]?\d+$/.test(token)) return number
  const exponent = Number(/[eE](.*)$/.exec(token)?.[1] ?? 0)
  if (Math.abs(exponent) > MAX_EXPONENT) return token
  const exact = new Big(token.replace(/^\+/, '').replace(/\.(?=$|[eE])/, ''))
  if (!Number.isFinite(number) || (Number.isInteger(number) && !Number.isSafeInteger(number))) return exact.toFixed()
  return exact.eq(String(number)) ? number : exact.toFixed()
}
