/** Starts the programs of a run, servers and tools alike, each as a process tree that cannot outlive the lab. */

import { basename, join, resolve } from 'node:path'
import { StringDecoder } from 'node:string_decoder'
import { setTimeout as pause } from 'node:timers/promises'
import type { LauncherContext } from '../../../cluster/node-handle.ts'
import type { TcpRelay } from '../../../network/tcp/tcp-relay.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { programEnvironment } from '../../../protocol/program-environment.ts'
import { messageOf } from '../../../util/error-message.ts'
import { BoundedLog } from '../../../util/io/bounded-log.ts'
import { EnvironmentFailure } from '../../../util/io/environment-errors.ts'
import { isExecutableFile } from '../../../util/io/executable-file.ts'
import { describeExit } from '../../../util/io/exit-status.ts'
import { quotedLine } from '../../../util/quotation.ts'
import { type DataFolders, isOpenToAll } from '../data-folders.ts'
import { findProgram } from '../program-lookup.ts'
import type { Command, CommandResult, RunOptions } from '../types.ts'
import { LineLabeller } from './line-labeller.ts'
import { ProcessTree, tagPrefix } from './process-tree.ts'
import type { RunCleaner } from './run-cleaner.ts'

export interface ProgramExit extends CommandResult {
  readonly signal: NodeJS.Signals | null
}

export interface RunningProgram {
  readonly pid: number
  readonly tree: Pick<ProcessTree, 'stop' | 'resume' | 'kill' | 'killNow'>
  /** Resolves when the program and all its descendants have ended. Never rejects. */
  readonly exited: Promise<ProgramExit>
  /** Returns the end of the output so far. */
  output(): string
}

export interface StartOptions {
  readonly isQuery?: boolean
  /** Whether `programsOf` leaves it out, so that a kill of its member spares it. */
  readonly outlivesMember?: boolean
  /** Whether the id is that of a client. The program then runs as the lab's own user, and has no log. */
  readonly isClient?: boolean
  /** Whether it is the user's application. That runs as the lab's own user too, and may listen on any address. */
  readonly isApplication?: boolean
  /** Goes before each line in the log and for `onOutput`, to tell the program from others of the same id. */
  readonly label?: string | null
  /** Called before the spawn. The start is cancelled if it returns false. */
  isWanted?(): boolean
  onOutput?(chunk: Buffer): void
  onStdout?(chunk: Buffer): void
  /** Receives the decoded output, with the index of its stream. */
  onText?(text: string, stream: number): void
}

export interface ProgramRunnerOptions extends Pick<LauncherContext, 'start' | 'prefix' | 'watchdog'> {
  readonly runDir: string
  /** The user's variables that every program gets. */
  readonly passEnv: readonly string[]
  readonly folders: DataFolders
  readonly cleaner: RunCleaner
  /** Is told which program's connections count as a member's or client's, and when tools run. */
  readonly relay: Pick<TcpRelay, 'setProcess' | 'addClientProcess' | 'addToolProcess'> & {
    readonly shortConnections: Pick<TcpRelay['shortConnections'], 'addToolRun'>
  }
}

export const MAX_LOG_BYTES = 8 * 1024 * 1024
/** How much of a full log is kept. */
const KEPT_LOG_BYTES = 1024 * 1024
/** The pause after each read of logged output. It slows a flood to about 30 MB a second, which leaves the lab's thread time for the relay. */
const READ_PAUSE_MS = 2
const TOOL_TIMEOUT_MS = 60_000
/** How long the last output of an ended program may take to arrive. */
const DRAIN_TIMEOUT_MS = 500
export const MAX_OUTPUT_CHARACTERS = 65_536
const MAX_QUOTED_LINES = 12
const MAX_QUOTED_LINE_CHARACTERS = 400

export class ProgramRunner {
  readonly #options: ProgramRunnerOptions
  readonly #logs = new Map<EndpointId, BoundedLog>()
  readonly #running = new Map<RunningProgram, EndpointId | null>()
  readonly #mainPids = new Map<EndpointId, number>()
  /** Whether programs can be tagged. If not, a descendant is found only for as long as its parent lives. */
  readonly #canTag: Promise<boolean>
  /** The tag of all programs whose stray descendants are killed only at the end of the run. */
  readonly #runTag: string
  #isClosed = false

