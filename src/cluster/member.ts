/** The state of a cluster member that outlives its process: its folder, incarnation number, and disk and clock faults. */

import { existsSync, mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Mutex } from 'async-mutex'
import { isNode } from '../protocol/endpoint-ids.ts'
import type { EndpointId } from '../protocol/machine.ts'
import type { NodeView } from '../protocol/mode.ts'
import { type ClockFault, type DiskFault, NO_CLOCK_FAULT, NO_DISK_FAULT } from '../runtime/process/ipc-messages.ts'
import { messageOf } from '../util/error-message.ts'
import { EnvironmentFailure } from '../util/io/environment-errors.ts'
import type { FileFault } from './file-faults.ts'
import type { FolderSnapshot } from './folder-snapshot.ts'
import { type IncarnationRecord, saveIncarnationRecord } from './incarnation-record.ts'
import type { NodeHandle } from './node-handle.ts'
import type { NodeExit } from './process/supervised-process.ts'

/** A `helper` is a process beside the nodes, such as a monitor or balancer (`ModeTopology.helperKinds`). */
export type MemberRole = 'node' | 'helper'

export interface MemberOptions {
  readonly id: EndpointId
  readonly hasDisk: boolean
  readonly runDir: string
  /** The member's record from the run that is being resumed. */
  readonly before?: IncarnationRecord | undefined
}

export class Member {
  readonly id: EndpointId
  readonly role: MemberRole
  /** The folder of the write-ahead log; null for an auxiliary process without a disk. */
  readonly dataDir: string | null
  readonly logFile: string
  readonly #runDir: string
  incarnation = 0
  joined = false
  /**
   * Whether the node knows that its disk was wiped, and so must not vote until it is removed and added again. An `amnesiac` wipe does not
   * tell the node, and leaves this false.
   */
  lostDisk = false
  /** Whether the data folder should hold files: a process has run on it, and the lab has not wiped it since. */
  hasFiles = false
  /** The last fault that changed the member's files since they were wiped. */
  fileDamage: FileFault['kind'] | null = null
  snapshot: FolderSnapshot | null = null
  clock: ClockFault = NO_CLOCK_FAULT
  disk: DiskFault = NO_DISK_FAULT
  /** How the node lies; null while it is honest. */
  lie: string | null = null
  nodeProcess: NodeHandle | null = null
  /** How the member's last process exited; null if the lab killed it. */
  lastExit: NodeExit | null = null
  /** Serializes commands that change the process, so that a concurrent restart and kill cannot leave two processes. */
  readonly lock = new Mutex()
  /** The latest status from this or an earlier incarnation. */
  #lastStatus: unknown = null
  /** The process whose last status must be ignored, because a wipe or power failure has since changed the disk. */
  #discardedProcess: NodeHandle | null = null

  /** Creates the folders `nodes/` and, for a member with a disk, `data/ID/` in the run folder. Throws EnvironmentFailure. */
  constructor({ id, hasDisk, runDir, before }: MemberOptions) {
    this.id = id
    this.role = isNode(id) ? 'node' : 'helper'
    this.#runDir = runDir
    this.dataDir = hasDisk ? join(runDir, 'data', id) : null
    this.logFile = join(runDir, 'nodes', `${id}.log`)
    try {
      if (this.dataDir !== null) mkdirSync(this.dataDir, { recursive: true })
      mkdirSync(join(runDir, 'nodes'), { recursive: true })
    } catch (error) {
      throw new EnvironmentFailure(`cannot write the run folder ${runDir}: ${messageOf(error)}`, error)
    }
    if (before === undefined) return
    this.incarnation = before.incarnation
    this.joined = before.joined
    this.lostDisk = before.lostDisk
    this.hasFiles = before.hasFiles
  }

  /** Saves the incarnation record for a later resume, unless the run folder was deleted. Throws EnvironmentFailure. */
  saveRecord({ left = false }: { readonly left?: boolean } = {}): void {
    if (!existsSync(dirname(this.logFile))) return
    const { incarnation, joined, lostDisk, hasFiles } = this
    try {
      saveIncarnationRecord(this.#runDir, this.id, { incarnation, joined, left, lostDisk, hasFiles })
    } catch (error) {
      throw new EnvironmentFailure(`cannot write the run folder ${this.#runDir}: ${messageOf(error)}`, error)
    }
  }

  /** Prepares the member to join a running cluster. Only its folder and incarnation number carry over from an earlier membership. */
  resetForJoin(): void {
    this.joined = true
    this.lostDisk = false
    this.hasFiles = false
    this.clock = NO_CLOCK_FAULT
    this.disk = NO_DISK_FAULT
    this.nodeProcess = null
    this.lastExit = null
    this.discardLastStatus()
  }

  get state(): NodeView['state'] {
    if (this.nodeProcess === null) return 'dead'
    const { state, isStopping } = this.nodeProcess
    // A node is in the same condition during its shutdown as during its start: it runs, and need not serve.
    return state === 'starting' || isStopping === true ? 'restarting' : state
  }

  get isImpaired(): boolean {
    const { clock, disk } = this
    return clock.skewMs !== 0 || clock.drift !== 0 || disk.slowMs !== 0 || disk.full || disk.fail
  }

  /** `nowMs` is a reading of `RunClock.steadyMs`. */
  view(nowMs: number): NodeView {
    const report = this.state === 'live' || this.state === 'asleep' ? (this.nodeProcess?.lastReport ?? null) : null
    if (this.nodeProcess !== this.#discardedProcess) this.#lastStatus = this.nodeProcess?.lastReport?.status ?? this.#lastStatus
    return {
      id: this.id,
      state: this.state,
      ...(this.lie !== null && { lie: this.lie }),
      status: report?.status ?? null,
      statusAgeMs: report === null ? Number.POSITIVE_INFINITY : nowMs - report.atMs,
      ...(report === null && this.#lastStatus !== null ? { lastStatus: this.#lastStatus } : {}),
    }
  }

  discardLastStatus(): void {
    this.#discardedProcess = this.nodeProcess
    this.#lastStatus = null
  }
}
