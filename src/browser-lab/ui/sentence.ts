import { printable } from '../../util/text-width.ts'

/** Any other first word may be a name, such as `n3`, whose spelling must not change. */
const COMMON_FIRST_WORD = /^(?:an?|the|this|that|there|it|its|in|no)\s/

/** Makes a sentence of a reason, which the lab gives without a capital and a full stop. */
export function sentence(reason: string): string {
  const text = printable(reason.trim()).replace(COMMON_FIRST_WORD, (word) => `${word.charAt(0).toUpperCase()}${word.slice(1)}`)
  return /[.?!]$/.test(text) ? text : `${text}.`
}
