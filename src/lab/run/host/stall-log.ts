/** Keeps what is needed to decide whether a stall explains a failure: a run's stalls, and when its faults allowed no service. */
import type { LabEvent } from '../../../events/event-types.ts'
import type { Stall } from '../../../report/result.ts'

const MAX_STALLS = 10_000

export class StallLog {
  readonly #stalls: Stall[] = []
  /** When the faults last allowed no service; infinite while that lasts. */
  #outageEndNs = Number.NEGATIVE_INFINITY

  onEvent(event: LabEvent): void {
    const { type, time, which, state, ms, endNs = time } = event
    if (type === 'stall' && typeof ms === 'number') this.#stalls.push(stallOf(event, Number(endNs)))
    if (this.#stalls.length > MAX_STALLS) this.#stalls.shift()
    if (type === 'health' && which === 'predicted')
      this.#outageEndNs = state === 'unhealthy' ? Number.POSITIVE_INFINITY : Math.min(this.#outageEndNs, time)
  }

  /** Returns the stalls that ended from this time on. */
  since(ns: number): readonly Stall[] {
    return this.#stalls.filter(({ time }) => time >= ns)
  }

  wasOutagePredictedSince(ns: number): boolean {
    return this.#outageEndNs > ns
  }
}

export function stallOf({ ms, where, stopped, labMs }: LabEvent, time: number): Stall {
  return { time, ms: Number(ms), where: String(where), ...(stopped === true && { stopped }), ...(typeof labMs === 'number' && { labMs }) }
}
