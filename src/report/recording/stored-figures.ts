/** The figures that only the stored results of releases up to 0.9.0 have. */
import type { LoadShortfall } from '../../events/load-shortfall-types.ts'

/** The requests that were sent, and the latencies of those with an answer. */
export interface StoredRequests {
  readonly total: number
  readonly served: number
  readonly p50Ms: number | null
  readonly p99Ms: number | null
  /** Absent in the releases that did not measure availability. */
  readonly measuredMs?: number
}

export interface StoredFigures {
  readonly requests?: StoredRequests
  readonly shortfall?: LoadShortfall
}

export function describeShortfall({ dueP99Ms, isDueP99LowerBound, p99Ms, unsent, wantedRate, reachedRate }: LoadShortfall): string {
  const due = dueP99Ms === null ? '' : `p99 ${dueP99Ms.toFixed(1)} ms from when each request was due, `
  const rate = `${reachedRate} of ${wantedRate} a second sent${unsent === 0 ? '' : `, ${unsent} never`}`
  const bound = isDueP99LowerBound ? ' That p99 is a lower bound, since over 1 % of the requests were never served.' : ''
  const plain = p99Ms === null ? '' : ` The successful requests alone have a p99 of ${p99Ms.toFixed(1)} ms.`
  return `Requests had to wait: ${due}${rate}.${bound}${plain}`
}
