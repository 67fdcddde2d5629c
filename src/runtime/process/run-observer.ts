/**
 * Lets the page see every datagram and every turn of a node. That works because in its build, the simulated nodes and the relay share
 * this module; a real process never has an observer. An observer must not read the lab's clock, which would change the run.
 */
import type { EndpointId, InspectQuery } from '../../protocol/machine.ts'
import type { NodeProgress } from '../../protocol/node-progress.ts'
import type { WatchedKey } from './ipc-messages.ts'

export interface ObservedNode {
  readonly status: unknown
  readonly progress: NodeProgress
  readonly copy: WatchedKey | null
  /** Answers from the node's state at the time of the call. */
  inspect(query: InspectQuery): unknown
}

export interface ObservedDatagram {
  readonly from: EndpointId
  readonly to: EndpointId
  /** The bytes are valid only during the call. */
  readonly bytes: Uint8Array
  /** The delay that its link gives it. */
  readonly delayMs: number
  readonly isDropped: boolean
}

export interface RunObserver {
  /** The datagram has entered its link. One that the link holds back is not reported. */
  onDatagram(datagram: ObservedDatagram): void
  /** A process has sent a datagram, or has read a valid one. The bytes are valid only during the call. */
  onSend?(from: EndpointId, to: EndpointId, bytes: Uint8Array): void
  onReceive?(from: EndpointId, to: EndpointId, bytes: Uint8Array): void
  /** `read` computes the node's state after the turn. `isElected` is set if the turn has made the node a leader. */
  onTurn(id: EndpointId, read: () => ObservedNode, isElected: boolean): void
}

export const observation: { observer: RunObserver | null } = { observer: null }
