/** The figures of a load that fell behind its rate. Its plain latencies then leave out most of the waiting. */
import { plural } from '../util/plural.ts'

/** Two latencies differ much if one is this many times the other, and this much longer. */
const [MUCH_RATIO, MUCH_MS] = [2, 50]

export interface LoadShortfall {
  /** The p99 from the sending of each request, and from when it was due. Null if there are too few requests. */
  readonly p99Ms: number | null
  readonly dueP99Ms: number | null
  /** The requests that were due and never sent. */
  readonly unsent: number
  /** Requests a second, on average. */
  readonly wantedRate: number
  readonly reachedRate: number
}

export function differsMuch(latencyMs: number | null, dueLatencyMs: number | null): boolean {
  return dueLatencyMs !== null && dueLatencyMs >= Math.max(MUCH_RATIO * (latencyMs ?? 0), (latencyMs ?? 0) + MUCH_MS)
}

export function describeShortfall({ p99Ms, dueP99Ms, unsent, wantedRate, reachedRate }: LoadShortfall): string {
  const never = unsent === 0 ? '' : `, and never sent ${plural(unsent, 'request')}`
  const rate = `the load fell behind: it reached ${reachedRate} of ${wantedRate} requests a second${never}`
  if (dueP99Ms === null) return rate
  const plain = p99Ms === null ? '' : `, not ${p99Ms.toFixed(1)} ms`
  return `${rate}. Counted from when each was due, p99 is ${dueP99Ms.toFixed(1)} ms${plain}`
}
