/** The cluster's health over time. Times are nanoseconds since the run began. */
import {
  type ClosedHealthInterval,
  healthIntervalsSince,
  type OpenHealthInterval,
  pushHealthInterval,
} from '../../events/health-intervals.ts'
import type { HealthState } from '../../protocol/mode.ts'

export class HealthTimeline {
  #intervals: readonly OpenHealthInterval[] = []

  /** The retained state changes, oldest first. */
  get all(): readonly OpenHealthInterval[] {
    return this.#intervals.map(({ state, fromNs }) => ({ state, fromNs }))
  }

  push(state: HealthState, fromNs: number): void {
    this.#intervals = pushHealthInterval(this.#intervals, state, fromNs)
  }

  /** Makes `since` list the current interval, however short it turns out to be. */
  keepCurrent(): void {
    const current = this.#intervals.at(-1)
    if (current !== undefined) this.#intervals = this.#intervals.with(-1, { ...current, isKept: true })
  }

  since(sinceNs: number, nowNs: number): ClosedHealthInterval[] {
    return healthIntervalsSince(this.#intervals, sinceNs, nowNs)
  }
}
