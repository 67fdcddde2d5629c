/** What word processors make of plain text as one types: other quotes for the signs of a block, bullets for dashes, a capital at the start of a line. */
import { asSeen } from '../language/plain-line.ts'

/** Three signs or more that look like those before and behind a block. */
const FENCE = /^(\s*)[`´‘’‛′'ˋ]{3,}(?=\s*(?:lab\b|predict\b|$))/i
/** Whatever stands before the box of a choice, or nothing. */
const BULLET = /^(\s*)(?:[•·▪◦‣●○–—*+-]\s*)?(?=\[[^\]]{0,4}\]|[☐☑☒✅])/
/** No command begins with one. */
const CAPITAL = /^(\s*>\s*)([A-Z])(?=[a-z]*(?:\s|$))/

/** Prose without what a word processor changes in it: capitals, quotes, dashes, dots. For comparing only. */
export function asMeant(text: string): string {
  return asSeen(text)
    .toLowerCase()
    .replace(/[‘’‚‛′´`]/g, "'")
    .replace(/«\s*|\s*»|[“”„‟]/g, '"')
    .replace(/[–—‑-]+/g, '-')
    .replaceAll('…', '...')
    .replace(/\s+(?=[?!:;])/g, '')
    .replace(/\s+/g, ' ')
}

/** The text with each line as its author typed it. */
export function asTyped(text: string): string {
  let inside = ''
  return text
    .split('\n')
    .map((line) => {
      const plain = line.replace(FENCE, '$1```')
      const fence = /^\s*(?:`{3,}|~{3,})\s*(\w*)/.exec(plain)
      if (fence !== null) inside = inside === '' ? (fence[1] ?? '').toLowerCase() || 'other' : ''
      else if (inside === 'predict') return plain.replace(BULLET, '$1- ')
      else if (inside === 'lab') return plain.replace(CAPITAL, (_, before: string, letter: string) => before + letter.toLowerCase())
      return plain
    })
    .join('\n')
}
