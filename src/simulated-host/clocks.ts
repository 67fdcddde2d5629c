/** The clocks of a simulated computer. They stand still while code computes. */

import type { EventLoop } from './event-loop.ts'
import type { Timing } from './timing.ts'

/** The wall clock at the start: 2030-01-01. Protocols put wall time into messages, so it must be the same in every run. */
const EPOCH_MS = 1_893_456_000_000

/**
 * Under fixed timing, `performance.now()` counts from here. Its readings then have the same floating-point exponent for 18 hours, so a
 * deadline is rounded the same way whenever a run starts.
 */
const FIXED_ORIGIN_MS = 2 ** 26

export interface Clocks {
  readonly Date: unknown
  readonly performance: { now(): number }
  uptime(): number
  readonly hrtime: { bigint(): bigint }
  reset(): void
}

/** `onRead` is called at each reading of `performance.now()` or `uptime()`, which is how a long computation watches its deadline. */
export function createClocks(loop: EventLoop, timing: Timing, onRead: () => void): Clocks {
  const wallMs = (): number => EPOCH_MS + Math.floor(loop.taskNowUs / 1_000)
  const now = (): number => {
    onRead()
    return (loop.nowUs + (timing.isFixed ? FIXED_ORIGIN_MS * 1_000 : 0)) / 1_000
  }
  let lastNs = 0
  return {
    Date: new Proxy(Date, {
      construct: (target, args, subclass) => Reflect.construct(target, args.length === 0 ? [wallMs()] : args, subclass),
      get: (target, name) => (name === 'now' ? wallMs : Reflect.get(target, name)),
    }),
    performance: { now },
    uptime: () => now() / 1_000,
    hrtime: {
      // No two readings are equal, as on a real clock. A history orders its operations by them.
      bigint() {
        lastNs = Math.max(lastNs + 1, loop.nowUs * 1_000)
        return BigInt(lastNs)
      },
    },
    reset() {
      lastNs = 0
    },
  }
}
