import { printable } from '../../util/text-width.ts'

/** Makes a sentence of a reason, which the lab gives without a capital and a full stop. */
export function sentence(reason: string): string {
  const text = printable(reason.trim())
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.?!]$/.test(text) ? '' : '.'}`
}
