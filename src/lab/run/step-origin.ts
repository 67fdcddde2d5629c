/** Remembers from when `await log` and `await traffic` look: the start of the last action, or of the last fault if there was no action. */
import type { Answer } from '../../language/answer-types.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'
import { hasEffect, isFaultOrRepair } from '../../language/command-effect.ts'

export interface Origin {
  readonly atNs: number
  /** Completes "since …". */
  readonly description: string
  /** The answer of an `act`, once it has failed. */
  failure?: string
}

export class StepOrigin {
  #action: Origin | null = null
  #fault: Origin = { atNs: 0, description: 'the start of the cluster' }

  get current(): Origin {
    return this.#action ?? this.#fault
  }

  /** Call when a command of the user begins. */
  noteCommand(command: ParsedCommand, atNs: number, work: Promise<Pick<Answer, 'status' | 'text'>>): void {
    const origin: Origin = { atNs, description: `"${command.text}"` }
    const noteOutcome = ({ status, text = status }: Awaited<typeof work>): void => {
      if (status === 'fail' || status === 'refused') origin.failure = text
    }
    if (command.name === 'act') work.then(noteOutcome, () => {})
    if (hasEffect(command, 'action', 'membership')) this.#action = origin
    else if (isFaultOrRepair(command)) this.#fault = origin
  }
}
