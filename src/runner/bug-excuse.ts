/** Decides whether a deliberate bug excuses crashes, outages and a failed recovery. It does so only in a lab that is about its effect. */

import type { RunOptions } from '../lab/run/run-options.ts'
import type { LabRun, LabStep } from '../language/lab-file/lab-file-types.ts'

export function excusesBug({ bug, isChallenge, services }: RunOptions, labRun: LabRun): boolean {
  if (bug === 'none') return false
  // A student does not choose the bug, and is judged by the checks of the key.
  const isOfStudent = isChallenge === true || labRun.isSavedAttack === true || services?.isMarking === true
  return labRun.excusesBug ?? (isOfStudent || labRun.parts.some((part) => part.kind === 'lab' && part.steps.some(statesViolation)))
}

function statesViolation({ command, expected }: LabStep): boolean {
  if (command.name === 'check') return expected.some((line) => /\binvalid\b/.test(line))
  if (command.name !== 'expect') return false
  const { not, claim } = command.expectation
  return not && claim.kind === 'statement' && (claim.statement.kind === 'verdict' || claim.statement.kind === 'live')
}
