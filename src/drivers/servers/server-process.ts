/** Controls one incarnation of a member: prepares its folder, starts its server, waits until it is ready, and polls its status. */

import { setMaxListeners } from 'node:events'
import { constants } from 'node:os'
import type { LauncherContext, NodeHandle, StatusReport, StopOutcome, StopRequest } from '../../cluster/node-handle.ts'
import { signal } from '../../cluster/process/signal-target.ts'
import { KILLED, type NodeExit, SupervisedProcess } from '../../cluster/process/supervised-process.ts'
import type { EndpointId, ProcessQuery } from '../../protocol/machine.ts'
import { messageOf } from '../../util/error-message.ts'
import { EnvironmentFailure, NodeDidNotStart } from '../../util/io/environment-errors.ts'
import { describeExit } from '../../util/io/exit-status.ts'
import { quotation } from '../../util/quotation.ts'
import type { LogWatch } from './process/log-watch.ts'
import { lastLinesOf, type ProgramExit, type ProgramRunner, type RunningProgram, withLogTail } from './process/program-runner.ts'
import type { MemberStatus, ServerSystem, StartInfo } from './types.ts'
import { pollUntil, unlessAborted, withTimeout } from './waiting.ts'

/** Starts a member that is not a single command of a server. */
interface Launcher {
  /** `isWanted` returns false once the member has been killed, or has ended. */
  launch(isWanted: () => boolean): Promise<RunningProgram>
}

export interface ServerProcessOptions {
  readonly id: EndpointId
  readonly start: StartInfo
  readonly system: Pick<
    ServerSystem,
    | 'prepare'
    | 'isReady'
    | 'answersPeers'
    | 'isListening'
    | 'afterStart'
    | 'onReady'
    | 'status'
    | 'inspect'
    | 'readyTimeoutMs'
    | 'stopSignal'
    | 'gracefulStop'
  > &
    (Pick<ServerSystem, 'command'> | Launcher)
  /** Set if `prepare` waits for the rest of the cluster. The supervisor then does not wait for the program; the owner awaits `ready`. */
  readonly isDeferred?: boolean
  /** Is applied to the program's output before any of it is quoted. */
  filterOutput?(output: string): string
  readonly log?: LogWatch
  /** Whether an exit with code 0 is in order now, as it is for a member that is being removed. */
  mayExit?(): boolean
  /** Completes "timed out waiting for …". */
  readyText?(): string
  /** Replaces the account of an exit that the lab did not cause. */
  explainExit?(exit: ProgramExit, isStarting: boolean): string
  readonly runner: ProgramRunner
  readonly watchdog: LauncherContext['watchdog']
  /** The `host:port` for applications, which is added to each status that names none. */
  readonly address: string | undefined
  /** Makes the relay accept calls to the member. */
  openFronts(): Promise<void>
  /** Called before the spawn in place of `openFronts`, if that has to wait for the server. */
  checkFronts?(): Promise<void>
  /** Awaited between `prepare` and the spawn. */
  onPrepared?(): Promise<void>
  /** Called before the lab kills the server. */
  onKill?(): void
  /** Called when the server has become live, and after each status that it reports. */
  onStatus?(): void
  /** Called when the member begins to claim leadership, or claims it in a new term. */
  onLeadership(status: MemberStatus): void
  onExit(exit: NodeExit): void
}

export const READY_TIMEOUT_MS = 30_000
const STATUS_INTERVAL_MS = 200
/** A status query that has not returned after this long is abandoned, so that polling goes on. */
const STATUS_TIMEOUT_MS = 2_000
/** How long a server may take to obey `ServerSystem.stopSignal` before it is killed. */
const SHUTDOWN_TIMEOUT_MS = 2_000

/** As in Kubernetes. Redis alone may wait 10 s for its replicas. */
const DEFAULT_GRACE_MS = 30_000
/** A shell, or a Java VM, that a signal ends exits with this code plus the signal's number. */
const SIGNAL_EXIT_BASE = 128

