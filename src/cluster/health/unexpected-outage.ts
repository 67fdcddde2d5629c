/** Compares what the probe gets with the prediction. A prediction that is not certain never counts. */
import type { PredictedHealth } from '../../protocol/mode.ts'
import type { ObservedHealth } from './health-rules.ts'

/** A node that has not read its log after this time no longer explains an outage. */
const MAX_RECOVERY_MS = 30_000

/** Detects an outage that the active faults cannot explain. It is reported once, when it has lasted longer than a time limit. */
export class UnexpectedOutageDetector {
  readonly #boundMs: () => number
  #sinceMs: number | null = null
  #recoveryEndMs: number | null = null
  #reported = false

  /** `boundMs` is a function, because `set` may change the timeouts on which it depends. */
  constructor(boundMs: () => number) {
    this.#boundMs = boundMs
  }

  /** Restarts the outage timer. Called after a server stalled for lack of CPU, since the protocol is not to blame for that. */
  reset(): void {
    this.#sinceMs = null
  }

  /** Leaves a stall of the lab out of the outage's length. */
  discount(stallMs: number): void {
    if (this.#sinceMs !== null) this.#sinceMs += stallMs
  }

  /**
   * Returns a description of the unexpected outage when it first exceeds the time limit, and null otherwise. `isRecovering` says that a
   * restarted node still reads its log. That time depends on the machine, so it does not count.
   */
  check(nowMs: number, observed: ObservedHealth, predicted: PredictedHealth, isRecovering = false): string | null {
    if (observed.state !== 'unhealthy' || predicted.state === 'unhealthy' || predicted.uncertain) {
      this.#sinceMs = null
      this.#recoveryEndMs = null
      this.#reported = false
      return null
    }
    this.#recoveryEndMs ??= nowMs + MAX_RECOVERY_MS
    if (isRecovering && nowMs < this.#recoveryEndMs) this.reset()
    this.#sinceMs ??= nowMs
    const lastedMs = nowMs - this.#sinceMs
    if (this.#reported || lastedMs < this.#boundMs()) return null
    this.#reported = true
    return `unhealthy for ${(lastedMs / 1000).toFixed(1)} s, but with the current faults the cluster should be ${predicted.state} (${predicted.why})`
  }
}
