/** The figures of the table that compares configurations: for the whole run, for each period, and by the zone of the client. */
import type { LatencyName } from '../util/percentile.ts'

export const DEFAULT_TABLE_LATENCIES: readonly LatencyName[] = ['p50', 'p99']

export interface Latency {
  /** The value of the statistic. */
  readonly ms: number
  /** Set if the statistic falls among requests that were never served. They count with the time until their client was next served. */
  readonly isLowerBound?: true
}

/** Counted from when each request was due. A statistic is absent if it has too few requests. */
export type Latencies = Readonly<Partial<Record<LatencyName, Latency>>>

export interface AnomalyCount {
  /** The number of cases. Null if the history cannot tell. */
  readonly count: number | null
  /** The number of cases that the history proves. */
  readonly atLeast: number
}

export interface Figures {
  /** The requests that were due, also those that were never sent. Null if some had no due time, as at `rate=max`. */
  readonly due: number | null
  /** The requests that were sent. */
  readonly sent: number
  /** The requests that were served. */
  readonly served: number
  /**
   * The latencies, from when each request was due. A statistic is absent if it has too few requests. `all` also covers the requests that
   * are neither reads nor writes of a key, such as `lock`.
   */
  readonly latency: Readonly<Record<'read' | 'write' | 'all', Latencies>>
  /** The stale reads. Absent without key-value operations. */
  readonly staleReads?: AnomalyCount | undefined
  /** The lost writes. Absent without key-value operations. */
  readonly lostWrites?: AnomalyCount | undefined
}

export interface PeriodFigures extends Figures {
  /** The period's name. Null for the whole run. */
  readonly name: string | null
  /** Set if the lab ended early, or its history reached the size limit, before the period was over. The table marks that with `*`. */
  readonly isPartial: boolean
  /** The figures of the clients in each zone. Empty without zones. */
  readonly zones: readonly (Figures & { readonly zone: string })[]
}

export interface RunFigures {
  /** The figures of the whole run. */
  readonly whole: PeriodFigures
  /** The figures of each period, in the order of their first beginning. */
  readonly periods: readonly PeriodFigures[]
  /** The statistics that the table shows. */
  readonly latencies: readonly LatencyName[]
  /** Set if a load gave up over 1 % of the requests that were due before the first fault. The table marks that with `!`. */
  readonly hasTooFewClients: boolean
}
