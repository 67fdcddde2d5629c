/** The interfaces through which the supervisor (`Cluster`) starts and controls the processes of nodes. A driver implements them. */
import type { FatalLine } from '../protocol/fatal-line.ts'
import type { Control, EndpointId, MachineEvent, ProcessQuery } from '../protocol/machine.ts'
import type { ClockFault, DiskFault, HostStatus, WatchedKey } from '../runtime/process/ipc-messages.ts'
import type { DataFolder } from './data-files.ts'
import type { StartProcess } from './process/execa-spawn.ts'
import type { OrphanWatchdog } from './process/orphan-watchdog.ts'
import type { NodeExit, SupervisedProcess } from './process/supervised-process.ts'

/** An event that a cluster emits. `time` is in nanoseconds since the run began. */
export type ClusterEvent =
  | {
      readonly type: 'node'
      readonly time: number
      readonly node: EndpointId
      readonly incarnation?: number
      /** Whether the event is the first in its message from the node. */
      readonly startsMessage?: boolean
      readonly event: MachineEvent
    }
  /** A process exited without being killed by the lab. With `command`, only that command of an application's copy has, and the copy goes on. */
  | {
      readonly type: 'exit'
      readonly time: number
      readonly node: EndpointId
      readonly reason: 'halted' | 'crashed'
      readonly why: string
      readonly command?: string
      readonly fatal?: FatalLine
    }
  /** A node's event loop was blocked for `ms`, of which the machine took `labMs` in lab time. */
  | { readonly type: 'stall'; readonly time: number; readonly node: EndpointId; readonly ms: number; readonly labMs: number }
  | { readonly type: 'watchdog'; readonly time: number; readonly why: string }

/** The last status that a process sent, and its arrival time (`RunClock.steadyMs`). */
export interface StatusReport {
  readonly status: unknown
  /** The process metrics; null until the first periodic status report. */
  readonly host: HostStatus | null
  readonly atMs: number
  /** The node's copy of the key that the user is watching (see `watchKey`), or null. */
  readonly copy: WatchedKey | null
}

export interface StopRequest {
  /** How long the server may take to exit. Default: its own limit. */
  readonly graceMs: number | undefined
  /** Ends the grace period. */
  readonly abort: AbortSignal
  onSignal(id: EndpointId, signal: NodeJS.Signals): void
}

export interface StopOutcome {
  readonly id: EndpointId
  readonly signal: NodeJS.Signals
  readonly graceMs: number
  /** A server that is `overdue` or `interrupted` has got SIGKILL. One that has `failed` has exited with an error. */
  readonly ending: { readonly kind: 'clean' | 'overdue' | 'interrupted' } | { readonly kind: 'failed'; readonly exit: string }
}

/** Controls one incarnation of a node. Each restart gets a new handle. The members added here need the node's cooperation. */
export interface NodeHandle extends SupervisedProcess {
  readonly lastReport?: StatusReport | null
  /** Whether the node has got its stop signal. It may still serve, but need not. */
  readonly isStopping?: boolean
  /** Sends the node's stop signal, and resolves when it has exited; to null if it did not run. Only a real server has such a signal. */
  stop?(request: StopRequest): Promise<StopOutcome | null>
  /** Queries the node's state. Resolves to null on timeout, or if the node is paused or dead. */
  inspect?(query: ProcessQuery, timeoutMs: number): Promise<unknown>
  /** Updates `lastReport` now, without waiting for the periodic report. */
  refresh?(timeoutMs: number): Promise<void>
  setClock?(clock: ClockFault): void
  setDisk?(disk: DiskFault): void
  /** Passes an input to the node's state machine. */
  control?(control: Control): void
}

