/** Measures how long each node has run since an event elsewhere. Pauses are excluded, because a paused node cannot react. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { SECOND } from '../../../protocol/time.ts'

/**
 * A longer gap between two steps of a node counts as a pause, not as running time. A running node steps at least twice in this interval.
 */
const MAX_STEP_GAP_US = SECOND

export class RunningTimeTracker {
  readonly #clocks = new Map<EndpointId, { nowUs: number; runningUs: number }>()
  /** Each node's running time at the moment of each marked event. */
  readonly #marks = new Map<string, ReadonlyMap<EndpointId, number>>()

  /** Records that the node took a step at `nowUs`, a time on its own clock. */
  stepped(node: EndpointId, nowUs: number): void {
    const clock = this.#clocks.get(node)
    if (clock === undefined) {
      this.#clocks.set(node, { nowUs, runningUs: 0 })
      return
    }
    clock.runningUs += Math.min(MAX_STEP_GAP_US, Math.max(0, nowUs - clock.nowUs))
    clock.nowUs = nowUs
  }

  mark(event: string): void {
    this.#marks.set(event, new Map([...this.#clocks].map(([node, { runningUs }]) => [node, runningUs])))
  }

  /** Returns the node's running time since the event, or infinity if the event never happened. */
  since(event: string, node: EndpointId): number {
    const mark = this.#marks.get(event)
    return mark === undefined ? Number.POSITIVE_INFINITY : (this.#clocks.get(node)?.runningUs ?? 0) - (mark.get(node) ?? 0)
  }
}
