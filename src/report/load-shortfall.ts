/** Judges and words the figures of a load that fell behind its rate. */
import type { LoadShortfall } from '../events/load-shortfall-types.ts'

/** Two latencies differ much if one is this many times the other, and this much longer. */
const [MUCH_RATIO, MUCH_MS] = [2, 50]

export function differsMuch(latencyMs: number | null, dueLatencyMs: number | null): boolean {
  return dueLatencyMs !== null && dueLatencyMs >= Math.max(MUCH_RATIO * (latencyMs ?? 0), (latencyMs ?? 0) + MUCH_MS)
}

export function describeShortfall(shortfall: LoadShortfall): string {
  const { dueP99Ms } = shortfall
  const due = dueP99Ms === null ? '' : `p99 ${dueP99Ms.toFixed(1)} ms from when each request was due, `
  return `${due}${describeRate(shortfall)}`
}

export function describeRate({ unsent, wantedRate, reachedRate }: LoadShortfall): string {
  return `${reachedRate} of ${wantedRate} a second sent${unsent === 0 ? '' : `, ${unsent} never`}`
}

export function describeBothLatencies(shortfall: LoadShortfall): string {
  const bound = shortfall.isDueP99LowerBound ? ' That p99 is a lower bound, since over 1 % of the requests were never served.' : ''
  const plain = shortfall.p99Ms === null ? '' : ` The successful requests alone have a p99 of ${shortfall.p99Ms.toFixed(1)} ms.`
  return `Requests had to wait: ${describeShortfall(shortfall)}.${bound}${plain}`
}