/** What a launcher knows about the node or helper process that it starts. */
export interface NodeSpec {
  readonly id: EndpointId
  readonly role: 'node' | 'helper'
  /** The number of this start of the node, from 1. */
  readonly incarnation: number
  /** The node's data folder, which exists; null for a helper process without a disk. */
  readonly dataDir: string | null
  /** The file to which the node's log output is appended. Its folder exists. */
  readonly logFile: string
  /** Whether the node was added to a running cluster. */
  readonly joined: boolean
  /** Whether the node must be told that its disk was wiped. */
  readonly lostDisk: boolean
  readonly clock: ClockFault
  readonly disk: DiskFault
}

/** The supervisor's services for a launcher. */
export interface LauncherContext {
  readonly start: StartProcess
  /** The wrapper command (from `deathSignalPrefix`) that makes the kernel kill a node when the lab dies. May be empty. */
  readonly prefix: readonly string[]
  /** Kills the registered processes and process groups if the lab dies. A handle registers its own, and removes them when they end. */
  readonly watchdog: Pick<OrphanWatchdog, 'add' | 'remove' | 'addGroup' | 'removeGroup'>
  /** Returns the current nodes, without helper processes. */
  nodes(): readonly EndpointId[]
  emit(event: ClusterEvent): void
  /** Kills the node if it runs, calls `whileStopped`, and starts the node again. No other command touches the node in between. */
  restart(id: EndpointId, whileStopped?: () => Promise<void>): Promise<void>
}

/** Power cuts of programs that write their files themselves. */
export interface PowerCuts {
  /** Resolves to null if they work on this computer. */
  whyImpossible(): Promise<string | null>
  /** Removes what a dead member has not synced, and resolves to the number of bytes. */
  dropUnsynced(folder: DataFolder): Promise<number>
}

/**
 * Starts nodes. For each start the supervisor calls `spawn`, `NodeHandle.started`, `attach` and `release`, and kills the node if one of
 * them fails. When a cluster opens, no node is released until all are attached.
 */
export interface NodeLauncher<Handle extends NodeHandle = NodeHandle> {
  /** Runs once while the cluster opens, concurrently with the first spawns. `ids` are all nodes and helper processes. */
  prepare?(ids: readonly EndpointId[]): Promise<void>
  /** Whether a data folder in which a node has run has since lost that node's files, through no command of the lab. */
  detectLostDisk?(dataDir: string): boolean
  /** Spawns the node's process. The handle must call `onExit` once, when `exited` resolves. */
  spawn(node: NodeSpec, onExit: (exit: NodeExit) => void): Handle
  /** Connects a started process to the network. */
  attach?(node: NodeSpec, handle: Handle): Promise<void>
  /** Lets the node begin its work, and makes the handle `live`. Rejects with NodeDidNotStart if the node does not respond. */
  release(node: NodeSpec, handle: Handle): void | Promise<void>
  /** Runs once, when all nodes of a new cluster are released: the place for a cluster-wide bootstrap. A rejection fails the start. */
  onAllStarted?(): Promise<void>
  /** Disconnects a node from the network after the supervisor has killed it. */
  detach?(id: EndpointId): Promise<void>
  /** Erases the data of a killed node, if the launcher manages the data folders itself. */
  wipe?(id: EndpointId): Promise<void>
  /** Returns a member's data folder, if the launcher manages the data folders itself. */
  dataFolderOf?(id: EndpointId): DataFolder
  /** Called when the fault `restore` has written a member's files. */
  onFilesRestored?(id: EndpointId): void
  /** Set, with `dataFolderOf`, if the nodes do not use our own write-ahead log. */
  readonly powerCuts?: PowerCuts
  /** Ends the nodes in an orderly way when the cluster closes. The supervisor then kills any that are left. */
  shutDown?(): Promise<void>
  /** Called with the pids of all running nodes whenever one starts or exits. */
  onPidsChanged?(pids: readonly number[]): void
  /** Announces that a node was added or, with `removed`, retired. Resolves when the live processes know. */
  onMembershipChanged?(removed?: EndpointId): Promise<void>
  /** Changes a live setting on all running nodes and on those started later. */
  set?(name: string, value: string): void
  /** Makes every node include its copy of this key in its status reports. */
  watchKey?(key: string): void
}
