/** The figures of the table that compares configurations: for the whole run, for each period, and by the zone of the client. */
import type { LatencyName } from '../util/percentile.ts'

export const DEFAULT_TABLE_LATENCIES: readonly LatencyName[] = ['p50', 'p99']

export interface Latency {
  /** The value of the statistic, or the upper end of its range. */
  readonly ms: number
  /** The lower end of its range. Present if the load could not send every request when it was due. */
  readonly leastMs?: number
  /** Set if `ms` is only a lower bound, because requests without an answer may decide the statistic. */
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

export interface Service {
  /** The requests that were due, also those that were never sent. Null if some had no due time, as at `rate=max`. */
  readonly due: number | null
  /** The requests that were sent. A request and its retries are one. */
  readonly sent: number
  /** The requests that were answered within the deadline, counted from when they were due. */
  readonly served: number
  /** The further requests that might have been served, had the load sent them when they were due. */
  readonly undecided?: number
}

export interface Throughput {
  /** The answers that came in the period, whenever their requests were due. */
  readonly answers: number
  /** The requests that were due in the period, and never sent. */
  readonly unsent: number
  /** For how long a load ran in the period. */
  readonly seconds: number
}

export interface Figures extends Service {
  /** The same counts for the reads of keys. Absent without due times. */
  readonly reads?: Service
  /** The same counts for the writes. */
  readonly writes?: Service
  /** The answers, and the time in which they came. */
  readonly throughput?: Throughput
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
  /** The deadlines of the requests. Absent in the results of releases that counted an answer however late it came. */
  readonly deadlinesMs?: readonly number[]
}
