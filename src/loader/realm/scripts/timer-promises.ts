/** `node:timers/promises`, on the timers of the event loop. */
import type { EventEmitter } from 'node:events'
import { type Abortable, abortError, nothing, on, onAbort } from './events.ts'

export interface TimerFunctions {
  setTimeout(callback: () => void, ms?: number): unknown
  setInterval(callback: () => void, ms?: number): unknown
  setImmediate(callback: () => void): unknown
  clearTimeout(handle: unknown): void
  clearInterval(handle: unknown): void
  clearImmediate(handle: unknown): void
}

function wait(start: (wake: () => void) => unknown, cancel: (handle: unknown) => void, value: unknown, { signal }: Abortable = {}) {
  if (signal?.aborted) return Promise.reject(abortError(signal))
  let unlisten = nothing
  const promise = new Promise((resolve, reject) => {
    // The timer is named after this function, and saved schedules hold that name.
    const sleep = (): void => resolve(value)
    const handle = start(sleep)
    unlisten = onAbort(signal, (error) => {
      cancel(handle)
      reject(error)
    })
  })
  // With a signal, Node's promise settles one microtask after that of `finally`.
  return signal === undefined ? promise : promise.finally(unlisten).then()
}

export function createTimerPromises(timers: TimerFunctions, Emitter: typeof EventEmitter) {
  const setTimeout = (ms?: number, value?: unknown, options?: Abortable) =>
    wait((wake) => timers.setTimeout(wake, ms), timers.clearTimeout, value, options)
  const setImmediate = (value?: unknown, options?: Abortable) => wait(timers.setImmediate, timers.clearImmediate, value, options)
  return {
    setTimeout,
    setImmediate,
    async *setInterval(ms?: number, value?: unknown, options?: Abortable) {
      const emitter = new Emitter()
      const ticks = on(emitter, 'tick', options)
      const interval = timers.setInterval(() => emitter.emit('tick'), ms)
      try {
        for await (const _ of ticks) yield value
      } finally {
        timers.clearInterval(interval)
      }
    },
    scheduler: {
      wait: (ms: number, options?: Abortable) => setTimeout(ms, undefined, options),
      yield: () => setImmediate(),
    },
  }
}
