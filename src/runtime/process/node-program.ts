/** A node as an OS process: wires a machine to its UDP endpoint, its disk and the IPC channel to the lab. */

import { writeSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { hasCapacity } from '../../protocol/capacity.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import { clockBugOf } from '../../protocol/logical-clock-bugs.ts'
import type { EndpointId, HostTask, Machine, NextWork } from '../../protocol/machine.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import { incarnationSeed, seededRandom } from '../../protocol/random.ts'
import { isReasonEvent } from '../../protocol/recorded-reason.ts'
import { messageOf } from '../../util/error-message.ts'
import { Ed25519Signatures } from '../../util/io/ed25519-signatures.ts'
import { ownUsage } from '../../util/io/procfs.ts'
import { RunClock } from '../../util/io/run-clock.ts'
import { readKernelDrops } from '../../util/io/udp-kernel-drops.ts'
import { afterSocketReads } from '../../util/io/udp-socket.ts'
import { EMPTY_STREAM, type Turn } from '../node/host-interface.ts'
import { NodeCore } from '../node/node-core.ts'
import { DamagedStream } from '../node/wal/recovery.ts'
import { NodeDisk } from './disk/node-disk.ts'
import { StallProbe } from './event-loop-stall-probe.ts'
import { HALT_CODE, type HostCounters, type HostStatus, type NodeConfig, type ToChild, type WatchedKey } from './ipc-messages.ts'
import { toWatchedKey } from './key-value-preview.ts'
import { OrphanGuard } from './orphan-guard.ts'
import { ParentChannel } from './parent-channel.ts'
import { type ObservedNode, observation } from './run-observer.ts'
import { SkewedClock } from './skewed-clock.ts'
import { type Addresses, UdpEndpoint } from './udp/udp-event-loop.ts'

/** The log size above which replay is followed by a forced garbage collection. A shorter log leaves too little garbage. */
const LONG_LOG_BYTES = 1_048_576
const STALL_CHECKS_PER_STATUS = 5
const KERNEL_DROPS_EVERY = 10
/** Timeout for sending the halt reason, so that an unresponsive lab cannot keep a halted node alive. */
const HALT_TIMEOUT_MS = 500

type InspectRequest = Extract<ToChild, { type: 'inspect' }>

/** Creates the handler for host tasks: work that the state machine asks its process to do asynchronously. Called at the first task. */
export type OpenHostTasks = (
  dataDir: string,
  id: EndpointId,
  onDone: (task: number, answer: unknown) => void,
) => Promise<{ begin(task: HostTask): void }>

export class NodeProgram {
  readonly #config: NodeConfig
  readonly #openHostTasks: OpenHostTasks | undefined
  readonly #parent = new ParentChannel()
  readonly #orphanGuard = new OrphanGuard()
  readonly #runClock: RunClock
  readonly #clock: SkewedClock
  #core: NodeCore | null = null
  #disk: NodeDisk | null = null
  #endpoint: UdpEndpoint | null = null
  #hostTasks: ReturnType<OpenHostTasks> | null = null
  #stalls: StallProbe | null = null
  #statusTimer: NodeJS.Timeout | null = null
  #statusCount = 0
  #eventCount = 0
  #kernelDrops = 0
  #watchedKey: string | null = null
  #tornBytes = 0
  #replayedBytes = 0
  #runsUserCode = false
  #halted = false
  /** State queries from the lab that arrived before the node had replayed its log. Set to null once the replay is done. */
  #earlyRequests: InspectRequest[] | null = []

  constructor(config: NodeConfig, openHostTasks?: OpenHostTasks) {
    this.#openHostTasks = openHostTasks
    this.#config = config
    this.#runClock = RunClock.join(config.runClock)
    this.#clock = new SkewedClock(config.clock, this.#runClock)
    const { userCode } = this.#runClock
    if (userCode !== null) userCode.onSlow = (_, handler) => this.#parent.send({ type: 'slow-handler', handler })
  }

  /** Opens the disk and the socket, sends `bound` to the lab, and waits for its `go`. Any later failure halts the process. */
  async start(mode: MachineMode): Promise<void> {
    // Ctrl-C and a closing terminal are handled by the lab, not by its nodes.
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {})
    process.on('uncaughtException', (error) => this.#halt(error))
    process.on('unhandledRejection', (error) => this.#halt(error))
    this.#orphanGuard.install()
    this.#runsUserCode = mode.source !== undefined
    try {
      const core = this.#openCore(mode)
      const observe = (): ObservedNode => ({
        status: core.inspect({ what: 'status' }),
        progress: core.progress(),
        copy: this.#watchedCopy(core),
        inspect: (query) => core.inspect(query),
      })
      const options = {
        core,
        clock: this.#clock,
        userCode: this.#runClock.userCode,
        onTurn: (turn: Turn) => {
          const isElected = turn.events.some(({ type }) => type === leaderLabelsOf(mode).event)
          this.#onTurn(turn, isElected)
          observation.observer?.onTurn(core.id, observe, isElected)
        },
        onFailure: (error: unknown) => this.#halt(error),
      }
      const endpoint = await UdpEndpoint.open(options)
      this.#endpoint = endpoint
      process.on('message', (message) => this.#onParentMessage(message as ToChild, endpoint))
      this.#parent.send({ type: 'bound', port: endpoint.port })
    } catch (error) {
      this.#halt(error)
    }
  }

  #openCore(mode: MachineMode): NodeCore {
    const { id, runId, incarnation, lostDisk, dataDir } = this.#config
    const clockRule = clockBugOf(this.#config.bug)
    const core = new NodeCore({
      id,
      runId,
      incarnation,
      machine: this.#createMachine(mode),
      crc32,
      durable: dataDir !== null,
      clockBug: clockRule,
      stampEvents: true,
      capacitySettings: isNode(id) && hasCapacity(mode) ? this.#config.settings : undefined,
    })
    this.#core = core
    if (dataDir === null) {
      core.recover({ log: EMPTY_STREAM, bulk: EMPTY_STREAM }, false)
      return core
    }
    const disk = this.#openDisk(dataDir, core)
    const { keep, marks, tornBytes } = core.recover(disk.read(), lostDisk)
    this.#tornBytes = tornBytes
    this.#replayedBytes = keep.log + keep.bulk
    disk.finishRecovery(keep, marks)
    return core
  }

  #createMachine(mode: MachineMode): Machine {
    const { role, id, members, settings, bug, incarnation, seed, runSeed = seed } = this.#config
    const signatures = new Ed25519Signatures(runSeed)
    const random = seededRandom(incarnationSeed(seed, id, incarnation))
    if (role === 'node') return mode.createNode({ id, members, settings, bug, random, signatures })
    if (mode.createHelper === undefined) throw new Error(`${mode.name} has no helpers`)
    return mode.createHelper({ id, nodes: members, helpers: mode.topology?.helpers?.(settings) ?? [], settings, bug, random, signatures })
  }

  #openDisk(dataDir: string, core: NodeCore): NodeDisk {
    const disk = new NodeDisk({
      dataDir,
      sync: this.#config.sync,
      fault: this.#config.disk,
      clock: this.#runClock,
      onStored: (stream, upTo) => {
        core.stored(stream, upTo)
        this.#endpoint?.wake()
      },
      onFailure: (failure) => this.#halt(failure),
    })
    this.#disk = disk
    return disk
  }

  #onParentMessage(message: ToChild, endpoint: UdpEndpoint): void {
    switch (message.type) {
      case 'go':
        this.#go(message.addresses, endpoint)
        break
      case 'addresses':
        endpoint.setAddresses(message.addresses)
        break
      case 'siblings':
        this.#orphanGuard.setSiblings(message.pids)
        break
      case 'inspect':
        if (this.#earlyRequests === null) this.#answerInspect(message)
        else this.#earlyRequests.push(message)
        break
      case 'control':
        endpoint.control(message.control)
        break
      case 'clock':
        this.#clock.setFault(message.clock)
        endpoint.wake()
        break
      case 'disk':
        this.#disk?.setFault(message.disk)
        break
      case 'watch-key':
        this.#watchedKey = message.key
    }
  }

  /** Answers the lab's query, unless the node has halted: the lab takes a response as proof that the node is alive. */
  #answerInspect({ id, query }: InspectRequest): void {
    if (this.#core === null || this.#halted) return
    if (query.what === 'next-work') {
      void this.#answerNextWork(id, this.#core)
      return
    }
    const copy = query.what === 'status' ? this.#watchedCopy(this.#core) : null
    const counters = query.what === 'status' ? this.#counters(this.#core) : null
    this.#parent.send({ type: 'inspected', id, answer: this.#core.inspect(query), ...(copy && { copy }), ...(counters && { counters }) })
    // To measure its clock offset the node must send a time request, so wake its event loop.
    if (query.what === 'offset') this.#endpoint?.wake()
  }

  async #answerNextWork(id: number, core: NodeCore): Promise<void> {
    // Reading the clock makes it notice a jump, and wake the timers that are due.
    const nowUs = this.#clock.nowUs()
    await afterSocketReads()
    const timerMs = this.#clock.labMsAt(core.deadlineUs)
    const dueMs = Math.min(timerMs, this.#disk?.nextSyncMs ?? timerMs)
    const answer: NextWork = {
      isBusy: core.pending > 0 || core.deadlineUs <= nowUs || this.#disk?.isSyncing === true,
      dueMs: Number.isFinite(dueMs) ? dueMs : null,
      timer: dueMs < timerMs ? 'fsync' : core.nextTimerName,
      events: this.#eventCount,
    }
    if (!this.#halted) this.#parent.send({ type: 'inspected', id, answer })
  }

  #go(addresses: Addresses, endpoint: UdpEndpoint): void {
    endpoint.setAddresses(addresses)
    endpoint.start()
    if (this.#statusTimer !== null) return
    const { statusEveryMs } = this.#config
    this.#stalls = new StallProbe({
      everyMs: statusEveryMs / STALL_CHECKS_PER_STATUS,
      clock: this.#runClock,
      runsUserCode: this.#runsUserCode,
      onStall: (stall) => this.#parent.sendEvents([{ type: 'stall', ...stall }]),
    })
    this.#statusTimer = setInterval(() => this.#sendStatus(), statusEveryMs)
  }

  /** Handles the output of one step (turn) of the node. */
  #onTurn({ writes, drops, events, hostTasks }: Turn, isElected: boolean): void {
    // A step in stopped time ends at the next event that the user sees, which a reason is not.
    for (const event of events) if (!isReasonEvent(event)) this.#eventCount++
    // The events go first, so that a kill cannot leave a step on the disk whose events the lab never gets.
    if (events.length > 0) this.#parent.sendEvents(events)
    for (const task of hostTasks) this.#runHostTask(task)
    for (const drop of drops) this.#disk?.drop(drop)
    // Only a node whose reply waits for the sync may block in it. A Raft leader holds back no message, so no disk delays its heartbeats.
    for (const write of writes) this.#disk?.startWrite(write, this.#core?.holdsMessagesFor(write.stream))
    // The node replays its log in its first step. After a long log, collect the garbage that the replay left.
    if (this.#replayedBytes > LONG_LOG_BYTES) void import('./gc-after-recovery.ts').then(({ collectGarbage }) => collectGarbage())
    if (this.#replayedBytes > 0) this.#stalls?.excuse()
    this.#replayedBytes = 0
    // Send the status at once on becoming leader, or the lab could see this node's first reply while still showing it as a follower.
    if (this.#statusCount === 0 || isElected) this.#sendStatus()
    if (this.#earlyRequests === null) return
    for (const request of this.#earlyRequests) this.#answerInspect(request)
    this.#earlyRequests = null
  }

  /** Runs work that the state machine requested, asynchronously. The machine later receives the result as a control input. */
  #runHostTask(task: HostTask): void {
    const { dataDir, id } = this.#config
    if (dataDir === null) throw new Error('this node cannot store files, because it has no disk')
    if (this.#openHostTasks === undefined) throw new Error(`${this.#config.mode} runs no host tasks`)
    this.#hostTasks ??= this.#openHostTasks(dataDir, id, (done, answer) =>
      this.#endpoint?.control({ type: 'chore-done', id: done, answer }),
    )
    void this.#hostTasks.then((hostTasks) => hostTasks.begin(task))
  }

  #sendStatus(): void {
    if (this.#core === null || this.#halted) return
    if (this.#statusCount++ % KERNEL_DROPS_EVERY === 0) void this.#countKernelDrops()
    const copy = this.#watchedCopy(this.#core)
    const report = { status: this.#core.inspect({ what: 'status' }), host: this.#hostStatus(this.#core) }
    this.#parent.sendStatus({ type: 'status', ...report, ...(copy !== null && { copy }) })
  }

  #watchedCopy(core: NodeCore): WatchedKey | null {
    const key = this.#watchedKey
    return key === null ? null : toWatchedKey(key, core.inspect({ what: 'peek', key }))
  }

  async #countKernelDrops(): Promise<void> {
    if (this.#endpoint !== null) this.#kernelDrops = (await readKernelDrops(new Set([this.#endpoint.port]))) ?? 0
  }

  #counters({ counters }: NodeCore): HostCounters {
    const dropped = { ...counters.dropped, ...this.#endpoint?.dropped }
    return {
      ...counters,
      dropped,
      syncs: this.#disk?.syncs ?? 0,
      delayedSyncs: this.#disk?.delayedSyncs ?? 0,
      logBytes: this.#disk?.bytes ?? 0,
    }
  }

  #hostStatus(core: NodeCore): HostStatus {
    const { dropped, syncs, delayedSyncs, logBytes, ...traffic } = this.#counters(core)
    return {
      ...traffic,
      dropped,
      ...ownUsage(),
      syncs,
      delayedSyncs,
      syncP99Us: this.#disk?.syncP99Us() ?? 0,
      logBytes,
      tornBytes: this.#tornBytes,
      stallMs: this.#stalls?.take().ms ?? 0,
      kernelDrops: this.#kernelDrops,
      ...(this.#runClock.speed < 1 && { progress: core.progress(this.#clock.nowUs()) }),
    }
  }

  /** Reports the reason and exits. A node that violated an invariant or whose disk failed must not spread its state. */
  #halt(error: unknown): void {
    if (this.#halted) return
    this.#halted = true
    this.#disk?.stop()
    this.#endpoint?.close()
    if (this.#statusTimer !== null) clearInterval(this.#statusTimer)
    const reason = messageOf(error)
    writeStderr(`${this.#config.id} halts: ${error instanceof Error ? (error.stack ?? reason) : reason}\n`)
    this.#parent.sendHalt(reason, error instanceof DamagedStream, () => process.exit(HALT_CODE))
    setTimeout(() => process.exit(HALT_CODE), HALT_TIMEOUT_MS)
  }
}

function writeStderr(text: string): void {
  try {
    writeSync(2, text)
  } catch {
    // Stderr is closed; the halt reason is still sent over IPC.
  }
}
