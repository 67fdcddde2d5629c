/** Chooses the line at whose moment a card's picture rests once its step has run. */
import { initialSteps } from '../../course/lessons/player/reducer.ts'
import { groupSteps } from '../../course/lessons/player/step-display.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'
import type { LabBlock, LabPart, LabStep } from '../../language/lab-file/lab-file-types.ts'
import { prepares } from './brief-steps.ts'
import type { Card } from './cards.ts'
import type { LineId } from './lesson-view.ts'
import { lineIdOf } from './shown-steps.ts'
import { stepNamedBy, subjectComment } from './subject-comments.ts'

/** Returns the line that the card's `at:` comment names, on this card or an earlier one. */
export function namedLineOf({ kind, at, passage }: Card, parts: readonly LabPart[]): LineId | null {
  const named = stepNamedBy(subjectComment('at', passage) ?? '', parts.slice(0, kind === 'block' ? at + 1 : at))
  return named === undefined ? null : lineOfStep(named.block, named.step)
}

/** Returns null if the picture rests at the block's end. */
export function restingLineOf(block: LabBlock): LineId | null {
  return lineOfStep(block, block.steps.findLast(({ rests }) => rests) ?? stepBeforeTidyingUp(block.steps))
}

function lineOfStep(block: LabBlock, step: LabStep | undefined): LineId | null {
  const group = groupSteps(initialSteps(block), false).find((steps) => steps.some(({ line }) => line === step?.line))
  return group === undefined ? null : lineIdOf(group)
}

/** Many blocks make their point, and then repair the cluster for the next block. That repair would hide the point. */
function stepBeforeTidyingUp(steps: readonly LabStep[]): LabStep | undefined {
  const last = steps.findLastIndex((step) => !onlyTidiesUp(step))
  const hasRepair = steps.slice(last + 1).some(({ command }) => command.effect === 'repair')
  // If a repair follows its fault directly, the recovery is the point.
  return hasRepair && steps[last] !== undefined && observes(steps[last]) ? steps[last] : undefined
}

function onlyTidiesUp({ command, yours }: LabStep): boolean {
  return yours !== true && (command.effect === 'repair' || prepares(command) || expectsHealth(command))
}

function expectsHealth(command: ParsedCommand): boolean {
  if (command.name !== 'expect' || command.expectation.not) return false
  const { claim } = command.expectation
  return claim.kind === 'statement' && claim.statement.kind === 'health' && claim.statement.state === 'healthy'
}

function observes({ command, expected }: LabStep): boolean {
  return command.name === 'expect' || expected.length > 0
}
