/** Matches an answer against the expected lines of a lab file, and writes the expected lines for an answer. */

import { unicodeEscape } from '../../util/control-characters.ts'
import { withoutMarks } from '../../util/quotation.ts'
import { showValue } from '../../util/quoted-text.ts'
import type { Answer } from '../answer-types.ts'
import { normalizeForComparison } from '../parser/unicode-normalizer.ts'
import { type ActualLine, alternativesOf, asPattern, compileLine, type Head, isAnyLines, type LinePattern } from './expected-line.ts'

/** An answer with the lines that `formatAnswer` prints for it. */
export interface PrintedAnswer {
  readonly answer: Omit<Answer, 'ms'>
  readonly lines: readonly string[]
}

export type AnswerMatch = { readonly ok: true } | { readonly ok: false; readonly expected: string; readonly actual: string }

const NO_MORE_LINES = '(no more lines)'

/** With no expected lines everything matches, and the caller checks the status. */
export function matchAnswer(expected: readonly string[], printed: PrintedAnswer): AnswerMatch {
  const head = headOf(printed)
  const actual = withHead(
    // A lab need not write the marks around a program's words. In data, they count.
    printed.lines.map((line) => (isData(printed.answer) ? [line] : [line, withoutMarks(line)])),
    head,
  )
  if (expected.length === 0 || linesMatch(expected, actual) || matchesSummary(expected, printed, head)) return { ok: true }
  const at = expected.findIndex((pattern, i) => isAnyLines(pattern) || !compileLine(pattern)(actual[i] ?? { texts: [''] }))
  const line = at < 0 || isAnyLines(expected[at] ?? '') ? Math.min(expected.length, actual.length) : at
  return mismatch(expected[line] ?? NO_MORE_LINES, printed.lines[line] ?? NO_MORE_LINES)
}

/** Returns the expected lines that `save` and `run --update` write: a status and a code, or data. Only a report is quoted in words. */
export function expectedLinesOf(printed: PrintedAnswer): string[] {
  const { answer, lines } = printed
  const { facts } = headOf(printed)
  if (answer.verdicts !== undefined) return verdictLines(answer.verdicts)
  if (facts === null) return lines.map(asPattern)
  // The lines after the first are the output of a program that failed.
  return [lines[0] === 'ok' ? 'ok' : facts, ...lines.slice(1).map(asPattern)]
}

function isData({ status, value, isReport, quotes, text }: PrintedAnswer['answer']): boolean {
  return status === 'ok' && isReport !== true && (value !== undefined || (text !== undefined && quotes?.includes(text) === true))
}

function headOf({ answer, lines: [first = ''] }: PrintedAnswer): Head {
  const { status, value = null, code = status === 'unknown' ? 'timeout' : undefined } = answer
  if (status === 'refused') return { isFailure: true, facts: 'refused: *' }
  if (status !== 'ok') return { isFailure: true, facts: code === undefined ? `${status}: *` : `${status} ${code}` }
  if (answer.isReport === true) return { isFailure: false, facts: null }
  if (!isData(answer)) return { isFailure: false, facts: 'ok *' }
  const isPadded = value !== null && value !== value.trim() && !value.includes('\n')
  return { isFailure: false, facts: null, ...(isPadded && { unquoted: first.replace(showValue(value), () => value).trim() }) }
}

function withHead(lines: readonly (readonly string[])[], head: Head): ActualLine[] {
  return lines.map((texts, at) => (at === 0 ? { texts, head } : { texts }))
}

function verdictLines(verdicts: NonNullable<Answer['verdicts']>): string[] {
  return verdicts.map(({ name, verdict }) => `${name}: ${verdict}`)
}

/** Whether the expected lines name the facts of a whole answer: its status and code, or the verdicts of `check` in any order. */
function matchesSummary(expected: readonly string[], { answer }: PrintedAnswer, { facts }: Head): boolean {
  const status = answer.status === 'ok' ? 'ok *' : facts
  if (expected.length === 1 && status !== null && alternativesOf(expected[0] ?? '').includes(status)) return true
  const verdicts = verdictLines(answer.verdicts ?? [])
  const named = expected.map((line) => verdicts.find((verdict) => alternativesOf(line).includes(verdict)))
  return verdicts.length === expected.length && verdicts.every((verdict) => named.includes(verdict))
}

/**
 * A lone `*` matches one or more lines. Only the latest one is ever extended, as in the usual glob algorithm, so the cost is at most the
 * product of the two lengths.
 */
function linesMatch(expected: readonly string[], actual: readonly ActualLine[]): boolean {
  const patterns = expected.map((line): LinePattern | null => (isAnyLines(line) ? null : compileLine(line)))
  let afterStar: { readonly pattern: number; line: number } | null = null
  let p = 0
  let a = 0
  for (let line = actual[a]; line !== undefined; line = actual[a]) {
    const pattern = patterns[p]
    if (pattern === null || pattern?.(line) === true) {
      p += 1
      a += 1
      if (pattern === null) afterStar = { pattern: p, line: a }
    } else if (afterStar === null) return false
    else {
      afterStar.line += 1
      p = afterStar.pattern
      a = afterStar.line
    }
  }
  return p === patterns.length
}

/** Shows the code points of lines that differ only in what cannot be seen. */
function mismatch(expected: string, actual: string): AnswerMatch {
  const looksEqual = expected !== actual && normalizeForComparison(expected) === normalizeForComparison(actual)
  const shown = (text: string): string => (looksEqual ? text.replace(/[^ -~]/g, unicodeEscape) : text)
  return { ok: false, expected: shown(expected), actual: shown(actual) }
}
