/** The state of an invariant that is checked while a cluster runs: not yet checked, held so far, or permanently violated. */
import type { InvariantRow, SkipReason, ViolationDetails } from './display-types.ts'

export class LiveInvariant {
  readonly #name: string
  readonly #pendingText: string
  #checked: string | null = null
  #violation: Pick<InvariantRow, 'why' | 'details'> | null = null
  #skipped: SkipReason | null = null
  #observations = 0

  /** `pendingText` is the explanation shown for the invariant until there is something to check. */
  constructor(name: string, pendingText: string) {
    this.#name = name
    this.#pendingText = pendingText
  }

  get observations(): number {
    return this.#observations
  }

  markHeld(checked: string): void {
    this.#observations++
    this.#checked = checked
    this.#skipped = null
  }

  /** Marks the invariant as violated. Only the evidence of the first violation is kept. */
  markViolated(evidence: string, details?: ViolationDetails): void {
    this.#observations++
    this.#violation ??= { why: evidence, ...(details !== undefined && { details }) }
  }

  /** Notes that an attempt to judge the invariant failed. The next `markHeld` clears the reason. */
  markSkipped(reason: SkipReason): void {
    this.#skipped = reason
  }

  get row(): InvariantRow {
    const common = { name: this.#name, observations: this.#observations }
    if (this.#violation !== null) return { ...common, holds: false, ...this.#violation }
    const holds = this.#checked === null ? null : true
    const skipped = this.#skipped
    if (skipped === null) return { ...common, holds, why: this.#checked ?? this.#pendingText }
    return { ...common, holds, skipped, why: `${holds ? 'in earlier samples, but not checked now' : 'not checked yet'}: ${skipped.why}` }
  }
}