  constructor(options: ProgramRunnerOptions) {
    this.#options = options
    this.#runTag = options.cleaner.nextTag()
    const [program = '', ...args] = tagPrefix(this.#runTag)
    const trial = options.start([program, ...args, 'true'], { stdio: 'ignore', env: programEnvironment(process.env, []) })
    this.#canTag = trial.result.then(({ exitCode }) => exitCode === 0)
  }

  /** The folder for scripts that the run puts on a client's PATH. */
  get wrapperFolder(): string {
    return resolve(this.#options.runDir, 'bin')
  }

  /** Returns the running programs of a member: its server and its tools. */
  programsOf(id: EndpointId): RunningProgram[] {
    return [...this.#running].flatMap(([program, owner]) => (owner === id ? [program] : []))
  }

  /** Returns the wrapper command for a program that is started elsewhere, so that none of its descendants outlives the run. */
  async runTagPrefix(): Promise<string[]> {
    return (await this.#canTag) ? withProgramPath(tagPrefix(this.#runTag)) : []
  }

  /** Starts a program of a member. Rejects with EnvironmentFailure if it cannot be run. */
  async start(
    id: EndpointId,
    command: Command,
    {
      isQuery = false,
      outlivesMember = false,
      isClient = false,
      isApplication = false,
      label = null,
      isWanted = () => true,
      onOutput,
      onStdout,
      onText,
    }: StartOptions = {},
  ): Promise<RunningProgram> {
    const { start, prefix, watchdog, folders, cleaner } = this.#options
    // Queries run several times a second, and searching /proc for a tag of each would hold up the relay.
    const tag = (await this.#canTag) && !isQuery ? cleaner.nextTag() : null
    const tagging = tag === null ? await this.runTagPrefix() : withProgramPath(tagPrefix(tag))
    if (this.#isClosed || !isWanted()) throw new Error('its start was cancelled')
    const user = isClient || isApplication ? null : folders.user
    const cwd = command.cwd ?? folders.dirOf(id)
    const named = [...this.#options.passEnv, ...(command.passEnv ?? [])]
    const env = programEnvironment(process.env, named, { ...(user !== null && { HOME: folders.dirOf(id) }), ...command.env })
    const [name = '', ...args] = command.argv
    const [first = '', ...rest] = [
      ...withProgramPath(prefix),
      ...tagging,
      this.#resolve(name, cwd, command.env?.PATH, user !== null),
      ...args,
    ]
    // A session of its own keeps Ctrl-C in the lab's terminal from reaching the program.
    const child = start([first, ...rest], { detached: true, cwd, env, stdio: ['ignore', 'pipe', 'pipe'], ...user })
    const { pid } = child
    if (pid === undefined) {
      const { cause } = await child.result
      throw new EnvironmentFailure(`cannot start ${name} for ${id}: ${messageOf(cause)}`, cause)
    }
    watchdog.addGroup(pid)
    if (!isQuery) cleaner.add(pid)
    const forget = isApplication ? this.#options.relay.addClientProcess(id, pid) : null
    if (!isApplication && !isQuery && !isClient && !this.#mainPids.has(id)) this.#setMainPid(id, pid)
    // A killed descendant may leave shared memory too, as the server that `initdb` runs does.
    const tree = new ProcessTree(pid, tag, (killed) => cleaner.add(killed))
    const tails = { stdout: '', output: '' }
    const streams = [child.stdout, child.stderr].flatMap((stream) => stream ?? [])
    const log = (chunk: Buffer): void => {
      if (chunk.length === 0) return
      if (!isClient) this.#logOf(id).append(chunk)
      onOutput?.(chunk)
    }
    const labellers = label === null ? [] : streams.map(() => new LineLabeller(label))
    for (const [at, stream] of streams.entries()) {
      const decoder = new StringDecoder()
      const labeller = labellers[at]
      stream.on('data', (chunk: Buffer) => {
        const text = decoder.write(chunk)
        tails.output = (tails.output + text).slice(-MAX_OUTPUT_CHARACTERS)
        if (stream === child.stdout) tails.stdout = (tails.stdout + text).slice(-MAX_OUTPUT_CHARACTERS)
        if (isQuery) return
        onText?.(text, at)
        log(labeller === undefined ? chunk : Buffer.from(labeller.add(text)))
        if (stream === child.stdout) onStdout?.(chunk)
        stream.pause()
        setTimeout(() => stream.resume(), READ_PAUSE_MS)
      })
    }
    const drained = Promise.all(streams.map((stream) => new Promise((resolve) => stream.once('close', resolve))))
    const finish = async (code: number | null, signal: NodeJS.Signals | null): Promise<ProgramExit> => {
      await tree.kill()
      watchdog.removeGroup(pid)
      forget?.()
      if (this.#mainPids.get(id) === pid) this.#setMainPid(id, null)
      await Promise.race([drained, pause(DRAIN_TIMEOUT_MS, undefined, { ref: false })])
      for (const stream of streams) stream.destroy()
      for (const labeller of labellers) log(Buffer.from(labeller.flush()))
      this.#running.delete(program)
      return { code, signal, ...tails }
    }
    const exited = new Promise<ProgramExit>((resolve) => child.once('exit', (code, signal) => resolve(finish(code, signal))))
    const program: RunningProgram = { pid, tree, exited, output: () => tails.output }
    this.#running.set(program, outlivesMember ? null : id)
    return program
  }

  /** Runs a tool to its end. See `ServerHost.run`. */
  async run(
    id: EndpointId,
    command: Command,
    { timeoutMs = TOOL_TIMEOUT_MS, isQuery = false, operatorClient, signal }: RunOptions = {},
  ): Promise<CommandResult> {
    const { relay } = this.#options
    const endToolRun = relay.shortConnections.addToolRun()
    const program = await this.start(id, command, { isQuery, outlivesMember: operatorClient !== undefined }).catch((error: unknown) => {
      endToolRun()
      throw error
    })
    const forgetCaller = operatorClient === undefined ? undefined : relay.addToolProcess(operatorClient, program.pid)
    let isLate = false
    const timer = setTimeout(() => {
      isLate = true
      void program.tree.kill()
    }, timeoutMs)
    const kill = (): void => void program.tree.kill()
    if (signal?.aborted) kill()
    signal?.addEventListener('abort', kill)
    const exit = await program.exited
    signal?.removeEventListener('abort', kill)
    clearTimeout(timer)
    forgetCaller?.()
    endToolRun()
    if (exit.code === 0 || isQuery) return { code: exit.code, stdout: exit.stdout, output: exit.output }
    const problem = isLate ? `did not finish within ${timeoutMs / 1000} s` : `ended with ${describeExit(exit)}`
    throw new Error(withLogTail(`${basename(command.argv[0] ?? '')} ${problem}`, exit.output))
  }

  /** Kills all programs, and refuses to start more. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#running.keys()].map(({ tree, exited }) => tree.kill().then(() => exited)))
    for (const log of this.#logs.values()) log.close()
  }

  /** Returns the program's absolute path. A wrapper would report a missing program only as an exit code. */
  #resolve(name: string, cwd: string, searchPath: string | undefined, isUnprivileged: boolean): string {
    const path = name.includes('/') ? resolve(cwd, name) : findProgram({ names: [name] }, {}, searchPath)
    if (!isExecutableFile(path)) throw new EnvironmentFailure(`cannot run ${path}: it is missing, or not executable`)
    if (!isUnprivileged || isOpenToAll(path)) return path
    throw new EnvironmentFailure(
      `${path} refuses to run as root, and the user "nobody" cannot access it: install it in a folder such as /opt`,
    )
  }

  /** A member's main process is its server, or a tool that runs while the server does not. */
  #setMainPid(id: EndpointId, pid: number | null): void {
    if (pid === null) this.#mainPids.delete(id)
    else this.#mainPids.set(id, pid)
    this.#options.relay.setProcess(id, pid)
  }

  #logOf(id: EndpointId): BoundedLog {
    const file = join(this.#options.runDir, 'nodes', `${id}.log`)
    // Only the user may read the log, since a server may print its configuration with the password.
    return this.#logs.getOrInsertComputed(
      id,
      () => new BoundedLog({ file, maxBytes: MAX_LOG_BYTES, keptBytes: KEPT_LOG_BYTES, mode: 0o600 }),
    )
  }
}

/** Looks a wrapper up on the lab's own PATH, since the wrapped command may set another. */
function withProgramPath([wrapper, ...args]: readonly string[]): string[] {
  return wrapper === undefined ? [] : [findProgram({ names: [wrapper] }), ...args]
}

/** Returns the last lines of a program's output, each cut to a readable length. */
export function lastLinesOf(output: string): string[] {
  const lines = output.split(/\r?\n/).filter((line) => line.trim() !== '')
  return lines.slice(-MAX_QUOTED_LINES).map((line) => line.slice(0, MAX_QUOTED_LINE_CHARACTERS))
}

export function withLogTail(problem: string, output: string): string {
  const lines = lastLinesOf(output)
  return lines.length === 0 ? `${problem}, and printed nothing` : [`${problem}. The end of its log:`, ...lines.map(quotedLine)].join('\n  ')
}
