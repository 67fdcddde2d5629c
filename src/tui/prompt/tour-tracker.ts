/** Tracks the user's progress through the introductory tour: the steps tried, and the verdicts since the last fault. */
import type { LabEvent } from '../../lab/answer-types.ts'
import type { VerdictCoverage } from '../../lab/expect/checks/unchecked-operations.ts'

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
  /** The next lesson to suggest; set only directly after `learn`. */
  readonly lesson: string | null
}

const VERDICTS_WORST_FIRST: readonly VerdictName[] = ['invalid', 'unknown', 'valid']

export class TourTracker {
  readonly #nextLesson: () => Promise<string | null>
  readonly #tried = new Set<string>()
  #checked = false
  #isFullCheck = false
  #verdict: VerdictName | null = null
  #lesson: string | null = null
  #submittedCount = 0

  constructor(nextLesson: () => Promise<string | null>) {
    this.#nextLesson = nextLesson
  }

  get progress(): TourProgress {
    return { tried: this.#tried, checked: this.#checked, verdict: this.#verdict, lesson: this.#lesson }
  }

  onSubmit(line: string, steps: readonly TourStep[]): void {
    for (const step of steps) if (step.line === line) this.#tried.add(step.id)
    this.#isFullCheck = line === 'check'
    this.#verdict = null
    this.#lesson = null
    this.#submittedCount++
    if (line === 'learn') void this.#offerLesson(this.#submittedCount)
  }

  /** Looks up the next lesson on disk, and discards the result if another line was submitted in the meantime. */
  async #offerLesson(submittedAt: number): Promise<void> {
    const lesson = await this.#nextLesson()
    if (submittedAt === this.#submittedCount) this.#lesson = lesson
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
