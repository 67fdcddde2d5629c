/**
 * Defines `Driver`, the interface between the lab and one kind of node: how such nodes are started, how their messages travel, and how
 * clients reach them. `Mode.driver` names a driver in `drivers/registry.ts`. Each run opens its own.
 */

import type { LauncherContext, NodeLauncher } from '../cluster/node-handle.ts'
import type { MemberHosts } from '../events/event-types.ts'
import type { LinkUsage } from '../network/tcp/link-usage.ts'
import type { Network, TransitReport } from '../network/types.ts'
import type { ClientAnswer } from '../protocol/cluster-view.ts'
import type { EndpointId, InspectQuery } from '../protocol/machine.ts'
import type { Mode, Settings } from '../protocol/mode.ts'
import type { Span } from '../report/outage.ts'
import type { SyncMode } from '../runtime/process/ipc-messages.ts'
import type { Credentials } from '../secrets/credentials.ts'
import type { Secrets } from '../secrets/secrets.ts'
import type { ReadonlyTrail, TimedEntry } from '../util/event-trail.ts'
import type { RunClock } from '../util/io/run-clock.ts'
import type { ClientConnection, ConnectionOptions, ProbeConnection, ProbeConnectionOptions } from '../workload/client-connection.ts'
import type { LoadGenerator, LoadOptions, LoadPlan, OperationSource } from '../workload/types.ts'
import type { Operator } from './operator.ts'

export interface DriverOptions {
  readonly mode: Mode
  /** The number of nodes that the run starts with. */
  readonly nodes: number
  readonly settings: Settings
  readonly seed: string
  /** The run folder. */
  readonly runDir: string
  /** A random number that identifies the run. */
  readonly runId: number
  readonly clock: RunClock
  /** The known values of the run, which are masked in what its programs print. */
  readonly credentials?: Credentials
  /** A deliberate bug, or `none` (the default). It applies to `bugNodes`, by default all nodes. */
  readonly bug?: string
  readonly bugNodes?: readonly EndpointId[]
  readonly sync: SyncMode
  /** The clients that exist from the start, such as the prompt's first client and the health probe. */
  readonly endpoints?: readonly EndpointId[]
  /** Overrides the program and arguments of a node. */
  readonly command?: readonly string[]
}

/** Where a program outside the lab can reach a node. */
export interface AccessPoint {
  /** A node or helper, or `writer` for the address that follows the primary. */
  readonly node: EndpointId
  /** The node to which the writer address leads now. */
  readonly leadsTo?: EndpointId
  /** A `host:port` of the relay, so that faults apply. */
  readonly address: string
  /** A shell command that connects the system's usual client, such as `psql`, to the address. */
  readonly command?: string
}

/** A limit on what the verdicts of a run can prove. */
export interface VerdictCaveat {
  /** Whether a `valid` verdict must become `unknown`. Otherwise the verdict only carries the text as a note. */
  readonly voidsValid: boolean
  readonly text: string
}

/** From a replaced primary's last write as the primary, until it could take no more. */
export interface Failover extends Span {
  readonly oldPrimary: EndpointId
}

/** What a client that always knows the primary has seen of it. */
export interface PrimaryRecord {
  /** The periods in which the primary took no write from the application's side of the network. */
  readonly outages: readonly Span[]
  readonly failovers: readonly Failover[]
}

/** How the copies of the application use one node. */
export interface ServerUse extends LinkUsage {
  readonly id: EndpointId
  readonly isPrimary: boolean
  /** Whether another node has replaced it as the primary. */
  readonly wasPrimary: boolean
  /** Whether it cannot answer the application, because it is dead, asleep or cut off. */
  readonly isSilent: boolean
}

export interface LogLine {
  /** Nanoseconds since the run began. */
  readonly time: number
  readonly copy: EndpointId
  readonly text: string
  /** The text without its numbers, which repetitions of a message share. */
  readonly shape: string
  /** Whether the line has one of the usual words of an error message. */
  readonly isError: boolean
}

