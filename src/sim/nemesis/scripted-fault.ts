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
  /**
   * The process that triggered this fault by reaching the situation `ScriptedFault.on`; null for a random start, or if no process was
   * running.
   */
  readonly trigger: EndpointId | null
  readonly ask: SendRequest
  /** Schedules an undo step. Unlike with `after`, other scripted faults may begin meanwhile. */
  undoAfter(us: number, undo: () => void): void
}

/**
 * A mode-specific multi-step fault; only one runs at a time. When faults end, its remaining steps are dropped and the cluster is restored.
 */
export interface ScriptedFault {
  /** How often this fault is picked at random, relative to the weights in `Scenario.faults`. */
  readonly weight?: number
  /** The situation that triggers the fault, right after the step in which it occurs. */
  readonly on?: Situation
  /** The probability that the situation `on` triggers the fault. Default 0.5. */
  readonly chance?: number
  /** Starts the fault. Returns a line for the trace, or null if the cluster's state does not allow it. */
  play(script: FaultScript): string | null
}
