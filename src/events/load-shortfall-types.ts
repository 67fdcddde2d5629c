/** The figures of a load that fell behind its rate. Its plain latencies then leave out most of the waiting. */

export interface DueLatency {
  /** The p99 from when each request was due. Null if there are too few requests. */
  readonly dueP99Ms: number | null
  /** Set if over 1 % of the requests were never served. They count in `dueP99Ms` only until the load was next served. */
  readonly isDueP99LowerBound?: boolean
}

export interface LoadShortfall extends DueLatency {
  /** The p99 from the sending of each request. Null if there are too few requests. */
  readonly p99Ms: number | null
  /** The requests that were due and never sent. */
  readonly unsent: number
  /** The requests a second that the load was to send, on average. */
  readonly wantedRate: number
  /** The rate that it reached. */
  readonly reachedRate: number
}
