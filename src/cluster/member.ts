/** What outlives a node's process: its folder, the count of its lives, and the faults the lab put on its disk and clock. */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { EnvironmentFailure, messageOf } from '../host/failure.ts'
import { type ClockFault, type DiskFault, SOUND_DISK, STEADY_CLOCK } from '../host/ipc.ts'
import { makeFolder } from '../host/make-folder.ts'
import type { EndpointId } from '../machine/contract.ts'
import type { NodeView } from '../modes/mode.ts'
import { keepLifeRecord, type LifeRecord } from './life-record.ts'
import type { NodeExit } from './node-exit.ts'
import type { NodeProcess } from './node-process.ts'

/** `helper`: a process beside the nodes (`Mode.helperKinds`). */
export type Role = 'node' | 'helper'

export interface MemberOptions {
  readonly id: EndpointId
  readonly role: Role
  readonly hasDisk: boolean
  readonly runDir: string
  /** What it was in an earlier run, whose data it has. */
  readonly before?: LifeRecord | undefined
}

export class Member {
  readonly id: EndpointId
  readonly role: Role
  /** Where its streams are; null for a helper without a disk. */
  readonly dataDir: string | null
  readonly logFile: string
  readonly #runDir: string
  incarnation = 0
  /** Started to join a cluster that runs: it is none of the first nodes, though it may have been once. */
  joined = false
  /** Wiped, and not let back as if nothing had happened: its votes must not count again until it is removed and added. */
  lostDisk = false
  /** Its last life had files, and the lab has not taken them away since. */
  hasFiles = false
  /** `disk flip` corrupted its log, and it has not been wiped since. */
  hasFlippedBit = false
  clock: ClockFault = STEADY_CLOCK
  disk: DiskFault = SOUND_DISK
  life: NodeProcess | null = null
  /** How the last life ended, unless the lab killed it. */
  lastExit: NodeExit | null = null
  #turn: Promise<unknown> = Promise.resolve()
  /** What it said last, in this life or the one before. */
  #lastStatus: unknown = null
  /** The life whose words no longer tell what is on the disk. */
  #disowned: NodeProcess | null = null

  /** Makes the folders `data/ID` (where it has a disk) and `nodes` in the run folder. Throws EnvironmentFailure when it may not. */
  constructor({ id, role, hasDisk, runDir, before }: MemberOptions) {
    this.id = id
    this.role = role
    this.#runDir = runDir
    this.dataDir = hasDisk ? join(runDir, 'data', id) : null
    this.logFile = join(runDir, 'nodes', `${id}.log`)
    try {
      if (this.dataDir !== null) makeFolder(this.dataDir)
      makeFolder(join(runDir, 'nodes'))
    } catch (error) {
      throw new EnvironmentFailure(`cannot write the run folder ${runDir}: ${messageOf(error)}`, error)
    }
    if (before === undefined) return
    this.incarnation = before.incarnation
    this.joined = before.joined
    this.lostDisk = before.lostDisk
    this.hasFiles = before.hasFiles
  }

  /** For whoever opens the cluster again; from a folder that was removed nobody will. Throws EnvironmentFailure. */
  keep({ left = false }: { readonly left?: boolean } = {}): void {
    if (!existsSync(dirname(this.logFile))) return
    const { incarnation, joined, lostDisk, hasFiles } = this
    try {
      keepLifeRecord(this.#runDir, this.id, { incarnation, joined, left, lostDisk, hasFiles })
    } catch (error) {
      throw new EnvironmentFailure(`cannot write the run folder ${this.#runDir}: ${messageOf(error)}`, error)
    }
  }

  /** Into a cluster that runs. Of an earlier time in it only the folder and the count of lives are left. */
  comeLater(): void {
    this.joined = true
    this.lostDisk = false
    this.hasFiles = false
    this.clock = STEADY_CLOCK
    this.disk = SOUND_DISK
    this.life = null
    this.lastExit = null
    this.disown()
  }

  get state(): NodeView['state'] {
    if (this.life === null) return 'dead'
    return this.life.state === 'starting' ? 'restarting' : this.life.state
  }

  get bent(): boolean {
    const { clock, disk } = this
    return clock.skewMs !== 0 || clock.drift !== 0 || disk.slowMs !== 0 || disk.full || disk.fail
  }

  view(): NodeView {
    const heard = this.state === 'live' || this.state === 'asleep' ? (this.life?.heard ?? null) : null
    if (this.life !== this.#disowned) this.#lastStatus = this.life?.heard?.status ?? this.#lastStatus
    return {
      id: this.id,
      state: this.state,
      status: heard?.status ?? null,
      statusAgeMs: heard === null ? Number.POSITIVE_INFINITY : performance.now() - heard.atMs,
      ...(heard === null && this.#lastStatus !== null ? { lastStatus: this.#lastStatus } : {}),
    }
  }

  /** Its disk may hold less than what it spoke of. */
  disown(): void {
    this.#disowned = this.life
    this.#lastStatus = null
  }

  /** Commands that change the process run one after another: a restart that meets a kill must not leave two processes. */
  alone<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#turn.then(work)
    this.#turn = turn.catch(() => {})
    return turn
  }
}
