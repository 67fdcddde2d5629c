/** What a card leaves out or shortens for a beginner, while the lesson hides the part `details`. */

import type { AnswerFacts, StepProgress } from '../../course/lessons/player/state.ts'
import { withoutUndoHint } from '../../course/lessons/player/step-display.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'
import { hasEffect } from '../../language/command-effect.ts'
import type { LabBlock } from '../../language/lab-file/lab-file-types.ts'

/** Whether the command only prepares the next one. */
export function prepares(command: ParsedCommand): boolean {
  return hasEffect(command, 'wait', 'setting') || command.name === 'mark' || command.name === 'speed'
}

/** A student's task and a step that has failed are never housekeeping. */
export function isHousekeeping({ line, status, yours, facts, answer }: StepProgress, block: LabBlock): boolean {
  const command = block.steps.find((step) => step.line === line)?.command
  if (command === undefined || yours === true || status === 'failed') return false
  if (prepares(command)) return true
  // A mode's view is held back until its answer is known, so that its line does not appear and vanish again.
  if (status === 'running') return command.name === 'mode-command' && command.kind === 'view'
  return facts?.isReport === true && answer.length > 1
}

/** `text` is the answer as a screen shows it in full. */
export function briefAnswerOf({ status, code = 'timeout' }: AnswerFacts, text: string): string {
  return status === 'unknown' && code === 'timeout' ? 'no answer' : withoutUndoHint(text)
}
