/** Messages between the relay benchmark and its two worker threads. */

export type RelayWorkerRole = 'bare-relay' | 'traffic' | 'tcp-traffic' | 'udp-traffic'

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

/**
 * A request to the TCP traffic generator. `listen` starts its echo server. `run` makes each connection send a message and await its echo,
 * again and again, and is answered with the round trips per second.
 */
export type TcpTrafficRequest = { readonly host: string; readonly port: number } & (
  | { readonly type: 'listen' }
  | { readonly type: 'run'; readonly connections: number; readonly bytes: number; readonly ms: number }
)

/**
 * A request to the UDP traffic generator. `listen` starts its echo server. `run` sends one ping after another from a socket that is bound
 * to the host `from`, and is answered with the median round trip in milliseconds.
 */
export type UdpTrafficRequest = { readonly host: string; readonly port: number } & (
  | { readonly type: 'listen' }
  | { readonly type: 'run'; readonly from: string; readonly ms: number }
)
