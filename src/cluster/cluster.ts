/** The supervisor: spawns the node processes of one cluster and injects process, clock and disk faults. */

import { setImmediate as nextTurn } from 'node:timers/promises'
import { Mutex, Semaphore } from 'async-mutex'
import { isNode } from '../protocol/endpoint-ids.ts'
import { helperKindOf } from '../protocol/helper-process-kinds.ts'
import type { Control, EndpointId } from '../protocol/machine.ts'
import { type Random, seededRandom } from '../protocol/random.ts'
import type { ClockFault, DiskFault } from '../runtime/process/ipc-messages.ts'
import { NodeDidNotStart, systemReasonOf } from '../util/io/environment-errors.ts'
import { settleAll } from '../util/settle-all.ts'
import type { ClusterEvent, ClusterOptions, StartReport } from './cluster-types.ts'
import { type DataFolder, FileFaultRefused, syncFiles } from './data-files.ts'
import { cutPower, emptyFolder, flipBit, NothingSynced, type PowerLoss, syncedLogRange, type UnsyncedLoss } from './disk-faults.ts'
import { describeFiles, type FileFault, type PlannedFault, planDamage } from './file-faults.ts'
import { planRestore, takeSnapshot } from './folder-snapshot.ts'
import type { Member } from './member.ts'
import { Roster } from './member-list.ts'
import type { NodeHandle, NodeLauncher, StopOutcome, StopRequest } from './node-handle.ts'
import { processStarter, type StartProcess } from './process/execa-spawn.ts'
import { setKillOnExit } from './process/kill-nodes-on-exit.ts'
import { NodePriorities } from './process/node-priorities.ts'
import { OrphanWatchdog } from './process/orphan-watchdog.ts'
import { deathSignalPrefix } from './process/parent-death-signal.ts'
import type { NodeExit } from './process/supervised-process.ts'
import { ReadOnlyCluster } from './read-only-cluster.ts'

/** Limits concurrent starts. With a hundred at once, each would miss its startup timeout. */
const MAX_CONCURRENT_STARTS = 16
/** The segments of our own write-ahead log, as `segmentPath` names them. */
const OWN_LOG_FILES = /^log(\.\d+)?$/

export class Cluster extends ReadOnlyCluster {
  readonly #options: ClusterOptions
  readonly #watchdog: OrphanWatchdog
  readonly #launcher: NodeLauncher
  /** Null if the nodes are other people's programs, whose priority is never changed. */
  readonly #priorities: NodePriorities | null
  /** A spawn blocks this thread, so spawn one process per event-loop turn and let other work run in between. */
  readonly #spawnLimit = new Mutex()
  readonly #startLimit = new Semaphore(MAX_CONCURRENT_STARTS)
  #diskFaultCount = 0
  #closing: Promise<void> | null = null
  #start: StartReport = { boundMs: 0, readyMs: 0 }

  /**
   * Starts all nodes. Rejects with EnvironmentFailure (spawn, permission, port) or NodeDidNotStart, after killing any that started.
   * Aborting `signal` ends a start that waits for other people's programs, which may take minutes.
   */
  static async open(options: ClusterOptions, signal?: AbortSignal): Promise<Cluster> {
    const start = await processStarter()
    const cluster = new Cluster(options, start, await deathSignalPrefix(start))
    const abortStart = (): void => void cluster.#launcher.shutDown?.().catch(() => {})
    signal?.addEventListener('abort', abortStart, { once: true })
    try {
      signal?.throwIfAborted()
      await cluster.#open()
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    } finally {
      signal?.removeEventListener('abort', abortStart)
    }
  }

