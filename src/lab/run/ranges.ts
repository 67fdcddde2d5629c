/** A value that is known only as a range, because a load could not send every request when it was due. */

export interface ValueRange {
  readonly low: number
  readonly high: number
  /** Why the value is not known exactly, and what to do. */
  readonly why: string
  /** Set for a latency whose ends do not differ much. A calm load has such delays too. */
  readonly isSlight?: boolean
}

/** Two latencies differ much if one is this many times the other, and this much longer. */
const [MUCH_RATIO, MUCH_MS] = [2, 50]

export function differsMuch(lowMs: number, highMs: number): boolean {
  return highMs >= Math.max(MUCH_RATIO * lowMs, lowMs + MUCH_MS)
}
