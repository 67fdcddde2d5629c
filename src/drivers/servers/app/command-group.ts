/** Runs the commands of one copy of the application as one program: signals reach all of them, and the end of one ends the others. */
import type { AppCommand } from '../../../application/app-spec.ts'
import { deferred } from '../../../util/deferred.ts'
import { MAX_OUTPUT_CHARACTERS, type ProgramExit, type RunningProgram } from '../process/program-runner.ts'

export interface CommandGroupOptions {
  readonly commands: readonly AppCommand[]
  /** Starts one command. `onOutput` takes what the copy's log gets. */
  start(command: AppCommand, onOutput: (chunk: Buffer) => void): Promise<RunningProgram>
  /** Is told of a command that has ended before the group. If it returns true, the others go on, and `restart` can start it again. */
  outlives(command: AppCommand, exit: ProgramExit): boolean
}

export class CommandGroup implements RunningProgram {
  /** The process of the first command. */
  pid = 0
  /** The command whose end has ended the group. `exited` has its exit code and its output. */
  endedBy: AppCommand | null = null
  readonly #options: CommandGroupOptions
  readonly #running = new Map<AppCommand, RunningProgram>()
  readonly #exit = deferred<ProgramExit>()
  #output = ''
  #isStopped = false
  #ending: Promise<void> | null = null

  readonly tree: RunningProgram['tree'] = {
    stop: async () => {
      this.#isStopped = true
      return (await Promise.all(this.#programs.map(({ tree }) => tree.stop()))).flat()
    },
    resume: () => {
      this.#isStopped = false
      for (const { tree } of this.#programs) tree.resume()
    },
    kill: () => this.#end({ code: null, signal: 'SIGKILL', stdout: '', output: '' }),
    killNow: () => {
      for (const { tree } of this.#programs) tree.killNow()
      void this.tree.kill()
    },
  }

  constructor(options: CommandGroupOptions) {
    this.#options = options
  }

  get exited(): Promise<ProgramExit> {
    return this.#exit.promise
  }

  /** Returns the end of the output of all commands. */
  output(): string {
    return this.#output
  }

  /** Starts all commands. If one cannot be run, this ends the others, and rejects. */
  async start(): Promise<this> {
    try {
      for (const command of this.#options.commands) await this.#start(command)
      return this
    } catch (error) {
      await this.tree.kill()
      throw error
    }
  }

  /** Starts a command again that the others have outlived. Returns false if it runs already, or the group has ended. */
  async restart(name: string): Promise<boolean> {
    const command = this.#options.commands.find((candidate) => candidate.name === name)
    return command !== undefined && !this.#running.has(command) && this.#start(command)
  }

  get #programs(): RunningProgram[] {
    return [...this.#running.values()]
  }

  async #start(command: AppCommand): Promise<boolean> {
    if (this.#ending !== null) return false
    const program = await this.#options.start(command, (chunk) => {
      this.#output = (this.#output + chunk.toString()).slice(-MAX_OUTPUT_CHARACTERS)
    })
    this.pid ||= program.pid
    this.#running.set(command, program)
    void program.exited.then((exit) => this.#onExit(command, exit))
    // The group may have been killed or stopped during the spawn.
    if (this.#ending !== null) await program.tree.kill()
    else if (this.#isStopped) await program.tree.stop()
    return this.#ending === null
  }

  #onExit(command: AppCommand, exit: ProgramExit): void {
    this.#running.delete(command)
    if (this.#ending !== null || this.#options.outlives(command, exit)) return
    this.endedBy = command
    void this.#end(exit)
  }

  #end(exit: ProgramExit): Promise<void> {
    const ends = (): Promise<unknown>[] => this.#programs.map(({ tree, exited }) => tree.kill().then(() => exited))
    this.#ending ??= Promise.all(ends()).then(() => this.#exit.resolve(exit))
    return this.#ending
  }
}