  private constructor(options: ClusterOptions, start: StartProcess, prefix: readonly string[]) {
    const { mode, nodes, settings, runDir, clock, before } = options
    const hasDisk = (helper: EndpointId): boolean => helperKindOf(mode, helper)?.hasDisk === true
    super(new Roster({ nodes, helpers: mode.topology?.helpers?.(settings) ?? [], hasDisk, runDir, clock, before }))
    this.#options = options
    this.#watchdog = new OrphanWatchdog(start, (why) => this.#options.onEvent({ type: 'watchdog', time: this.#now(), why }))
    this.#priorities = mode.driver === undefined ? new NodePriorities(nodes.length) : null
    this.#launcher = options.createLauncher({
      start,
      prefix,
      watchdog: this.#watchdog,
      nodes: () => this.roster.ids('node'),
      emit: (event) => this.#emit(event),
      restart: (id, whileStopped) => this.restart([id], whileStopped),
    })
    setKillOnExit(this, true)
  }

  get start(): StartReport {
    return this.#start
  }

  lowerNodePriority(): void {
    this.#priorities?.lowerFurther([...this.pids()].flatMap(([id, pid]) => (isNode(id) ? [pid] : [])))
  }

  get watchdogPid(): number | undefined {
    return this.#watchdog.pid
  }

  /** Sends SIGKILL and resolves when all processes have exited. The nodes are not restarted. */
  async kill(ids: readonly EndpointId[]): Promise<void> {
    await this.#forEachMember(ids, (member) => this.#killMember(member))
  }

  /** Stops the running nodes by their own signal, and resolves when all have exited. */
  async stop(ids: readonly EndpointId[], request: StopRequest): Promise<StopOutcome[]> {
    const outcomes = await this.#forEachMember(ids, async (member) => {
      const outcome = await member.nodeProcess?.stop?.(request)
      await this.#killMember(member)
      return outcome ?? []
    })
    return outcomes.flat()
  }

  /** Kills each running node and starts its next incarnation on the same disk. Rejects with NodeDidNotStart if one halts at once. */
  async restart(ids: readonly EndpointId[], whileStopped?: () => Promise<void>): Promise<void> {
    await this.#forEachMember(ids, async (member) => {
      await this.#killMember(member)
      await whileStopped?.()
      await this.#startMember(member)
    })
  }

  /**
   * Adds and starts a new node, and resolves when all endpoints know its address. A node removed earlier gets its old folder back. Rejects
   * with RangeError if the name is taken, and otherwise like `open`; the cluster is then unchanged.
   */
  async add(id: EndpointId): Promise<void> {
    const member = this.roster.admit(id)
    try {
      await this.#withMemberLock(member, () => this.#startMember(member))
    } catch (error) {
      await this.#removeMember(member)
      throw error
    }
    await this.#launcher.onMembershipChanged?.()
  }

  /** Kills and removes a node, but keeps its folder. Rejects with RangeError for an unknown node or the last one. */
  async retire(id: EndpointId): Promise<void> {
    await this.#removeMember(this.roster.get(id))
  }

  async sleep(ids: readonly EndpointId[]): Promise<void> {
    await this.#forEachMember(ids, async (member) => member.nodeProcess?.pause())
  }

  async wake(ids: readonly EndpointId[]): Promise<void> {
    await this.#forEachMember(ids, async (member) => member.nodeProcess?.resume())
  }

  /**
   * Kills the nodes and erases their disks, if they have any. With `amnesiac`, a node is not told that it lost its disk, which is
   * deliberately unsafe.
   */
  async wipe(ids: readonly EndpointId[], { amnesiac = false }: { readonly amnesiac?: boolean } = {}): Promise<void> {
    await this.#forEachMember(ids, async (member) => {
      await this.#killMember(member)
      if (member.dataDir === null) return
      if (this.#launcher.wipe === undefined) emptyFolder(member.dataDir)
      else await this.#launcher.wipe(member.id)
      member.discardLastStatus()
      member.lostDisk = !amnesiac
      member.hasFiles = false
      member.fileDamage = null
      member.saveRecord()
    })
  }

  /** Resolves to null if `powerCut` works on this computer. */
  async whyNoPowerCut(): Promise<string | null> {
    return (await this.#launcher.powerCuts?.whyImpossible()) ?? null
  }

  /**
   * Simulates a simultaneous power failure: kills the nodes and drops unsynced writes. Our own log loses as much as `loss` says,
   * and a real server all that the kernel shows.
   */
  async powerCut(ids: readonly EndpointId[], loss: UnsyncedLoss = 'random'): Promise<PowerLoss[]> {
    const fault = ++this.#diskFaultCount
    // Pause all nodes first, so that none writes or sends after another has died.
    await this.#forEachMember(ids, async (member) => member.nodeProcess?.pause())
    return this.#forEachMember(ids, async (member) => {
      await this.#killMember(member)
      if (member.dataDir === null) return { node: member.id, writtenBytes: 0, lostBytes: 0 }
      member.discardLastStatus()
      const { powerCuts } = this.#launcher
      if (powerCuts !== undefined) return { node: member.id, lostBytes: await powerCuts.dropUnsynced(this.#folderOf(member)) }
      return cutPower(member.id, member.dataDir, loss, this.#faultRandom(fault, member.id))
    })
  }

  /**
   * Flips one bit in the fsynced part of each node's log, which the node notices when it restarts. If any log has no fsynced data, rejects
   * with NothingSynced and damages no log.
   */
  async flip(ids: readonly EndpointId[]): Promise<void> {
    const fault = ++this.#diskFaultCount
    await this.#forEachMember(ids, async (member) => syncedLogRange(member.id, dataDirOf(member)))
    await this.#forEachMember(ids, async (member) => {
      flipBit(member.id, dataDirOf(member), this.#faultRandom(fault, member.id))
      member.fileDamage = 'flip'
    })
  }

  /** Damages files of dead nodes, and returns a description for each. If one node rejects with FileFaultRefused in the checks, none is changed. */
  async damageFiles(ids: readonly EndpointId[], fault: FileFault): Promise<string[]> {
    const count = ++this.#diskFaultCount
    const plans = new Map<EndpointId, PlannedFault>()
    await this.#withFolders(ids, ['dead'], async ({ id, snapshot }, folder) => {
      const random = this.#faultRandom(count, id)
      plans.set(id, await (fault.kind === 'restore' ? planRestore(folder, snapshot, fault.file) : planDamage(folder, fault, random)))
    })
    return this.#withFolders(ids, ['dead'], async (member) => {
      member.fileDamage = fault.kind
      if (fault.kind === 'restore') this.#launcher.onFilesRestored?.(member.id)
      member.discardLastStatus()
      return (await plans.get(member.id)?.()) ?? ''
    })
  }

  /** Keeps a copy of each node's files for the fault `restore`, in place of an earlier one. */
  async snapshot(ids: readonly EndpointId[]): Promise<void> {
    await this.#withFolders(ids, ['dead', 'asleep'], async (member, folder) => {
      member.snapshot = await takeSnapshot(folder)
    })
  }

  async syncFiles(ids: readonly EndpointId[]): Promise<void> {
    await this.#withFolders(ids, null, (_, folder) => syncFiles(folder))
  }

  async describeFiles(ids: readonly EndpointId[], pattern: string | null): Promise<string[]> {
    return (await this.#withFolders(ids, null, (_, folder) => describeFiles(folder, pattern))).flat()
  }

  /** Runs `work` on each member's data folder. `states` are those in which the member may be; null allows all. */
  #withFolders<T>(
    ids: readonly EndpointId[],
    states: readonly Member['state'][] | null,
    work: (member: Member, folder: DataFolder) => Promise<T>,
  ): Promise<T[]> {
    return this.#forEachMember(ids, async (member) => {
      const { id, state } = member
      if (states?.includes(state) === false) throw new FileFaultRefused(`${id} still has its files open; stop it first with: kill ${id}`)
      return work(member, this.#folderOf(member)).catch((error: unknown) => {
        const isSystemError = error instanceof Error && 'errno' in error
        throw isSystemError ? new FileFaultRefused(`cannot use the files of ${id}: ${systemReasonOf(error)}`) : error
      })
    })
  }

  #folderOf(member: Member): DataFolder {
    const { id } = member
    return this.#launcher.dataFolderOf?.(id) ?? { id, dir: dataDirOf(member), logFiles: OWN_LOG_FILES }
  }

  /** Sets a clock fault, which applies at once and persists across restarts. */
  setClock(ids: readonly EndpointId[], clock: ClockFault): void {
    for (const member of ids.map((id) => this.roster.get(id))) {
      member.clock = clock
      member.nodeProcess?.setClock?.(clock)
    }
  }

  setDisk(ids: readonly EndpointId[], disk: DiskFault): void {
    for (const member of ids.map((id) => this.roster.get(id))) {
      member.disk = disk
      member.nodeProcess?.setDisk?.(disk)
    }
  }

  /** Records how a node lies, for its view. The node itself learns it from a setting. */
  markLie(id: EndpointId, lie: string | null): void {
    this.roster.get(id).lie = lie
  }

  /** Passes an input to the state machine of a running process. */
  control(id: EndpointId, control: Control): void {
    this.roster.get(id).nodeProcess?.control?.(control)
  }

  /** Changes a live setting on all running nodes and on those started later. */
  set(name: string, value: string): void {
    this.#launcher.set?.(name, value)
  }

  /** Makes every node include its copy of this key in its status reports (read it with `copyOf`). Only one key is watched at a time. */
  watchKey(key: string): void {
    this.#launcher.watchKey?.(key)
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  /** Sends SIGKILL to every process, including paused ones, without waiting. Used by the exit handler. */
  killAllNow(): void {
    for (const { nodeProcess } of this.roster.all) nodeProcess?.killNow()
  }

  async #open(): Promise<void> {
    const from = performance.now()
    const since = (): number => performance.now() - from
    const members = this.roster.all
    const prepared = this.#launcher.prepare?.(members.map(({ id }) => id)) ?? Promise.resolve()
    // `settleAll` reports a failure below. Until then it must not count as an unhandled rejection.
    prepared.catch(() => {})
    let boundMs = 0
    const onBound = (): void => {
      boundMs = since()
    }
    const launches = members.map(async (member) => ({
      member,
      life: await this.#startLimit.runExclusive(() => this.#launch(member, onBound)),
    }))
    const started = this.#options.before === undefined ? launches : await withoutHalted(launches)
    // Wait for every launch even if one fails, so that `close` finds all processes.
    await settleAll<unknown>([prepared, ...started])
    // Let the nodes start sending only once all are attached to the network. A vote request to an unattached node would be lost.
    await settleAll((await Promise.all(started)).map(({ member, life }) => this.#release(member, life)))
    this.#broadcastPids()
    await this.#launcher.onAllStarted?.()
    this.#start = { boundMs, readyMs: since() }
  }

  #onProcessExit(member: Member, exit: NodeExit): void {
    this.#broadcastPids()
    if (exit.reason === 'killed') return
    member.lastExit = exit
    this.#emit({
      type: 'exit',
      time: this.#now(),
      node: member.id,
      reason: exit.reason,
      why: exit.why,
      ...(exit.fatal && { fatal: exit.fatal }),
    })
  }

  #broadcastPids(): void {
    if (this.#closing === null) this.#launcher.onPidsChanged?.([...this.pids().values()])
  }

  /**
   * Starts a node's next incarnation and attaches it to the network. The node sends nothing until it is released. Rejects with
   * EnvironmentFailure on a system error, and with NodeDidNotStart if the node fails.
   */
  async #launch(member: Member, onStarted: () => void = () => {}): Promise<NodeHandle> {
    await this.#spawnLimit.runExclusive(nextTurn)
    if (this.#closing !== null) throw new NodeDidNotStart(member.id, 'the cluster is closing')
    if (member.hasFiles && member.dataDir !== null && this.#launcher.detectLostDisk?.(member.dataDir) === true) member.lostDisk = true
    member.incarnation++
    member.lastExit = null
    const handle = this.#launcher.spawn(member, (exit) => this.#onProcessExit(member, exit))
    member.nodeProcess = handle
    await killOnFailure(handle, async () => {
      await handle.started()
      member.hasFiles = member.dataDir !== null
      // Persist the incarnation number before the node can send, so that the number is never reused.
      member.saveRecord()
      onStarted()
      if (handle.pid !== undefined && member.role === 'node') this.#priorities?.add(handle.pid)
      await this.#launcher.attach?.(member, handle)
      if (handle.state !== 'dead') return
      const { why, damaged } = await handle.exited
      throw new NodeDidNotStart(member.id, why, damaged)
    })
    return handle
  }

  #release(member: Member, handle: NodeHandle): Promise<void> {
    return killOnFailure(handle, () => this.#launcher.release(member, handle))
  }

  async #startMember(member: Member): Promise<void> {
    try {
      await this.#release(member, await this.#startLimit.runExclusive(() => this.#launch(member)))
    } catch (error) {
      // Our own nodes name the damage themselves.
      if (!(error instanceof NodeDidNotStart) || error.damaged || member.fileDamage === null) throw error
      throw new NodeDidNotStart(member.id, `its files were damaged by the disk fault "${member.fileDamage}", and ${error.why}`)
    }
    this.#broadcastPids()
  }

  async #removeMember(member: Member): Promise<void> {
    await this.#withMemberLock(member, async () => {
      this.roster.assertRetirable(member)
      await this.#killMember(member)
      this.roster.retire(member)
    })
    this.#broadcastPids()
    await this.#launcher.onMembershipChanged?.(member.id)
  }

  async #killMember(member: Member): Promise<void> {
    await member.nodeProcess?.kill()
    if (member.nodeProcess !== null) this.#options.onKilled?.(member.id)
    await this.#launcher.detach?.(member.id)
  }

  async #close(): Promise<void> {
    if (this.#launcher.shutDown !== undefined) await this.#launcher.shutDown()
    this.killAllNow()
    await Promise.all(this.roster.all.map(({ nodeProcess }) => nodeProcess?.exited))
    await this.#watchdog.close()
    setKillOnExit(this, false)
  }

  async #forEachMember<T>(ids: readonly EndpointId[], work: (member: Member) => Promise<T>): Promise<T[]> {
    return settleAll(ids.map((id) => this.roster.get(id)).map((member) => this.#withMemberLock(member, () => work(member))))
  }

  /** Runs `work` after the member's earlier commands. Rejects if the member was retired in the meantime. */
  #withMemberLock<T>(member: Member, work: () => Promise<T>): Promise<T> {
    return member.lock.runExclusive(async () => {
      if (!this.roster.has(member)) throw new RangeError(`${member.id} was removed from the cluster before the command could run`)
      return work()
    })
  }

  /**
   * Returns a separate random generator for each fault and node, so that the data a node loses does not depend on the order in which the
   * nodes exit.
   */
  #faultRandom(fault: number, id: EndpointId): Random {
    return seededRandom(`${this.#options.seed}/disk-fault/${fault}/${id}`)
  }

  #emit(event: ClusterEvent): void {
    if (this.#closing === null) this.#options.onEvent(event)
  }

  #now(): number {
    return this.#options.clock.nowNs()
  }
}

/** Runs a step of a node's start. If it fails, kills the process, which may be unresponsive and would otherwise be left running. */
async function killOnFailure(handle: NodeHandle, step: () => void | Promise<void>): Promise<void> {
  try {
    await step()
  } catch (error) {
    await handle.kill()
    throw error
  }
}

function dataDirOf({ id, dataDir }: Member): string {
  if (dataDir === null) throw new NothingSynced(`${id} has no disk`)
  return dataDir
}

/**
 * When resuming a run, drops the launches of nodes that could not start on their old data, so that the others can run. If no node started,
 * returns all launches so that the error is reported.
 */
async function withoutHalted<T>(launches: readonly Promise<T>[]): Promise<readonly Promise<T>[]> {
  const results = await Promise.allSettled(launches)
  const remaining = launches.filter((_, at) => {
    const result = results[at]
    return result?.status === 'fulfilled' || !(result?.reason instanceof NodeDidNotStart)
  })
  return remaining.length === 0 ? launches : remaining
}
