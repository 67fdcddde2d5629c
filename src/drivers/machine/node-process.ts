/** Controls one OS process of a node. Each restart gets a new object, so a dead process's late messages never count for the next. */

import { closeSync, existsSync, fstatSync, openSync } from 'node:fs'
import { dirname } from 'node:path'
import type { LauncherContext, NodeHandle, StatusReport } from '../../cluster/node-handle.ts'
import type { StartedProcess, StartProcess } from '../../cluster/process/execa-spawn.ts'
import { signalTargetOf } from '../../cluster/process/signal-target.ts'
import { setStallAwareTimeout } from '../../cluster/process/stall-aware-timeout.ts'
import { KILLED, type NodeExit, SupervisedProcess } from '../../cluster/process/supervised-process.ts'
import type { Control, EndpointId, MachineEvent, ProcessQuery } from '../../protocol/machine.ts'
import {
  type ClockFault,
  type DiskFault,
  type FromChild,
  HALT_CODE,
  type NodeConfig,
  type ToChild,
} from '../../runtime/process/ipc-messages.ts'
import { type Deferred, deferred } from '../../util/deferred.ts'
import { messageOf } from '../../util/error-message.ts'
import { EnvironmentFailure, NodeDidNotStart, systemReasonOf } from '../../util/io/environment-errors.ts'
import { describeExit } from '../../util/io/exit-status.ts'
import { readFileTail } from '../../util/io/file-tail.ts'
import type { ProcessUsage } from '../../util/io/procfs.ts'
import type { RunClock } from '../../util/io/run-clock.ts'
import type { AwaitedProcess } from '../driver.ts'

export interface NodeProcessOptions {
  readonly config: NodeConfig
  readonly command: readonly string[]
  readonly logFile: string
  readonly clock: RunClock
  readonly start: StartProcess
  readonly watchdog: LauncherContext['watchdog']
  onEvents(events: readonly MachineEvent[]): void
  /** Called on exit, before the reason is known. The process's port may be reused from then on. */
  onGone(): void
  onExit(exit: NodeExit): void
}

const BIND_TIMEOUT_MS = 10_000
/** The exit codes with which a wrapper such as `setpriv` reports that it could not exec the node. */
const EXEC_FAILURE_CODES: readonly (number | null)[] = [126, 127]
/**
 * How long to wait, after the process has exited, for its message that says why it halted. IPC messages may arrive after the exit event.
 */
const HALT_REASON_TIMEOUT_MS = 250
/** Limit on pending inspect queries. Further queries return null at once. */
const MAX_INSPECTIONS = 64
/** A node reports a pause as a stall within this much dilated time after it is resumed. */
const RESUME_GRACE_MS = 1_000

export class NodeProcess extends SupervisedProcess implements NodeHandle {
  readonly id: EndpointId
  readonly incarnation: number
  lastReport: StatusReport | null = null
  readonly #options: NodeProcessOptions
  readonly #child: StartedProcess
  /** The latest command of each kind for the paused process. Sending them all would let its pipe's buffer grow without bound. */
  readonly #heldCommands = new Map<string, ToChild>()
  readonly #bound: Deferred<number> = deferred()
  readonly #inspections = new Map<number, (answer: unknown) => void>()
  #nextInspection = 1
  /** The dilated time since which the process should be running; null while it waits for `go`. */
  #runningSinceMs: number | null
  /** The offset in the log file at which this incarnation's output begins. */
  #logStart = 0
  #halt: Omit<NodeExit, 'reason'> | null = null

  constructor(options: NodeProcessOptions) {
    super(options.onExit)
    this.#options = options
    this.id = options.config.id
    this.incarnation = options.config.incarnation
    this.#runningSinceMs = options.clock.dilatedMs()
    this.#child = this.#spawn()
  }

