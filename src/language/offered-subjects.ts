/** Keeps help and completion to the subjects and checks that mean something in the mode. The parser accepts the others too. */
import { isLeaderSubject } from '../protocol/leader-labels.ts'
import type { Mode } from '../protocol/mode.ts'
import { whyNothingToJudge } from './check-applicability.ts'
import type { CheckDescription, LanguageContext } from './parse-context.ts'

/** Returns the context without the checks that have nothing to judge in its mode. */
export function withOfferedChecks(context: LanguageContext): LanguageContext {
  return { ...context, checkers: (context.checkers ?? []).filter((check) => offersCheck(context.mode, check)) }
}

function offersCheck(mode: Mode, { name, of, needs }: CheckDescription): boolean {
  if (mode.checks.includes(name)) return true
  return whyNothingToJudge(mode, name, of) === null && (needs?.some((f) => mode.operations.includes(f)) ?? true)
}

/** `usage` is that of a subject that the parser accepts in all modes. */
export function offersSubject(mode: Mode, usage: string): boolean {
  if (usage !== 'elections') return true
  return mode.topology?.leaderLabels !== undefined || mode.subjects.some(({ name }) => isLeaderSubject(mode, name))
}
