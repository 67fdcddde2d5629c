/** Builds answers for the tests of matching. */
import { formatAnswer } from '../../src/language/answers/answer-format.ts'
import { matchAnswer, type PrintedAnswer } from '../../src/language/answers/answer-matching.ts'

export function printed(command: string, answer: PrintedAnswer['answer']): PrintedAnswer {
  return { answer, lines: formatAnswer({ ...answer, ms: 0 }, command) }
}

export const stored = (value: string | null) => printed('get', { status: 'ok', value })

/** An answer in the lab's own words, with the status and code that its first line shows. */
export function prose(lines: readonly string[]): PrintedAnswer {
  const [, status, code] = /^(fail|unknown|refused)(?: ([\w-]+))?:/.exec(lines[0] ?? '') ?? []
  return { answer: status === undefined ? { status: 'ok', value: lines.join('\n'), isReport: true } : { status, code }, lines }
}

/** Whether a lab that expects these lines passes. */
export function accepts(expected: readonly string[], answer: PrintedAnswer | readonly string[]): boolean {
  return matchAnswer(expected, 'lines' in answer ? answer : prose(answer)).ok
}