/** One occurrence of a write's id in a request of the application. */
export interface SentId {
  readonly server: EndpointId
  /** When the server answered the request without an error, and its transaction had committed; null if that never happened. */
  readonly confirmedNs: number | null
}

/** What the application has sent to the servers. */
export interface ApplicationTraffic {
  /** Also empty if the application encodes its ids, as with Base64. */
  sendsOf(id: string): readonly SentId[]
  /** When it sent each request, in order. Pings, handshakes and the requests of its start do not count. */
  readonly requestsNs: readonly number[]
  /** The size of those that differ from all earlier ones in more than numbers. */
  readonly novelBytes: number
  /** Whether it has ever subscribed, or used a command that waits for jobs. */
  readonly awaitsJobs: boolean
}

/** How a command of the application ended. */
export interface ApplicationExit {
  /** Null if a signal ended it. */
  readonly code: number | null
  /** The line with which its runtime reported an uncaught error, if there is one. */
  readonly error: string | undefined
  /** The end of its output, without secrets. */
  readonly lastLines: readonly string[]
}

/** What the driver has seen of the application, apart from its answers. */
export interface ApplicationRecord {
  /** How long the first start of the application took. */
  readonly startMs: number
  servers(): Promise<readonly ServerUse[]>
  /** Returns a sample of its output, without secrets. */
  log(): readonly LogLine[]
  /** Undefined if the lab does not know the servers' protocol. */
  readonly traffic: ApplicationTraffic | undefined
  /** The latest time that a copy ended by itself. */
  readonly lastExit: ApplicationExit | undefined
}

/** A shell line that runs as a client. */
export interface ScriptRequest {
  readonly script: string
  readonly client: EndpointId
  readonly cwd: string
  /** Added to the environment, beside the servers' addresses. */
  readonly variables: Readonly<Record<string, string>>
  /** The user's variables that this line gets, beside those of the run. */
  readonly passEnv?: readonly string[]
  /** Receives the whole standard output, without the standard error. */
  onStdout?(chunk: Buffer): void
  /** Kills the shell and its descendants. */
  readonly signal: AbortSignal
}

export interface ScriptExit {
  /** Null if a signal ended the shell. */
  readonly code: number | null
  readonly signal: string | null
  /** The end of the standard output and the standard error. */
  readonly output: string
}

/** A thread or process that should be running, and sends heartbeats (`RunClock.beat`). */
export interface AwaitedProcess {
  /** The name with which the clock was shared. */
  readonly name: string
  /** The dilated time at which it was started or resumed. */
  readonly sinceMs: number
  readonly pid?: number | undefined
}

/** A line of a server's standard output or standard error. It may hold secrets. */
export interface ServerLogLine extends TimedEntry {
  readonly node: EndpointId
  readonly text: string
}

/** What real servers show of their steps. */
export interface ServerProgress {
  /** Returns the log of all incarnations of the server. */
  logOf(id: EndpointId): ReadonlyTrail<ServerLogLine>
  /** See `TrafficTurns`. */
  turnsBetween(a: EndpointId, b: EndpointId): ReadonlyTrail<TimedEntry>
}

