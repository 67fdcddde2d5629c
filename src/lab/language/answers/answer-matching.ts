/** Matches answers against the expected lines of a lab file, and rewrites those lines for `run --update`. */
import { escapeControls } from '../../../util/control-characters.ts'
import { globMatches } from '../../../util/glob.ts'
import { type Fence, readMarkdown, readSteps } from '../lab-file/lab-file-splitter.ts'
import { normalizeForComparison } from '../parser/unicode-normalizer.ts'
import { legacyWordingsOf } from './legacy-wordings.ts'

export type AnswerMatch = { readonly ok: true } | { readonly ok: false; readonly expected: string; readonly actual: string }

/**
 * Matches an answer line by line, after Unicode normalization. In a pattern, `*` matches any text, `\*` is a literal star, and ` OR `
 * separates alternatives; a lone `*` matches one or more lines. With no expected lines everything matches, and the caller checks the
 * status.
 */
export function matchAnswer(expected: readonly string[], actual: readonly string[]): AnswerMatch {
  if (expected.length === 0 || matchFrom(expected, 0, actual, 0)) return { ok: true }
  const at = expected.findIndex((pattern, i) => pattern === '*' || !lineMatches(pattern, actual[i] ?? ''))
  const line = at < 0 || expected[at] === '*' ? Math.min(expected.length, actual.length) : at
  return { ok: false, expected: expected[line] ?? '(no more lines)', actual: actual[line] ?? '(no more lines)' }
}

function matchFrom(expected: readonly string[], e: number, actual: readonly string[], a: number): boolean {
  const pattern = expected[e]
  if (pattern === undefined) return a === actual.length
  if (a >= actual.length) return false
  if (pattern.trim() !== '*') return lineMatches(pattern, actual[a] ?? '') && matchFrom(expected, e + 1, actual, a + 1)
  if (e === expected.length - 1) return true
  for (let next = a + 1; next <= actual.length; next++) if (matchFrom(expected, e + 1, actual, next)) return true
  return false
}

function lineMatches(pattern: string, actual: string): boolean {
  const normalized = normalizeForComparison(actual).trim()
  // Also try the line with its control characters escaped, since a lab's author may have pasted it as it was displayed.
  const variants = [normalized, normalizeForComparison(escapeControls(actual)).trim()]
  const alternatives = normalizeForComparison(pattern).split(' OR ')
  const matches = (text: string): boolean => alternatives.some((item) => globMatches(item.trim(), text))
  return variants.some(matches) || legacyWordingsOf(normalized).some(matches)
}

/**
 * Escapes an answer line for use as expected output in a lab file. Returns the wildcard `*` for a line that would be misread there, for
 * example as a command.
 */
export function asPattern(line: string): string {
  if (line.trim() === '' || /^\s*(?:>|`{3}|~{3})/.test(line)) return '*'
  return escapeControls(line).replaceAll('*', '\\*').replaceAll(' OR ', '*OR*')
}

export interface RecordedAnswer {
  readonly line: number
  readonly answer: readonly string[]
}

/**
 * Returns the lab file's text with its expected output replaced by the recorded `answers`. Lines that already match are kept, and no output
 * is added to a successful command that had none. Differing answers from several modes or rounds are joined with `OR`.
 */
export function updateAnswers(text: string, answers: readonly RecordedAnswer[]): string {
  /** Each line keeps its own line ending. */
  const lines = text.match(/[^\r\n]*(?:\r\n|\n|\r)|[^\r\n]+$/g) ?? []
  const fences = readMarkdown(text).filter((piece): piece is Fence => piece.kind === 'fence' && /^lab(\s|$)/.test(piece.info))
  const steps = fences.flatMap((fence) =>
    readSteps(fence).steps.map((step) => ({ ...step, written: fence.body[step.line - fence.bodyLine] ?? '' })),
  )
  for (const step of steps.sort((a, b) => b.line - a.line)) {
    const given = answers.filter(({ line }) => line === step.line).map(({ answer }) => answer)
    const wanted = step.expected.map((item) => item.text)
    if (given.every((answer) => (wanted.length === 0 ? !isNotOk(answer) : matchAnswer(wanted, answer).ok))) continue
    const [, command = '', end = ''] = /^([^\r\n]*)([\r\n]*)$/.exec(lines[step.line - 1] ?? '') ?? []
    // The Markdown prefix of each line, if the block is inside a blockquote or a list.
    const margin = command.endsWith(step.written)
      ? command.slice(0, command.length - step.written.length)
      : (/^\s*/.exec(command)?.[0] ?? '')
    for (const { line } of [...step.expected].reverse()) lines.splice(line - 1, 1)
    lines.splice(step.line, 0, ...asPatterns(given).map((pattern) => `${margin}${pattern}${end}`))
  }
  return lines.join('')
}

/** Merges several answers line by line into patterns joined with `OR`. If their line counts differ, the result is the wildcard `*`. */
function asPatterns(answers: readonly (readonly string[])[]): string[] {
  const [first = []] = answers
  if (answers.some(({ length }) => length !== first.length)) return ['*']
  return first.map((_, at) => {
    const patterns = new Set(answers.map((answer) => asPattern(answer[at] ?? '')))
    return patterns.has('*') ? '*' : [...patterns].join(' OR ')
  })
}

function isNotOk(answer: readonly string[]): boolean {
  return /^(?:fail|unknown|refused)\b/.test(answer[0] ?? '')
}
