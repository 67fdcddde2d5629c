/**
 * A timeout in dilated time that restarts if this process stalls. After a stall, Node fires timers before it reads input, so a plain timeout
 * could expire although the reply has arrived.
 */
import type { RunClock } from '../../util/io/run-clock.ts'

/** A timer that fires this much too late indicates a stall. */
const STALL_THRESHOLD_MS = 50
/** Limits the restarts, so that the timeout also expires on a machine that stalls constantly. */
const MAX_STALLS = 20

/** Calls `onTimeout` after `ms`, and returns a cancel function. */
export function setStallAwareTimeout(clock: Pick<RunClock, 'steadyMs'>, ms: number, onTimeout: () => void): () => void {
  let stalls = 0
  let timer: NodeJS.Timeout | undefined
  const waitUntil = (dueMs: number, waitMs: number): void => {
    timer = setTimeout(() => {
      const lateMs = clock.steadyMs() - dueMs
      if (lateMs <= -1) waitUntil(dueMs, -lateMs)
      else if (lateMs > STALL_THRESHOLD_MS && stalls++ < MAX_STALLS) waitUntil(clock.steadyMs() + ms, ms)
      else onTimeout()
    }, waitMs)
  }
  waitUntil(clock.steadyMs() + ms, ms)
  return () => clearTimeout(timer)
}