export class ServerProcess extends SupervisedProcess implements NodeHandle {
  /** Resolves when the server is ready. Rejects with NodeDidNotStart or EnvironmentFailure. */
  readonly ready: Promise<void>
  lastReport: (StatusReport & { readonly status: MemberStatus }) | null = null
  readonly #options: ServerProcessOptions
  readonly #spawned: Promise<RunningProgram>
  /** Aborted with the reason when the start can no longer succeed. */
  readonly #starting = new AbortController()
  #program: RunningProgram | null = null
  #sleepingPids: readonly number[] = []
  #statusQuery: Promise<void> | null = null
  #statusTimer: NodeJS.Timeout | undefined
  #hasStopSignal = false

  constructor(options: ServerProcessOptions) {
    super(options.onExit)
    this.#options = options
    // A kill also ends the member's tools, which may run before its server does.
    const trees = () => [this.#program, ...options.runner.programsOf(options.id)].flatMap((program) => program?.tree ?? [])
    this.target = {
      stop: async () => {
        const pids = (await this.#program?.tree.stop()) ?? []
        // A stopped child cannot notice that its parent has died, so the watchdog must know each one.
        if (this.state === 'asleep') this.#setSleepingPids(pids)
      },
      resume: () => {
        this.#program?.tree.resume()
        this.#setSleepingPids([])
      },
      kill: () => Promise.all(trees().map((tree) => tree.kill())),
      killNow: () => {
        for (const tree of trees()) tree.killNow()
      },
    }
    setMaxListeners(0, this.#starting.signal)
    this.#spawned = this.#spawn().catch((error: unknown) => {
      this.end(KILLED)
      throw this.#startFailureOf(this.#starting.signal.reason ?? error)
    })
    this.ready = this.#spawned.then(() => this.#becomeReady())
    // The supervisor reports a failed start through `started` and `ready`, but may await only the first.
    this.ready.catch(() => {})
  }

  started(): Promise<unknown> {
    return this.#options.isDeferred === true ? Promise.resolve() : this.#spawned
  }

  /** Resolves when the supervisor may go on after the start. */
  released(): Promise<void> {
    return this.#options.isDeferred === true ? Promise.resolve() : this.ready
  }

  /** Makes a start that is under way fail with this error. */
  abortStart(reason: unknown): void {
    this.#starting.abort(reason)
  }

  async refresh(timeoutMs: number): Promise<void> {
    // A query that is already under way may have been answered before the change that the caller wants to see.
    const queryAgain = async (): Promise<void> => {
      await this.#statusQuery
      await this.#queryStatus()
    }
    await withTimeout(queryAgain(), timeoutMs).catch(() => {})
  }

  async inspect(query: ProcessQuery, timeoutMs: number): Promise<unknown> {
    if (query.what === 'mode' && query.about === 'stderr') return lastLinesOf(this.#output())
    if (query.what === 'mode' && this.state === 'live') {
      const { id, system } = this.#options
      return system.inspect === undefined ? null : withTimeout(system.inspect(id, query.about, query.args), timeoutMs).catch(() => null)
    }
    if (query.what !== 'status' || this.state !== 'live') return null
    await this.refresh(timeoutMs)
    return this.lastReport?.status ?? null
  }

  get isStopping(): boolean {
    return this.#hasStopSignal && !this.isDead()
  }

  /** Only the main process gets the signal. The fronts stay open until it exits, so that it can finish its work and hand over its role. */
  async stop(request: StopRequest): Promise<StopOutcome | null> {
    const { id, system } = this.#options
    const program = this.#program
    if (program === null || this.isDead()) return null
    const own = system.gracefulStop?.(id)
    const sent = own?.signal ?? 'SIGTERM'
    const graceMs = request.graceMs ?? own?.graceMs ?? DEFAULT_GRACE_MS
    this.#hasStopSignal = true
    signal(program.pid, sent)
    // A paused server can act on the signal only once it runs.
    this.resume()
    request.onSignal(id, sent)
    const ending = await withTimeout(unlessAborted(program.exited, request.abort), graceMs).then(
      (exit): StopOutcome['ending'] => (isCleanExit(exit, sent) ? { kind: 'clean' } : { kind: 'failed', exit: describeExit(exit) }),
      (): StopOutcome['ending'] => ({ kind: request.abort.aborted ? 'interrupted' : 'overdue' }),
    )
    await this.kill()
    return { id, signal: sent, graceMs, ending }
  }

  /** Ends the server at the end of the run, with the system's own signal if it has one. */
  async shutDown(): Promise<void> {
    const { stopSignal } = this.#options.system
    if (stopSignal !== undefined && this.#program !== null && this.state !== 'dead') {
      this.markKilled()
      this.resume()
      signal(this.#program.pid, stopSignal)
      await withTimeout(this.exited, SHUTDOWN_TIMEOUT_MS).catch(() => {})
    }
    await this.kill()
  }

  #output(): string {
    const output = this.#program?.output() ?? ''
    return this.#options.filterOutput?.(output) ?? output
  }

  /** What must hold before the relay accepts calls to the member; null if it accepts them from the spawn on. */
  get #frontsCondition(): { readonly what: string; test(): boolean | Promise<boolean> } | null {
    const { id, start, system } = this.#options
    if (start.isClusterStart && system.answersPeers !== undefined)
      return { what: 'it to answer its peers', test: () => system.answersPeers?.(id) ?? true }
    return system.isListening === undefined ? null : { what: 'it to be ready', test: () => system.isListening?.(id) ?? true }
  }

  async #spawn(): Promise<RunningProgram> {
    const { id, start, system, runner, openFronts, checkFronts, onPrepared } = this.#options
    const { signal: aborted } = this.#starting
    await unlessAborted(this.#frontsCondition === null ? openFronts() : checkFronts?.(), aborted)
    await unlessAborted(system.prepare?.(id, start), aborted)
    await onPrepared?.()
    aborted.throwIfAborted()
    const isWanted = (): boolean => !aborted.aborted
    const onText = (text: string, stream: number): void => this.#options.log?.add(text, stream)
    const program = await ('launch' in system ? system.launch(isWanted) : runner.start(id, system.command(id, start), { isWanted, onText }))
    this.#program = program
    this.pid = program.pid
    if (this.isKilled) void program.tree.kill()
    void program.exited.then((exit) => this.#onProgramExit(exit))
    return program
  }

  async #becomeReady(): Promise<void> {
    const { id, start, system, openFronts } = this.#options
    const { signal: aborted } = this.#starting
    const timeoutMs = system.readyTimeoutMs ?? READY_TIMEOUT_MS
    const condition = this.#frontsCondition
    try {
      if (condition !== null) {
        await pollUntil(condition.what, condition.test, timeoutMs, aborted)
        aborted.throwIfAborted()
        await openFronts()
      }
      await this.#runAfterStart(timeoutMs)
      await pollUntil(this.#options.readyText?.() ?? 'it to be ready', () => system.isReady(id, start), timeoutMs, aborted)
      await unlessAborted(system.onReady?.(id, start), aborted)
      if (!start.isClusterStart) await unlessAborted(this.#readStatus(), aborted)
      aborted.throwIfAborted()
    } catch (error) {
      if (aborted.aborted) throw aborted.reason
      if (error instanceof EnvironmentFailure || error instanceof NodeDidNotStart) throw error
      throw new NodeDidNotStart(id, withLogTail(messageOf(error), this.#output()))
    }
    this.state = 'live'
    this.#options.onStatus?.()
    this.#statusTimer = setInterval(() => void this.#queryStatus(), STATUS_INTERVAL_MS).unref()
    void this.#queryStatus()
  }

  /** The end of the server aborts the start, and so kills the tool. */
  async #runAfterStart(readyTimeoutMs: number): Promise<void> {
    const { id, start, system, runner, filterOutput } = this.#options
    const tool = system.afterStart?.(id)
    if (tool === undefined) return
    const { signal: aborted } = this.#starting
    await pollUntil('it to be ready', () => system.isReady(id, { ...start, isClusterStart: false }), readyTimeoutMs, aborted)
    await runner.run(id, tool.command, { timeoutMs: tool.timeoutMs, signal: aborted }).catch((error: unknown) => {
      if (error instanceof EnvironmentFailure) throw error
      const why = `its after-start command failed: ${messageOf(error)}`
      throw new NodeDidNotStart(id, filterOutput?.(why) ?? why)
    })
  }

  #startFailureOf(error: unknown): Error {
    if (error instanceof EnvironmentFailure || error instanceof NodeDidNotStart) return error
    return new NodeDidNotStart(this.#options.id, messageOf(error))
  }

  /** Reads the status, unless a query is under way. */
  #queryStatus(): Promise<void> {
    if (this.state !== 'live') return Promise.resolve()
    this.#statusQuery ??= this.#readStatus().finally(() => {
      this.#statusQuery = null
    })
    return this.#statusQuery
  }

  async #readStatus(): Promise<void> {
    const { id, system, address, onLeadership, onStatus } = this.#options
    try {
      const status = { ...(address !== undefined && { address }), ...(await withTimeout(system.status(id), STATUS_TIMEOUT_MS)) }
      const before = this.lastReport?.status
      this.lastReport = { status, host: null, atMs: performance.now(), copy: null }
      if (leads(status) && (!leads(before) || before?.term !== status.term)) onLeadership(status)
      onStatus?.()
    } catch {
      // The previous status stays, and its age shows that the server does not answer.
    }
  }

