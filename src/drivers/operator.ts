/** What an operator can do to real servers. The driver runs the commands, and the lab stops and starts the nodes. */
import type { EndpointId } from '../protocol/machine.ts'

export type MemberChange = 'leave' | 'join'

/** The name of the command that completes a `join` once the node runs. No action has a space in its name. */
export const AFTER_START = 'join after-start'

export interface ActionRequest {
  /** An action, a `MemberChange`, or `AFTER_START`. */
  readonly name: string
  readonly node: EndpointId
  readonly other: EndpointId
  readonly number: number
}

/** A request with the values that the lab finds only when the command begins. */
export interface ActionCall extends ActionRequest {
  readonly key: string
  /** Null if the command does not name the leader. */
  readonly leader: EndpointId | null
  /** The client whose network faults apply if the command calls a front. */
  readonly client: EndpointId
}

export interface ActionExit {
  /** Null if the program was killed: at its time limit, by the signal, or at the end of the run. */
  readonly code: number | null
  /** Without secrets. */
  readonly output: string
}

export interface Operator {
  /**
   * The nodes that are no certain members. One is `leaving` until its `leave` has succeeded, and keeps its data so long. It is then `out`
   * until its `join` has succeeded. Clients avoid both.
   */
  readonly absent: Map<EndpointId, 'leaving' | 'out'>
  /** Returns the nodes whose role has this action or change. */
  nodesWith(name: string): readonly EndpointId[]
  /** Returns the other nodes of a node's role. */
  peersOf(id: EndpointId): readonly EndpointId[]
  /** Whether the node's server must run during the change. */
  needsServer(change: MemberChange, id: EndpointId): boolean
  /** Whether the command names the leader. */
  needsLeader(request: ActionRequest): boolean
  run(call: ActionCall, signal: AbortSignal): Promise<ActionExit>
  /** Gives a stopped node the files of a new one. */
  reset(id: EndpointId): Promise<void>
}
