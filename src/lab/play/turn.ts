/** One command that a lesson leaves to the student: waits until it is typed, or until the student leaves it to the lesson after all. */
import { faultChange } from '../faults.ts'
import type { Lab } from '../lab.ts'
import type { ParsedCommand } from '../language/ast.ts'
import type { LabStep } from '../language/lab-types.ts'
import { parseLine } from '../language/parse.ts'
import { changesNothing, wordOf } from '../language/which-command.ts'
import { setContext } from '../scope.ts'
import { meant } from './meant.ts'

/**
 * `attempt`: it seems meant for the task, and would change the cluster in another way than the lesson needs. `other`: any other command that is
 * like the task's, or is a fault. `no`: it has nothing to do with the task.
 */
export type Taken = 'yes' | 'attempt' | 'other' | 'no'

function missed(wanted: ParsedCommand, typed: ParsedCommand): Taken {
  if (wordOf(typed) === wordOf(wanted)) return changesNothing(typed.text) ? 'other' : 'attempt'
  if (faultChange(typed) === null) return 'no'
  return faultChange(wanted) === null ? 'other' : 'attempt'
}

export class Turn {
  /** The step to take: as the lesson has it, or in the student's words where the lesson leaves a choice. */
  readonly done: Promise<LabStep>
  readonly written: LabStep
  readonly #lab: Lab
  #end: (step: LabStep) => void = () => {}

  constructor(lab: Lab, written: LabStep) {
    this.#lab = lab
    this.written = written
    this.done = new Promise((resolve) => {
      this.#end = resolve
    })
  }

  /** From then on nobody waits for the student any more. Answers how to forget that. */
  leaveWhen(signal: AbortSignal): () => void {
    const leave = (): void => this.leave()
    if (signal.aborted) leave()
    signal.addEventListener('abort', leave, { once: true })
    return () => signal.removeEventListener('abort', leave)
  }

  take(text: string): Taken {
    const { run, session, language } = this.#lab
    const { mode, modes } = language
    const parsed = parseLine(text, modes === undefined ? { mode } : { mode, modes })
    if (!parsed.ok) return 'no'
    const { command } = this.written
    const same = meant(command, parsed.command, setContext({ run, session }))
    if (same === null) return missed(command, parsed.command)
    this.#end(same === 'typed' ? { ...this.written, command: { ...parsed.command, background: command.background } } : this.written)
    return 'yes'
  }

  leave(): void {
    this.#end(this.written)
  }
}
