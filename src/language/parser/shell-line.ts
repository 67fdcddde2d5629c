/** Tokenizes a line with `exec`. What follows its options is one token, which the shell reads by its own rules. */
import { reject } from './parse-errors.ts'
import { isBlank, requirePlainLine, type Token, type TokenizedLine, tokenize } from './tokenizer.ts'

/** Matches a pasted prompt, and then the part that the lab reads: timing commands, `exec` and its options. */
const LAB_PART =
  /^(\s*(?:❯|[>$](?=\s))?)(\s*(?:(?:at|after|every)\s+\S+\s+){0,2}(?:times=\S*\s+)?exec(?:\s+(?:as|timeout|times)=\S*)*)(?:\s+|$)/

/** Returns null if the line's command is not `exec`. */
export function tokenizeShellLine(source: string): TokenizedLine | null {
  const [head, prompt = '', labPart = ''] = LAB_PART.exec(source) ?? []
  if (head === undefined) return null
  requirePlainLine(source)
  const { tokens } = tokenize(' '.repeat(prompt.length) + labPart.replace(/\s/g, ' '))
  const start = head.length
  const { end, background } = endOfScript(source, start)
  const script: Token[] = end > start ? [{ kind: 'quoted', text: source.slice(start, end), start, end }] : []
  return { source, tokens: [...tokens, ...script], background, end: end > start ? end : prompt.length + labPart.length }
}

/** Finds where the shell's text ends: before a comment, a last `&` and trailing blanks. Quotes are those of POSIX, section 2.2. */
function endOfScript(source: string, start: number): { readonly end: number; readonly background: boolean } {
  let end = start
  /** The end of the previous word, while the current one is a lone `&`. */
  let beforeAmpersand: number | null = null
  for (let at = start; at < source.length; at++) {
    const char = source.charAt(at)
    if (isBlank(char)) continue
    const startsWord = at === start || at > end
    if (char === '#' && startsWord) break
    beforeAmpersand = char === '&' && startsWord ? end : null
    if (char === '\\') at += 1
    else if (char === "'" || char === '"') at = closingQuote(source, at)
    end = Math.min(at + 1, source.length)
  }
  return { end: beforeAmpersand ?? end, background: beforeAmpersand !== null }
}

/** A quote that seems unclosed is left to the shell, since `"$(…)"` may nest quotes. */
function closingQuote(source: string, open: number): number {
  const quote = source.charAt(open)
  for (let at = open + 1; at < source.length; at++) {
    if (source.charAt(at) === quote) return at
    if (source.charAt(at) === '\\' && quote === '"') at += 1
  }
  if (source.includes('$(')) return source.length
  reject('this quote is never closed', open + 1)
}
