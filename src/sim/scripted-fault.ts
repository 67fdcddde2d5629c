/** A fault of several steps that a mode's trial brings along, for states that independent random faults hardly ever reach. */
import type { EndpointId, OperationResult } from '../machine/contract.ts'
import type { Situation } from '../machine/situations.ts'
import type { SceneOptions } from './scenes.ts'
import type { Ask } from './trial.ts'

/** The client that sends administrative requests. Its operations are left out of the history. */
export const ADMIN: EndpointId = 'c80'

/** Makes a client send a request now; the client is created if it is new. Returns false if the client is still waiting for an answer. */
export type SendRequest = (client: EndpointId, ask: Ask, timeoutUs: number, done?: (result: OperationResult) => void) => boolean

export interface FaultScript extends SceneOptions {
  /** The process that reached the situation `on`; null if the fault was drawn at a random time, or no process was running. */
  readonly trigger: EndpointId | null
  readonly ask: SendRequest
}

/** One scripted fault runs at a time. When the fault phase ends, its remaining steps are dropped and everything is healed and restarted. */
export interface ScriptedFault {
  /** Its weight in the random fault mix, on the scale of `Scenario.faults`. */
  readonly weight?: number
  /** It begins right after the step in which this situation occurs. */
  readonly on?: Situation
  /** The probability that `on` begins it; 0.5 by default. */
  readonly chance?: number
  /** Returns a line for the trace, or null if the cluster is in no state for this fault. */
  play(script: FaultScript): string | null
}
