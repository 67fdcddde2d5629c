import { durationLimitError } from '../../util/units.ts'

/** A syntax error in a command line, worded for the user. */
export interface ParseProblem {
  /** A one-line message that names the offending word. */
  readonly message: string
  /** The column of the error, from 1. */
  readonly column: number
  /** A suggested correction: one word, or a short command. */
  readonly nearest?: string
  /** The whole line that the prompt suggests next. It may need more words. */
  readonly correction?: string
  /** Set if the word is valid, but only in another mode or a later version. */
  readonly later?: true
  /** Set if no continuation of the line can make it valid. */
  readonly never?: true
}

/** Thrown only inside the parser. Entry points such as `parseLine` convert it to a result. */
export class LanguageError extends Error {
  static override readonly name = 'LanguageError'
  readonly problem: ParseProblem

  constructor(problem: ParseProblem) {
    super(problem.message)
    this.problem = problem
  }
}

export function reject(message: string, column: number, nearest?: string): never {
  const problem = { message: sanitizeMessage(message), column }
  throw new LanguageError(nearest === undefined ? problem : { ...problem, nearest: sanitizeMessage(nearest) })
}

/** Rejects a word that no further input can make valid, so that the prompt can flag it during typing. */
export function rejectDefinitely(message: string, column: number, nearest?: string): never {
  const problem = { message: sanitizeMessage(message), column, never: true } as const
  throw new LanguageError(nearest === undefined ? problem : { ...problem, nearest: sanitizeMessage(nearest) })
}

export function rejectUnavailable(message: string, column: number): never {
  throw new LanguageError({ message: sanitizeMessage(message), column, later: true, never: true })
}

export function rejectIfUnavailable(refusal: string | undefined, column: number): void {
  if (refusal !== undefined) rejectUnavailable(refusal, column)
}

export function rejectIfDurationTooLong(text: string, column: number): void {
  const error = durationLimitError(text)
  if (error !== undefined) reject(error, column)
}

/** Strips control characters and shortens long words, because messages quote user input. */
function sanitizeMessage(message: string): string {
  return message.replace(/[\u0000-\u001f\u007f]/g, ' ').replace(/\S{49,}/g, (word) => `${word.slice(0, 40)}…`)
}

export function describeProblem(problem: ParseProblem): string {
  return `column ${problem.column}: ${describeProblemWithoutColumn(problem)}`
}

export function describeProblemWithoutColumn({ message, nearest }: ParseProblem): string {
  return nearest === undefined ? message : `${message}. Did you mean ${nearest}?`
}

export type ParseOutcome<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: ParseProblem }

/** Runs a parser and converts a LanguageError to a result. Any other error is a bug and is rethrown. */
export function tryParse<T>(parser: () => T): ParseOutcome<T> {
  try {
    return { ok: true, value: parser() }
  } catch (error) {
    if (error instanceof LanguageError) return { ok: false, error: error.problem }
    throw error
  }
}
