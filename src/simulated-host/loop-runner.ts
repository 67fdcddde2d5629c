/** Drives the event loop from the real one. The pace never changes the order of events. */
import type { EventLoop } from './event-loop.ts'
import type { Platform } from './platform.ts'

/** The number of events after which the real event loop gets a turn, as for ctrl-C. */
const MAX_BATCH = 512
const MIN_BATCH = 4
const MAX_SLEEP_MS = 10
/** In real time, a computer that falls further behind than this stays behind, instead of racing to catch up. */
const MAX_LAG_US = 250_000

/** As fast as possible, in step with real time, or only as far as `advanceTo` asks. */
export type Pace = 'fast' | 'real-time' | 'on-request'

export class LoopRunner {
  /** Whether an event of this computer, or one of its microtasks, runs now. */
  isInEvent = false
  readonly #loop: EventLoop
  readonly #platform: Platform
  readonly #pace: Pace
  #holds = 0
  #isScheduled = false
  #isStopped = false
  #queued = 0
  #batch = MIN_BATCH
  #hasRunOut = false
  #untilUs: number
  #onAdvanced = (): void => {}
  /** The real time, in microseconds, minus the virtual time. */
  #offsetUs: number

  constructor(loop: EventLoop, platform: Platform, pace: Pace) {
    this.#loop = loop
    this.#platform = platform
    this.#pace = pace
    this.#untilUs = pace === 'on-request' ? 0 : Number.POSITIVE_INFINITY
    this.#offsetUs = platform.realNowMs() * 1_000
    this.#wake()
  }

  /** Resolves when all events up to this time have run, and the clock stands at it. */
  advanceTo(untilUs: number): Promise<void> {
    this.#untilUs = untilUs
    this.#wake()
    return new Promise((resolve) => {
      this.#onAdvanced = resolve
    })
  }

  /** Stops virtual time until the returned function is called. */
  hold(): () => void {
    this.#holds++
    return () => {
      this.#holds--
      this.#wake()
    }
  }

  stop(): void {
    this.#isStopped = true
  }

  get #mayRun(): boolean {
    return this.#holds === 0 && !this.#isStopped
  }

  #wake(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    this.#platform.nextTask(this.#startBatch)
  }

  readonly #startBatch = (): void => {
    this.#isScheduled = this.#mayRun
    if (!this.#mayRun) return
    if (this.#pace === 'real-time') {
      const realUs = this.#platform.realNowMs() * 1_000
      this.#offsetUs = Math.max(this.#offsetUs, realUs - this.#loop.nowUs - MAX_LAG_US)
      this.#untilUs = Math.floor(realUs - this.#offsetUs)
    }
    this.#hasRunOut = false
    for (; this.#queued <= this.#batch; this.#queued++) this.#platform.nextTask(this.#turn)
  }

  /** The last turn of a batch runs no event. It gives the thread back to the code outside, which runs as the main task. */
  readonly #turn = (): void => {
    const isLast = --this.#queued === 0
    this.isInEvent = true
    if (!isLast && !this.#hasRunOut && this.#mayRun && this.#loop.step(this.#untilUs)) return
    this.isInEvent = false
    this.#loop.current = this.#loop.main
    this.#hasRunOut ||= !isLast
    if (isLast) this.#endBatch()
  }

  #endBatch(): void {
    this.#batch = this.#hasRunOut ? Math.max(MIN_BATCH, this.#batch / 2) : Math.min(MAX_BATCH, this.#batch * 2)
    const { nextUs } = this.#loop
    if (!this.#mayRun || (nextUs <= this.#untilUs && Number.isFinite(nextUs))) {
      this.#startBatch()
      return
    }
    if (this.#pace !== 'fast') this.#loop.nowUs = Math.max(this.#loop.nowUs, this.#untilUs)
    if (this.#pace === 'on-request') {
      this.#isScheduled = false
      this.#onAdvanced()
    } else this.#platform.sleep(Math.min(MAX_SLEEP_MS, (nextUs - this.#loop.nowUs) / 1_000), this.#startBatch)
  }
}
