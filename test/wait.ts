/** Waits for a state. A wait has no deadline of its own, so that a slow machine only takes longer. */
import { setTimeout as pause } from 'node:timers/promises'
import { vi } from 'vitest'
import { HANG_MS } from './hang-limit.ts'

const POLLING = { timeout: HANG_MS, interval: 5 }

/** Repeats an assertion until it holds. */
export function eventually<T>(assertion: () => T | Promise<T>, interval = POLLING.interval): Promise<T> {
  return vi.waitFor(assertion, { ...POLLING, interval })
}

/** Returns the first result of `probe` that is neither false nor undefined. An error of the probe ends the wait. */
export async function until<T>(what: string, probe: () => T | undefined | false | Promise<T | undefined | false>): Promise<T> {
  const endMs = performance.now() + HANG_MS
  while (performance.now() < endMs) {
    const found = await probe()
    if (found !== undefined && found !== false) return found
    await pause(POLLING.interval)
  }
  throw new Error(`never came: ${what}`)
}

/** Like `until`, for a probe whose every falsy result means "not yet". */
export function whenTrue<T>(probe: () => T | Promise<T>, interval = POLLING.interval): Promise<T> {
  return vi.waitUntil(probe, { ...POLLING, interval })
}
