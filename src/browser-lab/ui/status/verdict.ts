/** The verdict on the history, as the page shows it. */
import { ruleRowsOf, summariseVerdicts, type VerdictScene } from '../../../events/history-verdicts.ts'

/** `valid` only if every required check has passed, and covers the whole history. */
export function verdictOf(scene: VerdictScene): 'valid' | 'invalid' | 'unknown' {
  const { state } = summariseVerdicts(scene)
  return state === 'broken' ? 'invalid' : state === 'whole' ? 'valid' : 'unknown'
}

/** The names of the violated checks and invariants. */
export function violationsOf(scene: VerdictScene): readonly string[] {
  return ruleRowsOf(scene).flatMap(({ name, holds }) => (holds === false ? [name] : []))
}

/** Whether `check` could judge more than has been judged. */
export function needsCheck(scene: VerdictScene): boolean {
  return ['unjudged', 'partial', 'lagging'].includes(summariseVerdicts(scene).state)
}
