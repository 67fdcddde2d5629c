/** Node's timers, in virtual time. */
import type { EventLoop, LoopEvent } from './event-loop.ts'
import type { Members } from './platform.ts'
import type { Timing } from './timing.ts'

/** One iteration of a real event loop. Without it, a loop of immediates that waits for a clock would never end. */
const IMMEDIATE_US = 15
/** Node sets a longer or invalid delay to 1 ms. */
const MAX_DELAY_MS = 2 ** 31 - 1

type Run = (...args: unknown[]) => void

/** A computer runs until it is stopped, so `unref` changes only what `hasRef` returns. */
class Timer {
  readonly #schedule: () => LoopEvent
  #event: LoopEvent
  #isCleared = false
  #hasRef = true

  constructor(schedule: () => LoopEvent) {
    this.#schedule = schedule
    this.#event = schedule()
  }

  refresh(): this {
    this.#event.run = null
    if (!this.#isCleared) this.#event = this.#schedule()
    return this
  }

  close(): void {
    this.#isCleared = true
    this.#event.run = null
  }

  [Symbol.dispose](): void {
    this.close()
  }

  hasRef(): boolean {
    return this.#hasRef
  }

  ref(): this {
    this.#hasRef = true
    return this
  }

  unref(): this {
    this.#hasRef = false
    return this
  }
}

export function createTimers(loop: EventLoop, timing: Timing): { readonly globals: Members; readonly promises: Members } {
  const timerOf = (run: () => void, ms = 1): Timer => {
    const { current } = loop
    const delayUs = ms >= 1 && ms <= MAX_DELAY_MS ? Math.trunc(ms) * 1_000 : 1_000
    return new Timer(() => loop.at(timing.timerUs(loop.taskNowUs + delayUs), run, current))
  }
  const bound = (run: Run, args: readonly unknown[]): Run => (args.length === 0 ? run : () => run(...args))
  const clear = (timer?: Timer | null): void => timer?.close()
  const globals = {
    setTimeout: (run: Run, ms?: number, ...args: unknown[]): Timer => timerOf(bound(run, args), ms),
    setInterval(run: Run, ms?: number, ...args: unknown[]): Timer {
      const timer: Timer = timerOf(() => {
        timer.refresh()
        run(...args)
      }, ms)
      return timer
    },
    setImmediate: (run: Run, ...args: unknown[]): Timer => new Timer(() => loop.after(IMMEDIATE_US, bound(run, args))),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
    queueMicrotask: (run: Run): void => queueMicrotask(() => loop.guard(run)),
  }
  const promises = {
    setTimeout: (ms?: number, value?: unknown, { signal }: { readonly signal?: AbortSignal } = {}): Promise<unknown> =>
      new Promise((resolve, reject) => {
        const abort = (): void => {
          timer.close()
          reject(
            Object.assign(new Error('The operation was aborted', { cause: signal?.reason }), { name: 'AbortError', code: 'ABORT_ERR' }),
          )
        }
        const timer = timerOf(() => {
          signal?.removeEventListener('abort', abort)
          resolve(value)
        }, ms)
        if (signal?.aborted === true) abort()
        else signal?.addEventListener('abort', abort, { once: true })
      }),
    setImmediate: (value?: unknown): Promise<unknown> => new Promise((resolve) => loop.after(IMMEDIATE_US, () => resolve(value))),
  }
  return { globals, promises }
}
