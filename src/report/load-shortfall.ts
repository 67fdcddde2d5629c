/** The figures of a load that fell behind its rate. Its plain latencies then leave out most of the waiting. */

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

export function describeShortfall({ dueP99Ms, unsent, wantedRate, reachedRate }: LoadShortfall): string {
  const due = dueP99Ms === null ? '' : `p99 ${dueP99Ms.toFixed(1)} ms from when each request was due, `
  return `${due}${reachedRate} of ${wantedRate} a second sent${unsent === 0 ? '' : `, ${unsent} never`}`
}

export function describeBothLatencies(shortfall: LoadShortfall): string {
  const plain = shortfall.p99Ms === null ? '' : ` The successful requests alone have a p99 of ${shortfall.p99Ms.toFixed(1)} ms.`
  return `Requests had to wait: ${describeShortfall(shortfall)}.${plain}`
}
