/** Emits the stalls of the lab and its nodes. Every process notices a pause of the whole computer, but it is reported only once. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { SlowHandler } from '../../../util/io/user-code-timer.ts'
import type { EventStream } from '../recording/event-stream.ts'
import { formatStall, STALL_REPORT_DELAY_MS, type ThreadStall, wasContinuedWithin } from './stall-detector.ts'

/** A node's stall of this length may be part of a pause, so its report waits until the lab knows whether it was suspended too. */
const MIN_PAUSE_MS = 1_000

export class StallReporter {
  readonly #events: Pick<EventStream, 'emit'>
  readonly #ending: AbortSignal
  readonly #slowProcesses = new Set<EndpointId>()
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

  /** Names each process once, since a slow handler is usually slow each time. */
  onSlowHandler(who: EndpointId, { ms, isWaitKnown }: SlowHandler): void {
    if (this.#ending.aborted || this.#slowProcesses.has(who) || wasContinuedWithin(ms)) return
    this.#slowProcesses.add(who)
    this.#events.emit('note', `a handler of ${who} took ${ms} ms, which counts as lab time`, { code: 'slow-handler', isWaitKnown })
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
