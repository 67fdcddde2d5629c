/** Starts, feeds and kills the child process (`task-process.ts`) in which a server runs MapReduce tasks. */

import { type ChildProcess, fork } from 'node:child_process'
import { programEnvironment } from '../../../protocol/program-environment.ts'
import { bundlePath } from '../../../util/io/bundle-paths.ts'
import { systemReasonOf } from '../../../util/io/environment-errors.ts'
import type { TaskOutcome } from '../mapreduce/worker/worker.ts'
import type { FileTask } from './intermediate-file-paths.ts'

export const HEAP_LIMITS = { maxOldGenerationSizeMb: 320, maxYoungGenerationSizeMb: 48 } as const
export const OUT_OF_MEMORY_EXIT_CODE = 70

/** Runs one task at a time. The process starts with the first task, and lives until `stop`. */
export class TaskRunner {
  #child: ChildProcess | null = null
  #running: { readonly task: FileTask; readonly done: (outcome: TaskOutcome) => void } | null = null

  run(task: FileTask, done: (outcome: TaskOutcome) => void): void {
    this.#running = { task, done }
    this.#child ??= this.#spawn()
    // A failed send can be ignored: a spawn failure is reported by the 'error' event, and a crash by 'exit'.
    if (this.#child.connected) this.#child.send(task, () => undefined)
  }

  /** Kills the child process, since user functions cannot be interrupted. The running task's callback is not called. */
  stop(): void {
    this.#child?.kill('SIGKILL')
    this.#child = null
    this.#running = null
  }

  #spawn(): ChildProcess {
    // The state folder has the compiled form of the user's map and reduce.
    const env = programEnvironment(process.env, ['XDG_STATE_HOME'])
    const child = fork(bundlePath('task-process.js'), { env, execArgv: [], stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
    const end = (outcome: TaskOutcome): void => {
      const running = this.#running
      this.#running = null
      running?.done(outcome)
    }
    const onChildLost = (why: string): void => {
      if (child !== this.#child) return
      this.#child = null
      if (this.#running === null) return
      const { order, terms } = this.#running.task
      end({ output: null, failure: `${order.kind} ${order.number}: ${terms.functions} ${why}` })
    }
    child.on('message', (outcome) => child === this.#child && end(outcome as TaskOutcome))
    child.on('error', (error) => onChildLost(`cannot be started: ${systemReasonOf(error)}`))
    child.on('exit', (code, signal) => onChildLost(describeExit(code, signal)))
    return child
  }
}

/** Explains why the child process ended. V8 dies of SIGABRT if its heap is full, and of SIGTRAP or SIGILL if an array is too large. */
function describeExit(code: number | null, signal: NodeJS.Signals | null): string {
  if (code === OUT_OF_MEMORY_EXIT_CODE || signal === 'SIGABRT' || signal === 'SIGTRAP' || signal === 'SIGILL')
    return `needs more than ${HEAP_LIMITS.maxOldGenerationSizeMb} MB of memory. Check your code for an endless loop, or for a list that collects all lines or values`
  return `ended with ${signal ?? `exit code ${code}`}. The log of the server may say why`
}
