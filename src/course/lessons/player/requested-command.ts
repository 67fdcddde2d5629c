/** A command that the lesson asks the student to type. Completes when it is typed or skipped. */

import { setContextOf } from '../../../lab/context/command-context.ts'
import type { Lab } from '../../../lab/lab.ts'
import type { ParsedCommand } from '../../../language/command-ast.ts'
import { innermostCommand, typedNameOf } from '../../../language/command-classification.ts'
import { isFaultOrRepair, isReadOnly } from '../../../language/command-effect.ts'
import type { LabStep } from '../../../language/lab-file/lab-file-types.ts'
import { parseLine } from '../../../language/parser/command-parser.ts'
import { deferred } from '../../../util/deferred.ts'
import { matchCommand } from './command-matching.ts'

/**
 * How the student's input relates to the command that the lesson asks for. `yes`: it matches. `attempt`: meant to match, but would change
 * the cluster differently. `other`: a harmless command of the same kind, or a fault when none is asked for. `no`: unrelated.
 */
export type TaskMatch = 'yes' | 'attempt' | 'other' | 'no'

function classifyMismatch(wanted: ParsedCommand, typed: ParsedCommand): TaskMatch {
  if (typedNameOf(typed) === typedNameOf(wanted)) return isReadOnly(innermostCommand(typed)) ? 'other' : 'attempt'
  if (!isFaultOrRepair(typed)) return 'no'
  return isFaultOrRepair(wanted) ? 'attempt' : 'other'
}

export class PendingLessonTask {
  readonly #step = deferred<LabStep>()
  /** Resolves to the step to run: the lesson's own, or the student's version where the lesson allows a choice. */
  readonly done: Promise<LabStep> = this.#step.promise
  readonly written: LabStep
  readonly #lab: Lab

  constructor(lab: Lab, written: LabStep) {
    this.#lab = lab
    this.written = written
  }

  skipOnAbort(signal: AbortSignal): () => void {
    const skip = (): void => this.skip()
    if (signal.aborted) skip()
    signal.addEventListener('abort', skip, { once: true })
    return () => signal.removeEventListener('abort', skip)
  }

  match(text: string): TaskMatch {
    const { run, session, language } = this.#lab
    const { mode, modes } = language
    const parsed = parseLine(text, modes === undefined ? { mode } : { mode, modes })
    if (!parsed.ok) return 'no'
    const { command } = this.written
    const equivalence = matchCommand(command, parsed.command, setContextOf({ run, session }))
    if (equivalence === null) return classifyMismatch(command, parsed.command)
    this.#step.resolve(
      equivalence === 'typed' ? { ...this.written, command: { ...parsed.command, background: command.background } } : this.written,
    )
    return 'yes'
  }

  skip(): void {
    this.#step.resolve(this.written)
  }
}
