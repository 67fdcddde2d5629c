/** What releases up to 0.9.0 recorded about a load that fell behind its rate. Only their run folders have it. */
export interface LoadShortfall {
  /** The p99 from when each request was due. Null if there were too few requests. */
  readonly dueP99Ms: number | null
  /** Set if over 1 % of the requests were never served. */
  readonly isDueP99LowerBound?: boolean
  /** The p99 from the sending of each request. */
  readonly p99Ms: number | null
  readonly unsent: number
  /** The requests a second that the load was to send, and that it sent. */
  readonly wantedRate: number
  readonly reachedRate: number
}