  protected override markKilled(): void {
    super.markKilled()
    this.#options.onKill?.()
    this.abortStart(new NodeDidNotStart(this.#options.id, KILLED.why))
  }

  #setSleepingPids(pids: readonly number[]): void {
    const { watchdog } = this.#options
    for (const pid of this.#sleepingPids) watchdog.remove(pid)
    for (const pid of pids) watchdog.add(pid)
    this.#sleepingPids = pids
  }

  #onProgramExit(exit: ProgramExit): void {
    const hint = exit.code === 0 ? ' (a server must stay in the foreground)' : ''
    const explained = this.#options.explainExit?.(exit, this.state === 'starting')
    const output = this.#options.filterOutput?.(exit.output) ?? exit.output
    this.#options.log?.end()
    const fatal = this.isKilled ? undefined : this.#options.log?.crashReason()
    const report = explained ?? withLogTail(`it ended with ${describeExit(exit)}${fatal ? `: ${quotation(fatal.line)}` : hint}`, output)
    this.abortStart(new NodeDidNotStart(this.#options.id, report))
    // The supervisor quotes this reason for a start that has failed, so it then includes the log.
    const why =
      this.state === 'starting' || explained !== undefined
        ? report
        : [describeExit(exit), ...(fatal ? [fatal.line] : lastLinesOf(output).slice(-1)).map(quotation)].join(': ')
    const isPlanned = this.isKilled || this.#hasStopSignal || (exit.code === 0 && this.#options.mayExit?.() === true)
    this.end(isPlanned ? KILLED : { reason: 'crashed', why, ...(fatal && { fatal }) })
  }

  protected override end(exit: NodeExit): void {
    clearInterval(this.#statusTimer)
    this.#setSleepingPids([])
    super.end(exit)
  }
}

/** A server may end itself with the signal after its shutdown, as etcd does. */
function isCleanExit(exit: ProgramExit, sent: NodeJS.Signals): boolean {
  return exit.code === 0 || exit.signal === sent || exit.code === SIGNAL_EXIT_BASE + constants.signals[sent]
}

function leads(status: MemberStatus | undefined): boolean {
  return status?.isLeader === true && status.deposed !== true
}
