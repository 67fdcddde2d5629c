/** Messages between the benchmark's main thread and its client worker. */
import type { EndpointId } from '../../protocol/machine.ts'
import type { Settings } from '../../protocol/mode.ts'
import type { Addresses } from '../../runtime/process/udp/udp-event-loop.ts'
import type { ClosedLoopResult } from '../measurement/closed-loop.ts'

export type BenchOperation = 'put' | 'get'

export interface KvClientsData {
  readonly mode: string
  readonly settings: Settings
  readonly nodes: readonly EndpointId[]
  readonly runId: number
  readonly clients: readonly EndpointId[]
  readonly keys: number
  /** Minimum length, in bytes, of the values that the clients write. */
  readonly valueBytes: number
}

export type ToKvClients =
  /** The current endpoint addresses, sent when the client has connected and whenever an endpoint joins or leaves. */
  | { readonly type: 'addresses'; readonly id: EndpointId; readonly addresses: Addresses }
  /** Makes the first `clients` clients send operation `f` back to back for `ms`. Runs must not overlap. */
  | { readonly type: 'run'; readonly f: BenchOperation; readonly clients: number; readonly ms: number }

export type FromKvClients =
  /** Asks the main thread to attach a client's socket to the network. */
  | { readonly type: 'connect'; readonly id: EndpointId; readonly port: number }
  | { readonly type: 'open' }
  | { readonly type: 'result'; readonly result: ClosedLoopResult }
