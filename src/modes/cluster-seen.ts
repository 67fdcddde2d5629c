/** The cluster as a mode is told of it: what its nodes said last, and which faults are in force. */
import type { EndpointId, InspectQuery } from '../machine/contract.ts'

/** Settings after presets and defaults, as text, keyed by name; every setting of the mode is there. */
export type Settings = Readonly<Record<string, string>>

/** What the faults in force mean, in the mode's eyes (predicted health). */
export interface FaultView {
  readonly members: readonly EndpointId[]
  readonly settings: Settings
  /** What the nodes themselves said last: a mode whose members or map change reads them there. */
  readonly nodes: readonly NodeView[]
  /** Processes beside the nodes (`Mode.helpers`), of every kind, that are dead, asleep or not back yet. */
  readonly helpersDown: readonly EndpointId[]
  /** A node or helper that runs, is awake, and has not lost its disk. */
  up(id: EndpointId): boolean
  /** Messages from one reach the other: no fault cuts or holds this direction. */
  open(from: EndpointId, to: EndpointId): boolean
  /** Both directions of the link are open. */
  linked(a: EndpointId, b: EndpointId): boolean
  /** A delay, loss, rate, clock or disk rule is in force somewhere: a prediction is uncertain. */
  readonly bent: boolean
}

export type HealthState = 'healthy' | 'degraded' | 'unhealthy'

export interface PredictedHealth {
  readonly state: HealthState
  readonly uncertain: boolean
  /** How many more nodes may fail, in the worst choice, before it is unhealthy. */
  readonly spare: number
  /** At most ten words. */
  readonly why: string
}

/** A state that the cluster does not leave by itself. `why` names the command that helps. */
export interface DeadEnd {
  readonly code: string
  readonly why: string
}

/** A node as the lab sees it from outside: its last status, and whether the process lives. */
export interface NodeView {
  readonly id: EndpointId
  readonly state: 'live' | 'asleep' | 'dead' | 'restarting'
  /** The mode's own `inspect({what:'status'})`, or null when none came yet from this incarnation. */
  readonly status: unknown
  /** How old the status is, in milliseconds. */
  readonly statusAgeMs: number
  /** Of a node that is dead or starts again: what it said last, while its disk is sure to hold what it spoke of. */
  readonly lastStatus?: unknown
}

/** How far a node is that leaves. */
export interface Departure {
  /** Nobody needs it any more, and it takes nothing more: its process may end. */
  readonly done: boolean
  /** Who has to answer first: those that are to have what it keeps, and members that have not heard that it left. */
  readonly waitsFor: readonly EndpointId[]
}

/** What a mode's commands, key subjects and checks may ask of the running cluster. Everything is read; only `operate` changes anything. */
export interface ClusterPort {
  /** Now, without asking; `refresh` asks every live node first. */
  nodes(): readonly NodeView[]
  refresh(): Promise<readonly NodeView[]>
  readonly settings: Settings
  /** The node's own answer; null from one that is not live or does not answer. */
  inspect(node: EndpointId, query: InspectQuery): Promise<unknown>
}
