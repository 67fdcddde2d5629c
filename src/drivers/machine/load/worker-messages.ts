/** Messages between the main thread and the load worker. */

import type { ClientAnswer } from '../../../protocol/cluster-view.ts'
import type { EndpointId, InspectQuery, MachineEvent } from '../../../protocol/machine.ts'
import type { EventOrigin, Settings } from '../../../protocol/mode.ts'
import type { ModeHandle } from '../../../protocol/mode-handle.ts'
import type { Addresses } from '../../../runtime/process/udp/udp-event-loop.ts'
import type { SharedClock } from '../../../util/io/run-clock.ts'
import type { SlowHandler } from '../../../util/io/user-code-timer.ts'
import type { LoadChange, LoadPlan, LoadReport } from '../../../workload/types.ts'

export interface LoadWorkerData {
  readonly plan: LoadPlan
  readonly mode: ModeHandle
  readonly bug: string
  readonly settings: Settings
  readonly nodes: readonly EndpointId[]
  readonly epoch: number
  readonly runId: number
  readonly sharedClock: SharedClock
}

export type ToLoadWorker =
  /** The addresses for an endpoint: in answer to `connect`, and whenever another endpoint joins or leaves. */
  | { readonly type: 'addresses'; readonly id: EndpointId; readonly addresses: Addresses }
  | { readonly type: 'refused'; readonly id: EndpointId; readonly why: string }
  | { readonly type: 'reach'; readonly id: EndpointId; readonly nodes: readonly EndpointId[] | null }
  | { readonly type: 'set'; readonly name: string; readonly value: string }
  | { readonly type: 'change'; readonly change: LoadChange }
  | { readonly type: 'inspect'; readonly query: InspectQuery }
  | { readonly type: 'stop' }

export type FromLoadWorker =
  /** Asks the main thread to register this socket with the network. */
  | { readonly type: 'connect'; readonly id: EndpointId; readonly port: number }
  | { readonly type: 'started' }
  | { readonly type: 'slow-handler'; readonly id: EndpointId; readonly handler: SlowHandler }
  | { readonly type: 'event'; readonly origin: EventOrigin; readonly event: MachineEvent }
  | { readonly type: 'inspected'; readonly answers: readonly ClientAnswer[] }
  | { readonly type: 'report'; readonly report: LoadReport }
  /** Sent when no operation is in flight. It repeats the last `report` message. */
  | { readonly type: 'stopped'; readonly report: LoadReport }
