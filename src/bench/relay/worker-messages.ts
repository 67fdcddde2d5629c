/** Messages between the network shim benchmark and its two worker threads. */

export type RelayWorkerRole = 'bare-relay' | 'traffic'

/** Tells the baseline relay which endpoint ports to forward to. It replies with the relay port for each, in the same order. */
export interface ForwardRequest {
  readonly realPorts: readonly number[]
}

/** A request to the traffic generator. `open` creates endpoints and returns their ports; `run` makes each endpoint ping the next. */
export type TrafficRequest =
  | { readonly type: 'open'; readonly endpoints: number }
  | {
      readonly type: 'run'
      readonly virtualPorts: readonly number[]
      readonly ms: number
      /** Total pings per second, or 0 to send each ping as soon as an earlier one is answered. */
      readonly perSecond: number
    }

export interface TrafficResult {
  readonly roundTripsPerSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
}
