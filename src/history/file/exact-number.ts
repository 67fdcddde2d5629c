import Big from 'big.js'

const NUMBER = /^[+-]?\d+(?:\.\d*)?(?:[eE][+-]?\d+)?$/
/** Fewer digits than these are always exact in a JavaScript number. */
const EXACT_DIGITS = 15
/** Larger exponents are written as they stand: their digits would fill the memory. */
const LARGEST_EXPONENT = 400

/** A text may hold a number that JavaScript would round: worth a closer look than JSON.parse takes. An exponent makes a long number of few digits. */
export function mayHoldLongNumber(text: string): boolean {
  return /\d(?:[\d.]{15}|[eE][+-]?\d)/.test(text)
}

/**
 * What a number in a file stands for. One that JavaScript would round, so that two numbers become one, is kept as the text of its digits.
 * Undefined for what is no number.
 */
export function exactNumber(token: string): number | string | undefined {
  if (token.length <= EXACT_DIGITS && /^\d+$/.test(token)) return Number(token)
  if (!NUMBER.test(token)) return undefined
  const number = Number(token)
  if (token.length <= EXACT_DIGITS && Number.isFinite(number) && !/[eE]/.test(token)) return number
  if (Number.isSafeInteger(number) && /^[+-]?\d+$/.test(token)) return number
  const exponent = Number(/[eE](.*)$/.exec(token)?.[1] ?? 0)
  if (Math.abs(exponent) > LARGEST_EXPONENT) return token
  const exact = new Big(token.replace(/^\+/, '').replace(/\.(?=$|[eE])/, ''))
  if (!Number.isFinite(number) || (Number.isInteger(number) && !Number.isSafeInteger(number))) return exact.toFixed()
  return exact.eq(String(number)) ? number : exact.toFixed()
}
