/** Writes the answers that a saved lab expects: those that were seen, unless a race decided them. */
import { expectedLinesOf } from '../../answers/answer-matching.ts'
import { innermostCommand, isClientCommand } from '../../command-classification.ts'
import { hasEffect } from '../../command-effect.ts'
import type { SavedStep } from './session-types.ts'

/** Commands whose answer is saved as the expected output. Other answers are specific to one run. */
const WITH_VALUE = ['get', 'add', 'mul', 'append']
const ABANDONED: readonly (string | undefined)[] = ['interrupted', 'stopped']

export interface ExpectedAnswers {
  /** The expected lines of each step. */
  readonly lines: readonly (readonly string[])[]
  /** The requests that had an answer, and may have any in the saved lab. */
  readonly open: readonly string[]
}

export function expectedAnswersOf(steps: readonly SavedStep[]): ExpectedAnswers {
  const open: string[] = []
  /** The keys whose last write was in a race. */
  const racedKeys = new Set<unknown>()
  const lines = steps.map((step, i) => {
    const { entry, command } = step
    const inner = innermostCommand(command)
    const key = 'key' in inner ? inner.key : null
    if (!isClientCommand(inner) || entry.printed?.answer.status === 'refused') return seenAnswer(step)
    const isRace = isInRace(step, steps.slice(i + 1))
    const isOpen = isRace || (inner.name !== 'put' && racedKeys.has(key))
    if (inner.effect === 'write' && key !== null && isRace) racedKeys.add(key)
    else if (inner.name === 'put' && entry.printed?.answer.status === 'ok') racedKeys.delete(key)
    if (!isOpen || entry.printed === null) return seenAnswer(step)
    open.push(command.text)
    return ['*']
  })
  return { lines, open }
}

/** Whether the cluster was changed while the user's request was on its way. */
function isInRace({ entry }: SavedStep, later: readonly SavedStep[]): boolean {
  if (entry.seen === undefined) return false
  const meanwhile = later.filter((step) => step.entry.startMs < entry.endMs)
  return entry.seen.hasScheduledChange || meanwhile.some(({ command }) => hasEffect(command, 'fault', 'repair', 'membership', 'setting'))
}

function seenAnswer({ entry: { printed }, command }: SavedStep): readonly string[] {
  const inner = innermostCommand(command)
  // A command that the user did not wait for has no answer that a new run would repeat.
  if (printed === null || ABANDONED.includes(printed.answer.code)) return [inner.name === 'exec' ? 'unknown *' : '*']
  if (printed.answer.status === 'ok') return WITH_VALUE.includes(inner.name) ? expectedLinesOf(printed) : []
  // The output of a program that failed is specific to one run.
  return expectedLinesOf(printed).slice(0, inner.name === 'exec' ? 1 : undefined)
}
