/** The temporary folder in which submissions are built, and the processes that run there. Neither outlives `mark`. */

import { mkdirSync, mkdtempSync, realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { processStarter, type StartProcess } from '../../cluster/process/execa-spawn.ts'
import { OrphanWatchdog } from '../../cluster/process/orphan-watchdog.ts'
import { ProcessTree, tagPrefix } from '../../drivers/servers/process/process-tree.ts'
import { RunCleaner } from '../../drivers/servers/process/run-cleaner.ts'
import { namedValues, programEnvironment } from '../../protocol/program-environment.ts'
import { SecretIndex, withMasks } from '../../secrets/masking/secret-index.ts'
import { messageOf } from '../../util/error-message.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { MAX_PROCESSES, UsageMeter } from './usage-meter.ts'

export interface WatchedCommand {
  readonly argv: readonly string[]
  readonly cwd: string
  readonly env?: Readonly<Record<string, string>>
  /** Whether the command is the lab, whose descendants are the nodes. */
  readonly isLab: boolean
  readonly memoryMb: number
  /** The limit on real time, less the time spent waiting for a CPU. */
  readonly ownTimeMs: number
  readonly wallTimeMs: number
  onStdout?(text: string, meter: UsageMeter): void
}

export interface WatchedExit {
  readonly code: number | null
  readonly signal: string | null
  /** The limit for which the command was killed. */
  readonly exceeded: 'memory' | 'processes' | 'output' | 'own time' | 'wall time' | null
  /** The end of standard output and standard error, interleaved. */
  readonly output: string
  readonly meter: UsageMeter
}

export const MAX_OUTPUT_MB = 16
const OUTPUT_TAIL_CHARS = 8192
const SAMPLE_MS = 100
/** How long the last output of an ended command may take to arrive, if a process that could not be found still holds the pipe. */
const DRAIN_MS = 2000
const WORK = 'work'
/** The lab's own process reads these variables, and does not hand them to its nodes. */
const LAB_VARIABLES = ['XDG_STATE_HOME', 'SPLITBRAIN_PROC']

export class Workspace {
  /** The marker's variables that builds and nodes get. */
  readonly passEnv: readonly string[]
  readonly #secrets = new SecretIndex()
  readonly #root: string
  readonly #start: StartProcess
  readonly #cleaner: RunCleaner
  readonly #watchdog: OrphanWatchdog
  readonly #canTag: Promise<boolean>

  static async open(passEnv: readonly string[]): Promise<Workspace> {
    return new Workspace(await processStarter(), passEnv)
  }

  private constructor(start: StartProcess, passEnv: readonly string[]) {
    this.passEnv = passEnv
    for (const value of namedValues(process.env, passEnv)) this.#secrets.add(value)
    this.#start = start
    // The copies are outside the marker's folder, where a `go.mod` or `package.json` in a parent folder would change the build.
    this.#root = realpathSync(mkdtempSync(join(tmpdir(), 'splitbrain-mark-')))
    mkdirSync(join(this.#root, WORK))
    this.#cleaner = new RunCleaner({ root: this.#root, rootInRun: this.#root, members: [WORK], user: null }, false)
    this.#watchdog = new OrphanWatchdog(start, () => {})
    const [program = '', ...args] = tagPrefix(this.#cleaner.nextTag())
    const trial = start([program, ...args, 'true'], { stdio: 'ignore', env: programEnvironment(process.env, []) })
    this.#canTag = trial.result.then(({ exitCode }) => exitCode === 0)
  }

  newFolder(): string {
    return mkdtempSync(join(this.#root, WORK, 'f'))
  }

  /** Runs a command within its limits, and resolves when it and all its descendants are gone. Aborting `signal` kills them. */
  async run(command: WatchedCommand, signal: AbortSignal): Promise<WatchedExit> {
    const tag = (await this.#canTag) ? this.#cleaner.nextTag() : null
    const [program = '', ...args] = [...(tag === null ? [] : tagPrefix(tag)), ...command.argv]
    const env = programEnvironment(process.env, [...this.passEnv, ...(command.isLab ? LAB_VARIABLES : [])], command.env)
    const child = this.#start([program, ...args], { cwd: command.cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
    const { pid } = child
    if (pid === undefined) throw new EnvironmentFailure(`cannot start a process: ${messageOf((await child.result).cause)}`)
    this.#watchdog.addGroup(pid)
    const [tree, meter, startedMs] = [new ProcessTree(pid, tag, () => {}), new UsageMeter(pid, command.isLab), performance.now()]
    const kill = (): void => void tree.kill()
    let exceeded: WatchedExit['exceeded'] = null
    const stopFor = (limit: WatchedExit['exceeded']): void => {
      exceeded ??= limit
      kill()
    }
    let [output, length] = ['', 0]
    const streams = [child.stdout, child.stderr].flatMap((stream) => stream ?? [])
    for (const stream of streams)
      stream.setEncoding('utf8').on('data', (text: string) => {
        output = (output + text).slice(-OUTPUT_TAIL_CHARS)
        length += text.length
        if (length > MAX_OUTPUT_MB * 2 ** 20) stopFor('output')
        else if (stream === child.stdout) command.onStdout?.(text, meter)
      })
    const drained = Promise.all(streams.map((stream) => new Promise((resolve) => stream.once('close', resolve))))
    const timer = setInterval(() => {
      const { processes, memoryMb } = meter.sample()
      const elapsedMs = performance.now() - startedMs
      if (processes > MAX_PROCESSES) stopFor('processes')
      else if (memoryMb > command.memoryMb) stopFor('memory')
      else if (elapsedMs - meter.delayMs > command.ownTimeMs) stopFor('own time')
      else if (elapsedMs > command.wallTimeMs) stopFor('wall time')
    }, SAMPLE_MS)
    signal.addEventListener('abort', kill)
    if (signal.aborted) kill()
    const exit = await new Promise<Pick<WatchedExit, 'code' | 'signal'>>((resolve) =>
      child.once('exit', (code, signal) => resolve({ code, signal })),
    )
    clearInterval(timer)
    signal.removeEventListener('abort', kill)
    await tree.kill()
    this.#watchdog.removeGroup(pid)
    await Promise.race([drained, pause(DRAIN_MS, undefined, { ref: false })])
    for (const stream of streams) stream.destroy()
    return { ...exit, exceeded, output: withMasks(output, this.#secrets.spansIn(output)), meter }
  }

  async close(): Promise<void> {
    await this.#watchdog.close()
    await this.#cleaner.clean()
  }
}
