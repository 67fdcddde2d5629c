/** The state of an invariant that is checked while a cluster runs: not yet checked, held so far, or permanently violated. */
import type { InvariantRow } from './display-types.ts'

export class LiveInvariant {
  readonly #name: string
  readonly #pendingText: string
  #checked: string | null = null
  #violation: string | null = null

  /** `pendingText` is the explanation shown for the invariant until there is something to check. */
  constructor(name: string, pendingText: string) {
    this.#name = name
    this.#pendingText = pendingText
  }

  markHeld(checked: string): void {
    this.#checked = checked
  }

  /** Marks the invariant as violated. Only the evidence of the first violation is kept. */
  markViolated(evidence: string): void {
    this.#violation ??= evidence
  }

  get row(): InvariantRow {
    if (this.#violation !== null) return { name: this.#name, holds: false, why: this.#violation }
    return { name: this.#name, holds: this.#checked === null ? null : true, why: this.#checked ?? this.#pendingText }
  }
}
