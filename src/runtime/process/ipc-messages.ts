/** Messages between the lab and a node process over the child's IPC channel. Protocol traffic never uses this channel. */

import type { StoredVersion } from '../../protocol/display-types.ts'
import type { Control, EndpointId, MachineEvent, ProcessQuery } from '../../protocol/machine.ts'
import type { Settings } from '../../protocol/mode.ts'
import type { NodeProgress } from '../../protocol/node-progress.ts'
import type { ProcessUsage } from '../../util/io/procfs.ts'
import type { SharedClock } from '../../util/io/run-clock.ts'
import type { SlowHandler } from '../../util/io/user-code-timer.ts'
import type { CoreCounters } from '../node/counters.ts'

/**
 * When a node fsyncs its log. `always`: before each reply that depends on a write. `batch`: the same, but writes are collected for 10 ms
 * first. `never`: only every 5 s.
 */
export type SyncMode = 'always' | 'batch' | 'never'

/** The one command-line argument of a node process, as JSON. */
export interface NodeConfig {
  readonly mode: string
  /** For a user-written protocol: the JSON file that holds its path and compiled code (`ModeSource`). */
  readonly sourceFile?: string
  readonly id: EndpointId
  /** Whether the process is a node or a helper that runs beside the nodes (`MachineMode.createHelper`). */
  readonly role: 'node' | 'helper'
  /** The cluster's initial members. The list includes this node, unless the node is joining a running cluster. */
  readonly members: readonly EndpointId[]
  readonly settings: Settings
  readonly bug: string
  readonly runId: number
  readonly incarnation: number
  readonly lostDisk: boolean
  readonly seed: string
  /** The seed that all processes of the run share, from which signing keys derive. Default: `seed`. */
  readonly runSeed?: string
  /** The existing folder for this node's write-ahead log; null for a helper without a disk. */
  readonly dataDir: string | null
  readonly sync: SyncMode
  /** Interval between status reports. Grows with the cluster size, so that the reports do not saturate the lab. */
  readonly statusEveryMs: number
  readonly runClock: SharedClock
  /** The injected clock and disk faults, which survive a restart. */
  readonly clock: ClockFault
  readonly disk: DiskFault
}

export interface ClockFault {
  /** The offset added to the node's wall clock, in milliseconds. */
  readonly skewMs: number
  /** Rate error of the monotonic clock: 0.01 runs 1 % fast, a negative value runs slow. */
  readonly drift: number
}

export interface DiskFault {
  readonly slowMs: number
  readonly full: boolean
  readonly fail: boolean
}

export const NO_CLOCK_FAULT: ClockFault = { skewMs: 0, drift: 0 }
export const NO_DISK_FAULT: DiskFault = { slowMs: 0, full: false, fail: false }

export type ToChild =
  /** Gives the node the port on 127.0.0.1 at which the network relay serves each endpoint. The node may send only after its first `go`. */
  | { readonly type: 'go'; readonly addresses: Readonly<Record<EndpointId, number>> }
  | { readonly type: 'addresses'; readonly addresses: Readonly<Record<EndpointId, number>> }
  /** The pids of the other node processes, which this node kills if the lab dies. */
  | { readonly type: 'siblings'; readonly pids: readonly number[] }
  | { readonly type: 'inspect'; readonly id: number; readonly query: ProcessQuery }
  | { readonly type: 'control'; readonly control: Control }
  | { readonly type: 'clock'; readonly clock: ClockFault }
  | { readonly type: 'disk'; readonly disk: DiskFault }
  /** Makes every later status report include the node's copy of this key. */
  | { readonly type: 'watch-key'; readonly key: string }

/** The part of `HostStatus` that costs nothing to read. */
export type HostCounters = Pick<HostStatus, keyof CoreCounters | 'syncs' | 'delayedSyncs' | 'logBytes'>

/** Counters of a node's process, all since the start of this incarnation. A simulated process has no usage. */
export interface HostStatus extends CoreCounters, Partial<ProcessUsage> {
  readonly syncs: number
  /** The syncs that a slow disk has held up, including those that still wait. */
  readonly delayedSyncs: number
  readonly syncP99Us: number
  readonly logBytes: number
  /** Bytes that recovery cut off the end of the log, because the previous process wrote them only partly and never synced them. */
  readonly tornBytes: number
  /** The longest event-loop stall since the last status, milliseconds. */
  readonly stallMs: number
  readonly kernelDrops: number
  /** Only in slow motion. */
  readonly progress?: NodeProgress
}

/** A node's local copy of the watched key. Long values are truncated. */
export interface WatchedKey {
  readonly key: string
  readonly value: string | null
  /** The key's value that this node keeps on behalf of another node (hinted handoff), or null. */
  readonly hinted: string | null
  readonly elsewhere: boolean
  /** Set in a mode that keeps several versions of a key. */
  readonly versions?: readonly StoredVersion[]
}

export type FromChild =
  | { readonly type: 'bound'; readonly port: number }
  | { readonly type: 'status'; readonly status: unknown; readonly host: HostStatus; readonly copy?: WatchedKey }
  | { readonly type: 'events'; readonly events: readonly MachineEvent[] }
  | { readonly type: 'slow-handler'; readonly handler: SlowHandler }
  /** The answer to a query for the status comes with the node's `copy` of the watched key and its counters, as a periodic status does. */
  | {
      readonly type: 'inspected'
      readonly id: number
      readonly answer: unknown
      readonly copy?: WatchedKey
      readonly counters?: HostCounters
    }
  /** The last message of a node that violated an invariant or whose disk failed. The process then exits with code 70. */
  /** `damaged`: the node cannot read its own write-ahead log. */
  | { readonly type: 'halt'; readonly reason: string; readonly damaged?: true }

/** The exit code of a node that halts deliberately. The reason is sent over IPC. */
export const HALT_CODE = 70
