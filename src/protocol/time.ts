/** Time units for the state machines, which count in integer microseconds: `MS` is a millisecond and `SECOND` a second. */
export const MS = 1_000
export const SECOND = 1_000_000

/** How long a client waits for an operation without `timeout=`. */
export const DEFAULT_OPERATION_TIMEOUT_MS = 3_000

/** Returns 1 in the first minute, 2 in the second, and so on. Limits on the work of a simulated run grow with it. */
export function minutesBegun(us: number): number {
  return 1 + Math.floor(us / (60 * SECOND))
}
