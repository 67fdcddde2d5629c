/**
 * Undoes a word processor's autocorrection in a submission: backticks turned into curly quotes, dashes into bullets, and commands
 * capitalised.
 */
import { normalizeForComparison } from '../../language/parser/unicode-normalizer.ts'

const FENCE = /^(\s*)[`´‘’‛′'ˋ]{3,}(?=\s*(?:lab\b|predict\b|$))/i
const BULLET = /^(\s*)(?:[•·▪◦‣●○–—*+-]\s*)?(?=\[[^\]]{0,4}\]|[☐☑☒✅])/
/** Matches a capitalised first letter of a command. Real commands are lower case. */
const CAPITAL = /^(\s*>\s*)([A-Z])(?=[a-z]*(?:\s|$))/

/** Normalises case, quotes, dashes and ellipses. The result is for comparison only. */
export function normaliseProse(text: string): string {
  return normalizeForComparison(text)
    .toLowerCase()
    .replace(/[‘’‚‛′´`]/g, "'")
    .replace(/«\s*|\s*»|[“”„‟]/g, '"')
    .replace(/[–—‑-]+/g, '-')
    .replaceAll('…', '...')
    .replace(/\s+(?=[?!:;])/g, '')
    .replace(/\s+/g, ' ')
}

export function undoAutocorrect(text: string): string {
  let fenceKind = ''
  return text
    .split('\n')
    .map((line) => {
      const plain = line.replace(FENCE, '$1```')
      const fence = /^\s*(?:`{3,}|~{3,})\s*(\w*)/.exec(plain)
      if (fence !== null) fenceKind = fenceKind === '' ? (fence[1] ?? '').toLowerCase() || 'other' : ''
      else if (fenceKind === 'predict') return plain.replace(BULLET, '$1- ')
      else if (fenceKind === 'lab') return plain.replace(CAPITAL, (_, before: string, letter: string) => before + letter.toLowerCase())
      return plain
    })
    .join('\n')
}