  get awaited(): AwaitedProcess | null {
    if (this.#runningSinceMs === null || this.state === 'asleep' || this.isDead()) return null
    return { name: this.id, sinceMs: this.#runningSinceMs, pid: this.pid }
  }

  get wasJustResumed(): boolean {
    return Number.isFinite(this.resumedAtMs) && this.#options.clock.dilatedMs() - (this.#runningSinceMs ?? 0) <= RESUME_GRACE_MS
  }

  /** The node measures itself, and sends the result with its status. */
  override usage(): ProcessUsage | null {
    const { rssBytes, cpuUs } = this.lastReport?.host ?? {}
    return rssBytes === undefined || cpuUs === undefined ? null : { rssBytes, cpuUs }
  }

  /**
   * Resolves to the port that the node has bound. Rejects with NodeDidNotStart on exit or timeout, or EnvironmentFailure if the spawn
   * failed.
   */
  async started(): Promise<number> {
    const cancelTimeout = setStallAwareTimeout(this.#options.clock, BIND_TIMEOUT_MS, () =>
      this.#bound.reject(new NodeDidNotStart(this.id, `it sent no message within ${BIND_TIMEOUT_MS / 1000} s`)),
    )
    try {
      return await this.#bound.promise
    } finally {
      cancelTimeout()
    }
  }

  go(addresses: Readonly<Record<EndpointId, number>>): void {
    if (this.state !== 'starting') return
    this.state = 'live'
    this.#runningSinceMs = this.#options.clock.dilatedMs()
    this.post({ type: 'go', addresses })
  }

  /** Sends a command. Commands to a paused process are queued, and those to a dead one are dropped. */
  post(message: ToChild): void {
    if (this.state === 'asleep') this.#heldCommands.set(kindOf(message), message)
    // Ignore send errors: the channel can close at any time, and the exit event reports why.
    else if (!this.isDead() && this.#child.connected) this.#child.send(message, () => {})
  }

  setClock(clock: ClockFault): void {
    this.post({ type: 'clock', clock })
  }

  setDisk(disk: DiskFault): void {
    this.post({ type: 'disk', disk })
  }

  control(control: Control): void {
    this.post({ type: 'control', control })
  }

  /** Queries the node's state machine. Returns null on timeout, or if the process is paused or dead. */
  async inspect(query: ProcessQuery, timeoutMs: number): Promise<unknown> {
    if (this.state !== 'live' || this.#inspections.size >= MAX_INSPECTIONS) return null
    const id = this.#nextInspection++
    const answer = new Promise<unknown>((resolve) => this.#inspections.set(id, resolve))
    const cancelTimeout = setStallAwareTimeout(this.#options.clock, timeoutMs, () => this.#resolveInspection(id, null))
    this.post({ type: 'inspect', id, query })
    const value = await answer
    cancelTimeout()
    return value
  }

  /** Fetches the status now, without waiting for the periodic report. */
  async refresh(timeoutMs: number): Promise<void> {
    const status = await this.inspect({ what: 'status' }, timeoutMs)
    if (status !== null && this.state === 'live')
      this.lastReport = {
        status,
        host: this.lastReport?.host ?? null,
        atMs: this.#options.clock.steadyMs(),
        copy: this.lastReport?.copy ?? null,
      }
  }

  override resume(): void {
    if (this.state === 'asleep') this.#runningSinceMs = this.#options.clock.dilatedMs()
    super.resume()
    const commands = [...this.#heldCommands.values()]
    this.#heldCommands.clear()
    for (const command of commands) this.post(command)
  }

  #spawn(): StartedProcess {
    const [program = process.execPath, ...args] = this.#options.command
    let log: number
    try {
      log = openSync(this.#options.logFile, 'a')
      this.#logStart = fstatSync(log).size
    } catch (error) {
      const folder = dirname(this.#options.logFile)
      const why = existsSync(folder) ? systemReasonOf(error) : `${folder} was removed while the lab ran`
      throw new EnvironmentFailure(`cannot write the log of ${this.id}: ${why}`, error)
    }
    const child = this.#options.start([program, ...args, JSON.stringify(this.#options.config)], {
      // A separate session keeps Ctrl-C in the lab's terminal from reaching the node.
      detached: true,
      stdio: ['ignore', log, log],
      ipc: true,
      env: nodeEnvironment(),
    })
    closeSync(log)
    if (child.pid === undefined) void child.result.then(({ cause }) => this.#onSpawnFailure(cause))
    else {
      this.pid = child.pid
      this.target = signalTargetOf(child.pid, 'process')
      this.#options.watchdog.addGroup(child.pid)
    }
    this.#listen(child)
    return child
  }

  #onSpawnFailure(cause: unknown): void {
    this.#bound.reject(new EnvironmentFailure(`cannot start ${this.id}: ${messageOf(cause)}`, cause))
    this.#markDead()
    this.end({ reason: 'crashed', why: messageOf(cause) })
  }

  #listen(child: StartedProcess): void {
    child.on('message', (message) => this.#receive(message as FromChild))
    child.once('exit', (code, signal) => {
      if (EXEC_FAILURE_CODES.includes(code))
        this.#bound.reject(new EnvironmentFailure(`cannot start ${this.id}: ${this.#errorLine() ?? `exit code ${code}`}`))
      this.#markDead()
      const report = (): void => this.end(this.#classifyExit(code, signal))
      if (code !== HALT_CODE || this.#halt !== null) return report()
      const timer = setTimeout(report, HALT_REASON_TIMEOUT_MS)
      child.once('disconnect', () => {
        clearTimeout(timer)
        report()
      })
    })
  }

  #markDead(): void {
    this.state = 'dead'
    if (this.pid !== undefined) {
      // The group has the programs that a user's handler has started.
      signalTargetOf(this.pid, 'group').killNow()
      this.#options.watchdog.removeGroup(this.pid)
    }
    for (const id of [...this.#inspections.keys()]) this.#resolveInspection(id, null)
    this.#options.onGone()
  }

  protected override end(exit: NodeExit): void {
    this.#bound.reject(new NodeDidNotStart(this.id, exit.why, exit.damaged))
    super.end(exit)
  }

  #classifyExit(code: number | null, signal: NodeJS.Signals | null): NodeExit {
    if (this.isKilled) return KILLED
    if (code === HALT_CODE) return { reason: 'halted', why: 'halted without a reason', ...this.#halt }
    const [how, line] = [describeExit({ code, signal }), this.#errorLine()]
    return { reason: 'crashed', why: line === null ? how : `${how}: ${line}` }
  }

  /** Returns the line of this incarnation's log that most likely states the error. */
  #errorLine(): string | null {
    const lines = readFileTail(this.#options.logFile, 4_096, this.#logStart).trim().split('\n')
    const line = lines.find((text) => /^\w*(Error|Failed)\b/.test(text)) ?? lines.at(-1)
    return line === undefined || line === '' ? null : line.trim()
  }

  #receive(message: FromChild): void {
    switch (message.type) {
      case 'bound':
        this.#runningSinceMs = null
        this.#bound.resolve(message.port)
        return
      case 'status':
        this.lastReport = { status: message.status, host: message.host, atMs: this.#options.clock.steadyMs(), copy: message.copy ?? null }
        return
      case 'events':
        this.#options.onEvents(message.events)
        return
      case 'slow-handler':
        if (!this.wasJustResumed) this.#options.clock.userCode?.onSlow(this.id, message.handler)
        return
      case 'inspected':
        if (message.copy !== undefined && this.lastReport !== null) this.lastReport = { ...this.lastReport, copy: message.copy }
        if (message.counters !== undefined && this.lastReport?.host)
          this.lastReport = { ...this.lastReport, host: { ...this.lastReport.host, ...message.counters } }
        this.#resolveInspection(message.id, message.answer)
        return
      case 'halt':
        this.#halt = { why: message.reason, ...(message.damaged && { damaged: true }) }
    }
  }

  #resolveInspection(id: number, answer: unknown): void {
    const resolve = this.#inspections.get(id)
    if (resolve === undefined) return
    this.#inspections.delete(id)
    resolve(answer)
  }
}

/** Returns the kind of a command. A later command of the same kind makes an earlier one obsolete. */
function kindOf(message: ToChild): string {
  if (message.type !== 'control') return message.type
  return message.control.type === 'set' ? `set ${message.control.name}` : message.control.type
}

/**
 * Returns the environment for node processes, without the lab's debugger, hooks and coverage. Also drops NODE_EXTRA_CA_CERTS: nodes use no
 * TLS, and with it Node loads all certificates at startup, which takes twice as long as the startup itself.
 */
function nodeEnvironment(): NodeJS.ProcessEnv {
  const { NODE_OPTIONS: _options, NODE_V8_COVERAGE: _coverage, NODE_EXTRA_CA_CERTS: _certificates, ...rest } = process.env
  return rest
}
