/** Splits a command line into tokens, and quotes text so that it reads back unchanged. */
import { quote } from '../../util/quoted-text.ts'
import { reject } from './parse-errors.ts'
import { survivesNormalization } from './unicode-normalizer.ts'

/** One token, from offset `start` to `end` (column = offset + 1). A quoted token is never an option, operator, set or comment. */
export type Token = { readonly start: number; readonly end: number } & (
  | { readonly kind: 'word'; readonly text: string }
  | { readonly kind: 'quoted'; readonly text: string }
  | { readonly kind: 'option'; readonly name: string; readonly value: string; readonly valueStart: number }
  | { readonly kind: 'operator'; readonly text: '|' | '->' }
)

export interface TokenizedLine {
  readonly source: string
  readonly tokens: readonly Token[]
  /** Whether the line ended in `&`. */
  readonly background: boolean
  /** Offset where the command ends: before `&`, a comment and trailing blanks. */
  readonly end: number
}

/** Limit on a command line, large enough for a 64 kB value with every character escaped. */
const MAX_LINE_LENGTH = 450_000

const OPTION = /^([A-Za-z][A-Za-z0-9-]*)=/
const CALL = /(?:^|,)[A-Za-z][A-Za-z-]{0,40}$/
/** How many characters to search for the closing bracket of a call such as `replica(K,1)`. Even a call with the longest key is shorter. */
const MAX_CALL_LENGTH = 1_000
const ESCAPES: Readonly<Record<string, string>> = { '"': '"', '\\': '\\', n: '\n', r: '\r', t: '\t' }

/** Splits a line into tokens. Rejects an unclosed quote, a quote inside a word, a control character, and an overlong line. */
export function tokenize(source: string): TokenizedLine {
  requirePlainLine(source)
  const tokens: Token[] = []
  let at = 0
  while (at < source.length) {
    const char = source.charAt(at)
    if (isBlank(char)) {
      at += 1
      continue
    }
    if (char === '#') break
    const token = nextToken(source, at)
    tokens.push(token)
    at = token.end
  }
  const last = tokens.at(-1)
  const background = last?.kind === 'word' && last.text === '&'
  if (background) tokens.pop()
  return { source, tokens, background, end: tokens.at(-1)?.end ?? 0 }
}

/** Rejects a control character, and an overlong line. */
export function requirePlainLine(source: string): void {
  if (source.length > MAX_LINE_LENGTH) reject(`the line has ${source.length} characters; the limit is ${MAX_LINE_LENGTH}`, 1)
  const control = source.search(/[\u0000-\u0008\u000a-\u001f\u007f]/)
  if (control >= 0) reject('the line contains a control character; write it as \\n, \\t or \\u001b inside quotes', control + 1)
}

/** Returns the command's text without surrounding spaces, `&` and comment, as events and the transcript record it. */
export function commandText(source: string, tokens: readonly Token[]): string {
  return source.slice(tokens[0]?.start ?? 0, tokens.at(-1)?.end ?? 0)
}

function nextToken(source: string, start: number): Token {
  const operator = operatorAt(source, start)
  if (operator !== null) return { kind: 'operator', text: operator, start, end: start + operator.length }
  if (source.charAt(start) === '"') {
    const quoted = readQuoted(source, start)
    requireSeparator(source, quoted.end)
    return { kind: 'quoted', text: quoted.text, start, end: quoted.end }
  }
  return readWord(source, start)
}

