/**
 * Records whether the cluster has confirmed the limit that the faults set on its health. Until it has, an observed state that is worse
 * than the probe's is only an assumption.
 */
import type { HealthState } from '../../protocol/mode.ts'
import type { HealthLimit } from './client-outlook.ts'
import { isWorse, type ObservedHealth } from './health-rules.ts'
import { type FinishedOperation, isUnserved } from './operation-evidence.ts'

/** A period in which the observed state came from the faults alone. Times are nanoseconds since the run began. */
export interface Assumption extends ObservedHealth {
  readonly fromNs: number
  /** Null while the period lasts. */
  toNs: number | null
  /** Whether an operation or the probe has shown this state later, under the same limit. */
  isConfirmed: boolean
  /** Whether the limit predicts that writes fail. The other limits only restate a fault, such as a cut link of a client. */
  readonly isPrediction: boolean
}

const MAX_ASSUMPTIONS = 1_000

export class LimitEvidence {
  #limit: HealthLimit | null = null
  #isConfirmed = false
  readonly #assumptions: Assumption[] = []
  /** The assumptions that were made under the current limit, and wait for an operation. */
  #unconfirmed: Assumption[] = []

  /** The latest assumptions, oldest first. */
  get assumptions(): readonly Assumption[] {
    return this.#assumptions
  }

  addOperation(operation: FinishedOperation, defaultTimeoutMs: number): void {
    const { error, startMs, endMs } = operation
    // With its default timeout, a success that took this long would have been a failure.
    const isLate = error === null && endMs - startMs >= defaultTimeoutMs
    if (this.#limit === null || !(isUnserved(operation) || isLate)) return
    this.#isConfirmed = true
    for (const assumption of this.#unconfirmed.splice(0)) assumption.isConfirmed = true
  }

  /** Call with each evaluation. Returns the best health that clients can get, worded by what is known about it. */
  update(limit: HealthLimit | null, { probed, writesSucceed, nowNs }: Observation): ObservedHealth | null {
    if (limit?.state !== this.#limit?.state) [this.#isConfirmed, this.#unconfirmed] = [false, []]
    this.#limit = limit
    const health = limit === null ? null : this.#healthUnder(limit, writesSucceed)
    const assumed = health !== null && !this.#isConfirmed && isWorse(health.state, probed) ? health : null
    const latest = this.#assumptions.at(-1)
    if (latest?.toNs === null) {
      if (latest.state === assumed?.state && this.#unconfirmed.includes(latest)) return health
      latest.toNs = nowNs
      latest.isConfirmed ||= !isWorse(latest.state, probed)
    }
    if (assumed === null) return health
    const isPrediction = limit?.unconfirmedWhy !== undefined
    const assumption: Assumption = { ...assumed, fromNs: nowNs, toNs: null, isConfirmed: false, isPrediction }
    for (const list of [this.#assumptions, this.#unconfirmed]) if (list.push(assumption) > MAX_ASSUMPTIONS) list.shift()
    return health
  }

  #healthUnder({ state, why, unconfirmedWhy = why }: HealthLimit, writesSucceed: boolean): ObservedHealth {
    // A write that succeeds all the same, as with a long `timeout=`, shows that some service is left.
    if (writesSucceed) return { state: 'degraded', why: unconfirmedWhy === why ? why : `${unconfirmedWhy}, but one succeeded` }
    return { state, why: this.#isConfirmed ? why : unconfirmedWhy }
  }
}

interface Observation {
  /** The state that the probe and the known failures show. */
  readonly probed: HealthState
  readonly writesSucceed: boolean
  readonly nowNs: number
}
