/** Validates the checks that a lab adds to those of its mode. */
import type { Mode } from '../../../protocol/mode.ts'
import { finalChecksOf, INVARIANTS_CHECK } from '../../../protocol/mode-checks.ts'
import { whyNothingToJudge } from '../check-applicability.ts'
import type { LanguageContext } from '../parse-context.ts'
import { parseLine } from '../parser/command-parser.ts'

/** Returns null if the mode can run this check: one that the command `check` accepts, or the invariants that it samples. */
export function whyUnknownCheck(name: string, mode: Mode, checkers: NonNullable<LanguageContext['checkers']>): string | null {
  if (name === INVARIANTS_CHECK && mode.observers?.createInvariantWatch !== undefined) return null
  const parsed = parseLine(`check ${name}`, { mode, checkers })
  const store = checkers.find((checker) => checker.name === name)?.of
  if (parsed.ok) return finalChecksOf(mode).includes(name) ? null : whyNothingToJudge(mode, name, store)
  const { message, nearest } = parsed.error
  return nearest === undefined ? message : `${message}; did you mean ${nearest}?`
}