function readWord(source: string, start: number): Token {
  let at = start
  while (at < source.length && !isBlank(source.charAt(at)) && operatorAt(source, at) === null) {
    const char = source.charAt(at)
    const before = source.slice(start, at)
    if (char === '"') {
      const jsonEnd = before.endsWith('=') ? null : endOfJson(source, start)
      if (jsonEnd !== null) return { kind: 'word', text: source.slice(start, jsonEnd), start, end: jsonEnd }
      if (!before.endsWith('=')) reject('a quote is not allowed inside a word; put the whole word in quotes', at + 1)
      const quoted = readQuoted(source, at)
      requireSeparator(source, quoted.end)
      const name = OPTION.exec(before)?.[1]
      if (name === undefined || before.length !== name.length + 1) {
        return { kind: 'word', text: source.slice(start, quoted.end), start, end: quoted.end }
      }
      return { kind: 'option', name, value: quoted.text, valueStart: at, start, end: quoted.end }
    }
    at = char === '(' && isCallName(before) ? endOfCall(source, at) : at + 1
  }
  const text = source.slice(start, at)
  const name = OPTION.exec(text)?.[1]
  if (name === undefined) return { kind: 'word', text, start, end: at }
  return { kind: 'option', name, value: text.slice(name.length + 1), valueStart: start + name.length + 1, start, end: at }
}

/** Whether the text before a `(` ends in a function name. Tests only the end of a long word, to avoid quadratic time on `f(((…`. */
function isCallName(before: string): boolean {
  return CALL.test(before.length > 50 ? `.${before.slice(-50)}` : before)
}

/** Finds the end of a call such as `replica(my key, 1)`, which is one token. An unclosed bracket is an ordinary character. */
function endOfCall(source: string, open: number): number {
  let depth = 0
  let at = open
  while (at < Math.min(source.length, open + MAX_CALL_LENGTH)) {
    const char = source.charAt(at)
    if (char === '"') {
      const close = closingQuote(source, at)
      if (close < 0) return open + 1
      at = close
    }
    if (char === '(') depth += 1
    if (char === ')') depth -= 1
    at += 1
    if (depth === 0) return at
  }
  return open + 1
}

/** Finds the end of a JSON list or object with strings, such as `["r", 1]`, which is one token. Returns null if none starts at `start`. */
function endOfJson(source: string, start: number): number | null {
  let depth = 0
  let hasString = false
  for (let at = start; at < source.length; at++) {
    const char = source.charAt(at)
    if (char === '[' || char === '{') depth += 1
    else if (depth === 0) return null
    else if (char === ']' || char === '}') depth -= 1
    else if (char === '"') {
      hasString = true
      at = closingQuote(source, at)
      if (at < 0) return null
    }
    if (depth === 0) return hasString && (at + 1 === source.length || isBlank(source.charAt(at + 1))) ? at + 1 : null
  }
  return null
}

function closingQuote(source: string, open: number): number {
  for (let at = open + 1; at < source.length; at++) {
    if (source.charAt(at) === '\\') at += 1
    else if (source.charAt(at) === '"') return at
  }
  return -1
}

/** Reads a string in double quotes, starting at its opening quote. An unknown escape sequence is kept as written. */
export function readQuoted(source: string, open: number): { text: string; end: number } {
  const close = closingQuote(source, open)
  if (close < 0) reject('this quote is never closed', open + 1)
  const text = source.slice(open + 1, close).replace(/\\(u([0-9a-fA-F]{4})|.)/gs, (all, letter: string, hex: string | undefined) => {
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16))
    return ESCAPES[letter] ?? all
  })
  return { text, end: close + 1 }
}

function requireSeparator(source: string, end: number): void {
  if (end < source.length && !isBlank(source.charAt(end)) && operatorAt(source, end) === null) {
    reject('expected a space after the closing quote', end + 1)
  }
}

function operatorAt(source: string, at: number): '|' | '->' | null {
  if (source.charAt(at) === '|') return '|'
  return source.startsWith('->', at) ? '->' : null
}

export function isBlank(char: string): boolean {
  return char === ' ' || char === '\t'
}

/** Quotes and escapes text so that it fits on one line and parses back unchanged. */
export function quoteIfNeeded(text: string): string {
  const bare = /^[^\s"|#=&$()\\\u0000-\u001f\u007f]+$/.test(text) && !text.includes('->') && text !== 'none' && survivesNormalization(text)
  return bare ? text : quote(text)
}
