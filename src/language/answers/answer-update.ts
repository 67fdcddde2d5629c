/** Rewrites the expected lines of a lab file, for `run --update`. */
import { isLabFence, readMarkdown, readSteps } from '../lab-file/lab-file-splitter.ts'
import { eitherOf } from './expected-line.ts'

export interface RecordedAnswer {
  /** The line of the command. */
  readonly line: number
  /** Whether the file already expects this answer, in today's wording. */
  readonly isExpected: boolean
  /** The expected lines that match this answer. */
  readonly patterns: readonly string[]
}

/**
 * Returns the lab file's text with its expected output replaced by the recorded `answers`. Lines that already match are kept. Differing
 * answers from several modes or rounds are joined with `OR`.
 */
export function updateAnswers(text: string, answers: readonly RecordedAnswer[]): string {
  /** Each line keeps its own line ending. */
  const lines = text.match(/[^\r\n]*(?:\r\n|\n|\r)|[^\r\n]+$/g) ?? []
  const steps = readMarkdown(text)
    .filter(isLabFence)
    .flatMap((fence) => readSteps(fence).steps.map((step) => ({ ...step, written: fence.body[step.line - fence.bodyLine] ?? '' })))
  for (const step of steps.sort((a, b) => b.line - a.line)) {
    const given = answers.filter(({ line }) => line === step.line)
    if (given.every(({ isExpected }) => isExpected)) continue
    const [, command = '', end = ''] = /^([^\r\n]*)([\r\n]*)$/.exec(lines[step.line - 1] ?? '') ?? []
    // The Markdown prefix of each line, if the block is inside a blockquote or a list.
    const margin = command.endsWith(step.written)
      ? command.slice(0, command.length - step.written.length)
      : (/^\s*/.exec(command)?.[0] ?? '')
    for (const { line } of [...step.expected].reverse()) lines.splice(line - 1, 1)
    lines.splice(step.line, 0, ...merged(given.map(({ patterns }) => patterns)).map((pattern) => `${margin}${pattern}${end}`))
  }
  return lines.join('')
}

/** Merges the patterns of several answers line by line. If their line counts differ, the result is the wildcard `*`. */
function merged(answers: readonly (readonly string[])[]): string[] {
  const [first = []] = answers
  if (answers.some(({ length }) => length !== first.length)) return ['*']
  return first.map((_, at) => eitherOf([...new Set(answers.map((patterns) => patterns[at] ?? ''))]))
}
