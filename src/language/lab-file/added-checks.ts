/** Validates the checks that a lab adds to those of its mode. */
import type { Mode } from '../../protocol/mode.ts'
import { finalChecksOf } from '../../protocol/mode-checks.ts'
import { whyNothingToJudge } from '../check-applicability.ts'
import type { LanguageContext } from '../parse-context.ts'
import { parseLine } from '../parser/command-parser.ts'

/** Returns null if the mode can run this check. */
export function whyUnknownCheck(name: string, mode: Mode, checkers: NonNullable<LanguageContext['checkers']>): string | null {
  const parsed = parseLine(`check ${name}`, { mode, checkers })
  const store = checkers.find((checker) => checker.name === name)?.of
  if (parsed.ok) return finalChecksOf(mode).includes(name) ? null : whyNothingToJudge(mode, name, store)
  const { message, nearest } = parsed.error
  return nearest === undefined ? message : `${message}; did you mean ${nearest}?`
}
