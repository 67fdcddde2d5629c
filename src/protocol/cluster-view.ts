/** The read-only information about a cluster that the lab gives a mode: the nodes' latest statuses and the active faults. */

import type { EndpointId, InspectQuery, MachineEvent } from './machine.ts'
import type { Signatures } from './signatures.ts'

/** All settings of the mode as text, by name, after defaults and presets are applied. */
export type Settings = Readonly<Record<string, string>>

/** The active faults, from which a mode predicts the cluster's health. */
export interface FaultView {
  readonly members: readonly EndpointId[]
  readonly settings: Settings
  /** The nodes' latest statuses. Modes whose members or shard map can change read the current ones from these statuses. */
  readonly nodes: readonly NodeView[]
  /** The latest statuses of the helper processes, where the caller has them. */
  readonly helpers?: readonly NodeView[]
  /** The helper processes, such as controllers or load balancers, that are dead, paused or still restarting. */
  readonly helpersDown: readonly EndpointId[]
  /** Whether the node or helper process is running, is not paused, and has not lost its disk. */
  isUp(id: EndpointId): boolean
  /** Whether messages pass in this direction: the link is neither blocked nor held, and does not lose them all. */
  isOpen(from: EndpointId, to: EndpointId): boolean
  /** Whether the link is open in both directions. */
  isLinked(a: EndpointId, b: EndpointId): boolean
  /** Whether any link impairment, clock fault or disk fault is active, which makes a prediction uncertain. */
  readonly isImpaired: boolean
}

export type HealthState = 'healthy' | 'degraded' | 'unhealthy'
export const HEALTH_STATES: readonly HealthState[] = ['healthy', 'degraded', 'unhealthy']

export interface PredictedHealth {
  readonly state: HealthState
  readonly uncertain: boolean
  /** Number of further node failures that the cluster survives in the worst case; negative if the mode cannot tell. */
  readonly spare: number
  /** The reason for the predicted health, in at most ten words. */
  readonly why: string
  /** Set where the state does not tell which writes an outage spares: `all` if it hits only reads, and `none` even if reads may work. */
  readonly writes?: 'all' | 'some' | 'none'
}

/** A timeout of the protocol that a delay between two nodes can exceed. */
export interface ProtocolTimeout {
  readonly setting: string
  readonly ms: number
  /** What must finish in this time, such as `a round trip`. */
  readonly awaits: string
  readonly roundTrips: number
  /** Set if a node treats a peer that is this slow as unreachable. */
  readonly breaksLink?: boolean
}

/** A cluster state that needs the user's help to recover from. `why` is a message that names the command to use. */
export interface DeadEnd {
  readonly code: string
  /** The command that leads out of it, such as `reset`. */
  readonly remedy?: string
  readonly why: string
}

/** A node as the lab sees it: its process state and its latest status. */
export interface NodeView {
  readonly id: EndpointId
  readonly state: 'live' | 'asleep' | 'dead' | 'restarting'
  /** The node's response to `inspect({what:'status'})`, or null if this incarnation has not reported yet. */
  readonly status: unknown
  readonly statusAgeMs: number
  /** The last status that a dead or restarting node reported. It is kept only while it is certain to match what is on the node's disk. */
  readonly lastStatus?: unknown
  /** How the node lies, as typed after `lie`: `censor=c1`. Omitted while it is honest. */
  readonly lie?: string
}

/** The progress of a node that is leaving the cluster. */
export interface LeaveProgress {
  /** Whether the node has handed off everything and accepts nothing new, so that its process may end. */
  readonly done: boolean
  /** The nodes that the leaving node waits for: recipients of its data, and members that have not yet learned that it left. */
  readonly waitsFor: readonly EndpointId[]
}

/** Read-only access to the running cluster, for a mode's commands, `expect` queries about keys, and live checks. */
export interface ClusterInspector {
  /** Returns the nodes with their cached statuses. To get fresh statuses from every live node, use `refresh`. */
  nodes(): readonly NodeView[]
  refresh(): Promise<readonly NodeView[]>
  readonly settings: Settings
  /** Returns the lab's wall clock, which no clock fault changes, in milliseconds since 1970. */
  wallMs?(): number
  /** Verifies the signatures that the run's processes make. */
  readonly signatures?: Signatures
  /** Queries one node. Resolves to null if the node is not live or does not respond. */
  inspect(node: EndpointId, query: InspectQuery): Promise<unknown>
  /** Returns the helper processes with their cached statuses. */
  helpers?(): readonly NodeView[]
  /** Returns the clients that have been used at the prompt. `inspect` can query them too. */
  clients?(): readonly EndpointId[]
  /** Queries every running client, also those of the load and the health probe. Their earlier events have then reached the observer. */
  inspectClients?(query: InspectQuery): Promise<readonly ClientAnswer[]>
  /** Reads the write-ahead log of a dead or paused process; null if it is unreadable. An unchanged log is the same array each time. */
  stoppedLog?(id: EndpointId): Promise<readonly Uint8Array[] | null>
  /** What `ModeObservers.createRunObserver` returned for this run. */
  readonly observer?: RunObserver | undefined
}

export interface ClientAnswer {
  readonly id: EndpointId
  readonly answer: unknown
}

/** The process that an event comes from, and when the lab learned of it, in milliseconds since the start of the run. */
export interface EventOrigin {
  readonly id: EndpointId
  readonly incarnation: number
  readonly atMs: number
  /** Whether the event is the first in its message from a node. */
  readonly startsMessage?: boolean | undefined
}

/** Receives the events of all processes of one live run, clients included. */
export interface RunObserver {
  /** Whether the mode's subjects use an earlier state of this process if it does not answer. */
  hasStateOf?(id: EndpointId): boolean
  /** Gets a process's log as a resumed run found it, before the process starts. The log is null if it cannot be read. */
  onResume?(id: EndpointId, log: readonly Uint8Array[] | null): void
  onWipe?(id: EndpointId): void
  onEvent(origin: EventOrigin, event: MachineEvent): void
  /** Called when a process has died, perhaps more than once. */
  onCrash(origin: EventOrigin): void
}
