/** Decides whether a lab has judged anything. A pass needs a claim, an expected answer, a check or a rule. */

import { findModeCheck } from '../lab/checks/mode-checks.ts'
import type { Lab } from '../lab/lab.ts'
import type { Run } from '../lab/run/run.ts'
import type { Answer } from '../language/answer-types.ts'
import { isAnyLines } from '../language/answers/expected-line.ts'
import { innermostCommand, isClientCommand } from '../language/command-classification.ts'
import { givesVerdict } from '../language/command-effect.ts'
import type { LabBlock, LabStep } from '../language/lab-file/lab-file-types.ts'
import type { LabWarning } from '../report/warning.ts'
import { acceptsEitherOutcome, namesStatus } from './answer-comparison.ts'

export const NOTHING_JUDGED: LabWarning = {
  code: 'nothing-judged',
  message: 'the lab judged nothing. Send a request that a check covers, write the answer that you expect below a command, or add "expect"',
}

/** Call when a command's answer was as the lab expects. `expect` records the claims that hold by itself. */
export function noteJudgedAnswer({ run, session }: Lab, { role }: LabBlock, step: LabStep, answer: Answer): void {
  // A student's solution must not excuse a violation that it causes.
  if (role.kind !== 'todo') for (const name of violationsIn(run, step, answer)) session.statedViolations.add(name)
  if (acceptsEitherOutcome(step)) {
    const message = `"${step.command.text}" judges nothing, because the line below it accepts both a pass and a failure. Remove that line`
    session.warn({ code: 'nothing-judged', message, line: step.line })
  }
  const isScheduled = step.command.name === 'after' || step.command.name === 'every'
  if (isScheduled) return
  // A check is as recent as its own evidence.
  if (givesVerdict(innermostCommand(step.command)) && answer.status === 'ok') session.hasJudged = true
  else if (isCompared(step, answer)) session.noteJudged(run.clock.nowNs())
}

/** Returns the checks that an expected answer shows as violated. Under a fault, a check of the nodes' state says nothing about the lab's end. */
function violationsIn(run: Run, step: LabStep, { status, verdicts = [] }: Answer): readonly string[] {
  if (step.command.name === 'recover') return status === 'fail' && namesStatus(step, { status }) ? ['termination'] : []
  const violated = verdicts.filter(({ verdict }) => verdict === 'invalid').map(({ name }) => name)
  return violated.filter((name) => findModeCheck(run, name)?.reads !== 'states' || run.faults().length === 0)
}

/** A command without an expected line must succeed. That is the whole result of a program, and of a request that returns no value. */
function isCompared({ command, expected }: LabStep, answer: Answer): boolean {
  const inner = innermostCommand(command)
  if (inner.name === 'exec' || inner.name === 'run') return true
  if (expected.length === 0) return isClientCommand(inner) && answer.value === undefined
  return expected.some((line) => !isAnyLines(line))
}
