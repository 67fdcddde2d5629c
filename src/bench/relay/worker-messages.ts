/** Messages between the network shim benchmark and its two worker threads. */

export type RelayWorkerRole = 'bare-relay' | 'traffic'

/** Tells the baseline relay to forward to these real ports. The reply is their virtual ports, in the same order. */
export interface ForwardRequest {
  readonly realPorts: readonly number[]
}

/** To the traffic generator: `open` creates endpoints and replies with their real ports; `run` makes each ping the next. */
export type TrafficRequest =
  | { readonly type: 'open'; readonly endpoints: number }
  | {
      readonly type: 'run'
      readonly virtualPorts: readonly number[]
      readonly ms: number
      /** Total pings per second, or 0 for a closed loop. */
      readonly perSecond: number
    }

export interface TrafficResult {
  readonly roundTripsPerSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
}