export interface Driver {
  /** The ids of the nodes that the run starts with. */
  readonly nodes: readonly EndpointId[]
  readonly network: Network
  /** Called once, before any connection is opened. */
  createLauncher(context: LauncherContext): NodeLauncher
  /** Opens the connection of one client, for the prompt or for the load. */
  connect(options: ConnectionOptions): Promise<ClientConnection>
  connectProbe(options: ProbeConnectionOptions): Promise<ProbeConnection>
  /** See `ClusterInspector.inspectClients`. Omitted if the clients are no state machines. */
  inspectClients?(query: InspectQuery): Promise<readonly ClientAnswer[]>
  /** Runs a load in the driver's own way. If omitted, the load runs in the main thread, over connections from `connect`. */
  startLoad?(plan: LoadPlan, options: LoadOptions): Promise<LoadGenerator>
  /**
   * Returns the operation sources of a load in the main thread: one for each of `plan.clients`, in that order. If omitted, the load uses the
   * lab's key-value operations.
   */
  createOperationSources?(plan: LoadPlan, options: LoadOptions): readonly OperationSource[]
  /**
   * Does an operator's share of `recover`, after the faults are undone, such as rejoining an old primary. Resolves to a phrase for each
   * action: `rejoined n1`.
   */
  repair?(): Promise<readonly string[]>
  readonly operator?: Operator | undefined
  readonly progress?: ServerProgress
  readonly alarmingLines?: AlarmingLines | undefined
  /** What the servers' program gave as its version, without secrets. Set once the cluster has started, if the program told it. */
  readonly serverVersion?: string | undefined
  /** The IP addresses of real servers and their helpers. */
  readonly hosts?: Readonly<Record<EndpointId, MemberHosts>>
  /** The password that the nodes of this run require. The prompt shows it, and recorded events and results do not. */
  readonly password?: string
  /** That password, and the secrets of an application's login. */
  readonly secrets?: Secrets
  /** Returns the addresses at which outside programs reach the nodes. For faults, their connections count as those of `client`. */
  accessPoints?(client: EndpointId): Promise<readonly AccessPoint[]>
  /** The single servers that run for the application beside the nodes. No fault reaches them. */
  readonly otherStores?: readonly { readonly name: string; readonly clientCommand: string | undefined }[]
  /** Returns the variables that tell an application the nodes' addresses and password. For faults, it counts as `caller` there. */
  environment?(caller: EndpointId): Promise<Readonly<Record<string, string>>>
  /** Runs a shell line with the client's `environment`. Resolves when the shell and all its descendants have ended. */
  runScript?(request: ScriptRequest): Promise<ScriptExit>
  /** Starts a crashed command of an application's copy again. Resolves to false if the copy has ended or restarted since the crash. */
  restartCommand?(id: EndpointId, command: string): Promise<boolean>
  /** Gives the next start of an application's copy this much more time to become ready. */
  extendNextStart?(id: EndpointId, ms: number): void
  /** Lets the connections that the lab's own process makes to advertised addresses count as those of `caller`. */
  addInProcessCaller?(caller: EndpointId): void
  /** Set if a cut drops the TCP packets of users' programs: see `PacketLoss`. */
  readonly packetLoss?: { readonly caveat: string | null; awaitRetransmissions(signal: AbortSignal): Promise<void> }
  /** Set if an application writes to servers that have one primary. */
  readonly primaryRecord?: PrimaryRecord | undefined
  /** Set if the run has an application. */
  readonly applicationRecord?: ApplicationRecord | undefined
  /** Waits until a restarted member serves, and the cluster has caught up. Resolves to null, or to what was lacking at the timeout. */
  awaitService?(id: EndpointId, timeoutMs: number, signal: AbortSignal): Promise<string | null>
  /** Waits until the final reads may begin. Resolves to null, or to the reason if the nodes have not settled in time. */
  settle?(signal: AbortSignal): Promise<string | null>
  /** Called before each verdict. Resolves to null if the faults have reached all traffic, as far as the driver can tell. */
  verdictCaveat?(): Promise<VerdictCaveat | null>
  /** Lists all that lab time waits for. Only our own runtime has this member, and the next three. */
  awaitedProcesses?(): readonly AwaitedProcess[]
  /** For slow motion: see `UdpRelay`. */
  setTransitTime?(ms: number): Promise<void>
  transitReport?(): Promise<TransitReport>
  dropInFlight?(id: number): Promise<boolean>
  /** Closes the network and whatever else the driver holds. The nodes have been killed, and the connections closed. */
  close(): Promise<void>
}

/** The lines of the servers' logs that have words such as `CRITICAL`: their number, and the first, without secrets. */
export interface AlarmingLines {
  count: number
  readonly node: EndpointId
  readonly first: string
}
