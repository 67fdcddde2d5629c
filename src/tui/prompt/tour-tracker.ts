/** Tracks the user's progress through the introductory tour: the steps tried, and the verdicts since the last fault. */

import type { VerdictCoverage } from '../../lab/run/checking/unchecked-operations.ts'
import type { LabEvent } from '../../language/answer-types.ts'

type VerdictName = VerdictCoverage['verdict']

export interface TourStep {
  /** Identifies the tour step. A step whose command never varies uses that command as its id. */
  readonly id: string
  readonly line: string
}

export interface TourProgress {
  readonly tried: ReadonlySet<string>
  /** Whether any check has run since the last fault. */
  readonly checked: boolean
  /** The worst verdict from the last `check` that ran all checkers. Any later command resets it to null, as the verdict is then stale. */
  readonly verdict: VerdictName | null
}

const VERDICTS_WORST_FIRST: readonly VerdictName[] = ['invalid', 'unknown', 'valid']

export class TourTracker {
  readonly #tried = new Set<string>()
  #checked = false
  #isFullCheck = false
  #verdict: VerdictName | null = null

  get progress(): TourProgress {
    return { tried: this.#tried, checked: this.#checked, verdict: this.#verdict }
  }

  onSubmit(line: string, steps: readonly TourStep[]): void {
    for (const step of steps) if (step.line === line) this.#tried.add(step.id)
    this.#isFullCheck = line === 'check'
    this.#verdict = null
  }

  onEvent({ type, verdict }: LabEvent): void {
    if (type === 'fault') {
      this.#checked = false
      this.#verdict = null
    }
    if (type !== 'check') return
    this.#checked = true
    if (!this.#isFullCheck) return
    const { verdict: latest } = verdict as { readonly verdict: VerdictName }
    this.#verdict = VERDICTS_WORST_FIRST.find((candidate) => candidate === latest || candidate === this.#verdict) ?? null
  }
}
