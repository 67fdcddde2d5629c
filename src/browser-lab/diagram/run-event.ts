/** What the worker reports of a run for the space-time diagram. */
import type { EndpointId } from '../../protocol/machine.ts'

/** The worker and the page keep at most this many events. */
export const MAX_RUN_EVENTS = 4_000

export type RunEventBody =
  /** `message` numbers the messages of the session. `endsHandshake` marks a reply that only tells a client the node's incarnation. */
  | {
      readonly kind: 'send'
      readonly process: EndpointId
      readonly to: EndpointId
      readonly message: number
      readonly label: string
      readonly endsHandshake?: true
      /** Messages with the same value are repeats, although their labels differ, as the replies to a retried request may. */
      readonly series?: string
    }
  | { readonly kind: 'receive'; readonly process: EndpointId; readonly message: number }
  | { readonly kind: 'loss'; readonly message: number }
  /** A node has counted this message for a quorum. */
  | { readonly kind: 'counted'; readonly message: number }
  | {
      readonly kind: 'invoke' | 'complete' | 'crash' | 'sleep' | 'restart' | 'elected'
      readonly process: EndpointId
      readonly text: string
    }
  /** An event of the whole cluster. `sides` are those of a fault of the network. */
  | { readonly kind: 'fault' | 'recover' | 'note'; readonly text: string; readonly sides?: readonly (readonly EndpointId[])[] | undefined }
  /** A condition that a helper reports has become true, or is true no longer. */
  | { readonly kind: 'condition'; readonly text: string; readonly holds: boolean }
  /** A new cluster has replaced the old one. */
  | { readonly kind: 'reset' }

export interface EventTimes {
  /** Virtual time, which orders the events and finds their moments. No `speed` affects it, so it is never shown. */
  readonly atMs: number
  /** Lab time, which begins again with each cluster. */
  readonly labMs: number
}

export type RunEvent = RunEventBody & EventTimes
