/** Remembers from when `await log` and `await traffic` look: the start of the last action, or of the last fault if there was no action. */
import type { ParsedCommand } from '../language/command-ast.ts'
import { hasEffect, isFaultOrRepair } from '../language/command-effect.ts'

export interface Origin {
  readonly atNs: number
  /** Completes "since …". */
  readonly description: string
}

export class StepOrigin {
  #action: Origin | null = null
  #fault: Origin = { atNs: 0, description: 'the start of the cluster' }

  get current(): Origin {
    return this.#action ?? this.#fault
  }

  /** Call when a command of the user begins. */
  noteCommand(command: ParsedCommand, atNs: number): void {
    const origin = { atNs, description: `"${command.text}"` }
    if (hasEffect(command, 'action', 'membership')) this.#action = origin
    else if (isFaultOrRepair(command)) this.#fault = origin
  }
}
