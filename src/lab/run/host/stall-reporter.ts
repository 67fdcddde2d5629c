/** Emits the stalls of the lab and its nodes. Every process notices a pause of the whole computer, but it is reported only once. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { EventStream } from '../recording/event-stream.ts'
import { formatStall, STALL_REPORT_DELAY_MS, type ThreadStall, wasContinuedWithin } from './stall-detector.ts'

/** A node's stall of this length may be part of a pause, so its report waits until the lab knows whether it was suspended too. */
const MIN_PAUSE_MS = 1_000

export class StallReporter {
  readonly #events: Pick<EventStream, 'emit'>
  readonly #ending: AbortSignal
  #lastPauseMs = 0

  constructor(events: Pick<EventStream, 'emit'>, ending: AbortSignal) {
    this.#events = events
    this.#ending = ending
  }

  onLabStall({ ms, stopped, labMs, endNs }: ThreadStall): void {
    if (this.#ending.aborted) return
    if (stopped) this.#lastPauseMs = ms
    const text = stopped ? `the lab or your computer was suspended for ${(ms / 1000).toFixed(1)} s` : formatStall(ms, 'the lab')
    this.#events.emit('stall', text, { where: 'lab', ms, labMs, endNs, ...(stopped && { stopped }) })
  }

  onNodeStall(node: EndpointId, { ms, labMs }: Pick<ThreadStall, 'ms' | 'labMs'>): void {
    const report = (): void => {
      const isPartOfPause = wasContinuedWithin(ms) && ms < this.#lastPauseMs + MIN_PAUSE_MS
      if (!isPartOfPause && !this.#ending.aborted) this.#events.emit('stall', formatStall(ms, node), { where: node, ms, labMs })
    }
    if (ms < MIN_PAUSE_MS) report()
    else setTimeout(() => setImmediate(report), STALL_REPORT_DELAY_MS)
  }
}
