/** Keeps one process of the user's client program for each of the lab's clients, and replaces a process that has ended. */
import { SERVER_OPERATIONS } from '../../../modes/servers/server-mode.ts'
import type { EndpointId, Operation } from '../../../protocol/machine.ts'
import { BoundedLog } from '../../../util/io/bounded-log.ts'
import type { ServerHost, Session } from '../types.ts'
import { ClientProgram, type ClientProgramOptions, TIMEOUT_SHARE } from './client-program.ts'
import { OperationAdapter } from './operation-adapter.ts'
import { StartupEstimate } from './startup-estimate.ts'

const MAX_CLIENT_PROGRAMS = 64
/** How much of the programs' standard error a run keeps. */
const MAX_LOG_BYTES = 4 * 1024 * 1024
/** A broken program fails the same way for every operation of a load, so only this many different problems are reported. */
const MAX_REPORTED_PROBLEMS = 5

export interface ClientPoolOptions extends Pick<ClientProgramOptions, 'watchdog' | 'needsNewValue' | 'mayOmitReceipt' | 'mask'> {
  commandOf(client: EndpointId): ClientProgramOptions['command']
  /** The operations that the program offers. Default: those on plain keys. */
  readonly operations?: readonly string[]
  /** The file that receives the standard error of all the processes. */
  readonly logFile: string
  /** Called with the pid of a client's new program, and with null once it is stopped. */
  onClientProcess?(client: EndpointId, pid: number | null): void
  onProblem(node: EndpointId, why: string): void
  lastSenderTo?: ServerHost['lastSenderTo']
}

export class ClientPool {
  readonly #options: ClientPoolOptions
  readonly #adapter: OperationAdapter
  /** The programs by client, the least recently connected first. */
  readonly #programs = new Map<EndpointId, ClientProgram>()
  readonly #reported = new Set<string>()
  /** When each program that has not answered yet was started (`performance.now()`). */
  readonly #starting = new WeakMap<ClientProgram, number>()
  readonly #startup = new StartupEstimate()
  /** Opened at the first output, so that quiet programs leave no file. */
  #stderrLog: BoundedLog | null = null
  #isClosed = false

  constructor(options: ClientPoolOptions) {
    this.#options = options
    this.#adapter = new OperationAdapter(options.operations ?? SERVER_OPERATIONS)
  }

  /** Returns a session that sends the client's requests for `node` to its program. Rejects if the program cannot be started. */
  async connect(client: EndpointId, node: EndpointId, address: string): Promise<Session> {
    const known = this.#programs.get(client)
    this.#programs.delete(client)
    const program = known?.isUsable === true && !known.isBusy ? known : this.#replace(known, client, node)
    this.#programs.set(client, program)
    if (program !== known) this.#starting.set(program, performance.now())
    await program.started
    const startupMs = (): number => this.#startupMsOf(program)
    let unanswered: Operation | null = null
    return {
      perform: async (asked) => {
        const before = this.#options.lastSenderTo?.(client)
        const result = await this.#adapter.perform(asked, async (operation) => {
          unanswered = operation
          const outcome = await program.request(operation, client, node, address)
          unanswered = null
          if (program.isUsable) this.#noteAnswer(program)
          return outcome
        })
        // A program may follow a redirect, or choose the node itself, so only its traffic tells which one has answered.
        const sender = this.#options.lastSenderTo?.(client)
        return result.outcome === 'ok' && sender != null && sender.atMs !== before?.atMs ? { ...result, node: sender.id } : result
      },
      get startupMs() {
        return startupMs()
      },
      get isClosed() {
        return !program.isUsable
      },
      // A program that has answered outlives the session. One that has not must end, or its late answer would be taken for the next one.
      close: () => {
        if (unanswered === null) return
        this.#noteSilence(program, unanswered, node)
        program.stop()
      },
    }
  }

  close(): void {
    this.#isClosed = true
    for (const program of this.#programs.values()) program.stop()
    this.#programs.clear()
    this.#stderrLog?.close()
  }

  #noteAnswer(program: ClientProgram): void {
    const startedAtMs = this.#starting.get(program)
    if (startedAtMs === undefined) return
    this.#starting.delete(program)
    this.#startup.noteAnswer(performance.now() - startedAtMs)
  }

  #noteSilence(program: ClientProgram, { timeoutUs }: Operation, node: EndpointId): void {
    const startedAtMs = this.#starting.get(program)
    if (startedAtMs === undefined || this.#startup.hasAnswer) return
    const silentMs = performance.now() - startedAtMs
    this.#startup.noteSilence(silentMs)
    // An operation that was interrupted before its answer was due is no fault of the program.
    if (silentMs < (timeoutUs / 1000) * TIMEOUT_SHARE) return
    const advice =
      this.#startup.allowanceMs(this.#programs.size) > 0
        ? 'The program may be slow to start, so the lab will wait longer next time'
        : 'Make sure that it starts within a minute, and flushes each answer'
    this.#report(node, `the client program timed out before its first answer. ${advice}`)
  }

  #startupMsOf(program: ClientProgram): number {
    return this.#starting.has(program) ? this.#startup.allowanceMs(this.#programs.size) : 0
  }

  #replace(old: ClientProgram | undefined, client: EndpointId, node: EndpointId): ClientProgram {
    old?.stop()
    if (this.#isClosed) throw new Error('the run has ended')
    if (this.#programs.size >= MAX_CLIENT_PROGRAMS) {
      const idle = [...this.#programs].find(([, program]) => !program.isBusy)
      if (idle === undefined) throw new Error(`at most ${MAX_CLIENT_PROGRAMS} client programs run at once; use fewer clients`)
      idle[1].stop()
      this.#programs.delete(idle[0])
    }
    return new ClientProgram({
      ...this.#options,
      command: this.#options.commandOf(client),
      onProcess: (pid) => this.#options.onClientProcess?.(client, pid),
      onStderr: (text) => this.#log(text),
      onProblem: (why) => this.#report(node, why),
    })
  }

  #report(node: EndpointId, why: string): void {
    if (this.#reported.has(why) || this.#reported.size >= MAX_REPORTED_PROBLEMS) return
    this.#reported.add(why)
    this.#options.onProblem(node, why)
  }

  #log(text: string): void {
    if (this.#isClosed) return
    this.#stderrLog ??= new BoundedLog({ file: this.#options.logFile, maxBytes: MAX_LOG_BYTES })
    this.#stderrLog.append(Buffer.from(text))
  }
}
