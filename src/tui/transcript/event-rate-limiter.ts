/** Limits the rate of event lines so that a flood leaves the prompt usable. Verdicts, health changes and faults are never dropped. */
import type { LabEvent } from '../../language/answer-types.ts'

/** The number of event lines allowed in one burst: enough for an election among nine nodes. */
const BURST = 60
const PER_SECOND = 8
const REPORT_INTERVAL_MS = 1000

const NEVER_SUPPRESSED: readonly string[] = ['health', 'finding', 'broken', 'fault', 'undone', 'check', 'failure', 'exit']

export class EventRateLimiter {
  #tokens = BURST
  #refilledMs = 0
  #suppressed = 0
  #reportedMs = Number.NEGATIVE_INFINITY

  admit(event: LabEvent, nowMs: number): boolean {
    this.#tokens = Math.min(BURST, this.#tokens + ((nowMs - this.#refilledMs) / 1000) * PER_SECOND)
    this.#refilledMs = nowMs
    if (NEVER_SUPPRESSED.includes(event.type) || event.failed === true) return true
    if (this.#tokens < 1) {
      this.#suppressed++
      return false
    }
    this.#tokens--
    return true
  }

  /** Returns the number of suppressed events and resets it. Returns 0 instead if a count was reported very recently. */
  takeSuppressedCount(nowMs: number): number {
    if (this.#suppressed === 0 || nowMs - this.#reportedMs < REPORT_INTERVAL_MS) return 0
    const count = this.#suppressed
    this.#suppressed = 0
    this.#reportedMs = nowMs
    return count
  }
}
