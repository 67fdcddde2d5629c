/** Records the waits that `expect` adds, and warns about a request that missed a `for=` only because of them. */

import type { ParsedCommand } from '../../language/command-ast.ts'
import { hasEffect, isPassive } from '../../language/command-effect.ts'
import type { LabWarning } from '../../report/warning.ts'
import type { LabTimer } from '../run/lab-timers.ts'

/** Times are nanoseconds since the run began. */
export interface TimedRequest {
  readonly text: string
  readonly sentNs: number
  readonly endNs: number
  readonly timeoutNs: number
}

export class AddedWaits {
  /** For each line of a lab file, the milliseconds that its claim waited although it held. */
  readonly byLine = new Map<number, number>()
  /** By how much the waits have delayed the lab's commands against a timer that was running. */
  #delay: (LabTimer & { readonly ns: number }) | null = null

  add(line: number | undefined, ns: number, timer: LabTimer | undefined): void {
    if (line === undefined) return
    this.byLine.set(line, (this.byLine.get(line) ?? 0) + ns / 1e6)
    if (timer !== undefined) this.#delay = { ...timer, ns: ns + (this.#delay?.endNs === timer.endNs ? this.#delay.ns : 0) }
  }

  /** The delay lasts through `wait`. A command that waits for a state or a moment makes up for it, and after a change the timer may no longer matter. */
  afterCommand(command: ParsedCommand, nowNs: number): void {
    const isBeforeEnd = nowNs < (this.#delay?.endNs ?? 0) && hasEffect(command, 'claim', 'read', 'write')
    if (!isBeforeEnd && !isPassive(command) && command.name !== 'wait') this.#delay = null
  }

  warningOf({ text, sentNs, endNs, timeoutNs }: TimedRequest): LabWarning | null {
    const delay = this.#delay
    if (delay === null || endNs < delay.endNs) return null
    // A request that was sent in time has missed the timer only if it would otherwise have timed out before the timer's end.
    const undelayedNs = sentNs - delay.ns + (sentNs < delay.endNs ? timeoutNs : 0)
    if (undelayedNs > delay.endNs) return null
    const cause = `an earlier "expect" waited ${(delay.ns / 1e9).toFixed(1)}s for the effect of a change`
    return { code: 'fault-never-struck', message: `"${text}" ended after "${delay.text}" only because ${cause}. Give that claim "for"` }
  }
}
