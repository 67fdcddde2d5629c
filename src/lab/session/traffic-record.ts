/** Remembers when each link last carried a message, so that `save` can leave out a fault of idle links. */
import type { SampleEvent } from '../../events/event-types.ts'
import type { LabEvent } from '../../language/answer-types.ts'
import { linkName, type SeenTraffic } from '../../language/lab-file/saved/session-types.ts'

type Sample<Type> = LabEvent & Extract<SampleEvent, { type: Type }>

export class TrafficRecord implements SeenTraffic {
  reportedMs = Number.NEGATIVE_INFINITY
  readonly usedMs = new Map<string, number>()
  /** Since when each message is reported as it departs. Infinite at full speed. */
  #slowSinceMs = Number.POSITIVE_INFINITY
  /** The start of the time that the next report covers. */
  #periodStartMs = 0

  onEvent(event: LabEvent): void {
    if (event.type === 'speed') {
      const isSlow = (event as Sample<'speed'>).speed < 1
      this.#slowSinceMs = isSlow ? Math.min(this.#slowSinceMs, event.time / 1e6) : Number.POSITIVE_INFINITY
    }
    if (event.type === 'departures')
      for (const message of (event as Sample<'departures'>).messages) this.usedMs.set(linkName(message), event.time / 1e6)
    if (event.type !== 'traffic') return
    const { time, links, left = 0 } = event as Sample<'traffic'>
    // A report that omits links does not show that any link is idle.
    if (left === 0) this.reportedMs = time / 1e6
    const fromMs = this.#periodStartMs
    this.#periodStartMs = time / 1e6
    for (const [from, to] of links) {
      const name = linkName({ from, to })
      const hasExactTime = this.#slowSinceMs <= fromMs && (this.usedMs.get(name) ?? 0) > fromMs
      if (!hasExactTime) this.usedMs.set(name, time / 1e6)
    }
  }
}
