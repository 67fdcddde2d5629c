/** The interface of a mode's own multi-step faults, for states that independent random faults hardly ever reach. */
import type { EndpointId, Operation, OperationResult } from '../../protocol/machine.ts'
import type { Situation } from '../../protocol/situations.ts'
import type { FaultScriptContext } from './leader-fault-scripts.ts'

export type ClientRequest = Pick<Operation, 'f' | 'key' | 'value' | 'via' | 'options'>

/** The client that sends administrative requests. Its operations are left out of the history. */
export const ADMIN_CLIENT: EndpointId = 'c80'

/** Makes a client send a request now; the client is created if it is new. Returns false if the client is still waiting for an answer. */
export type SendRequest = (
  client: EndpointId,
  request: ClientRequest,
  timeoutUs: number,
  done?: (result: OperationResult) => void,
) => boolean

export interface FaultScript extends FaultScriptContext {
  /** The process whose rare situation (`on`) triggered this fault; null if the fault was drawn at random, or no process was running. */
  readonly trigger: EndpointId | null
  readonly ask: SendRequest
  /** Schedules an undo step. Unlike with `after`, other scripted faults may begin meanwhile. */
  undoAfter(us: number, undo: () => void): void
}

/**
 * A mode's multi-step fault; one runs at a time. When the fault phase ends, remaining steps are dropped and all is healed and restarted.
 */
export interface ScriptedFault {
  /** The fault's weight in the random mix, on the scale of `Scenario.faults`. */
  readonly weight?: number
  /** The situation that triggers the fault, right after the step in which it occurs. */
  readonly on?: Situation
  /** The probability that the situation `on` triggers the fault. Default 0.5. */
  readonly chance?: number
  /** Starts the fault. Returns a line for the trace, or null if the cluster's state does not allow it. */
  play(script: FaultScript): string | null
}
