/** Child processes, worker threads, signals, and the `process` object, which stands for whichever task runs. */
import { messageOf } from '../util/error-message.ts'
import { Channel } from './channel.ts'
import { type EventLoop, type Task, TaskEnded } from './event-loop.ts'
import type { Files } from './files.ts'
import type { Emitter, Members, Platform } from './platform.ts'
import type { Timing } from './timing.ts'

/** Above the greatest pid of Linux and macOS, so that a pid in a file can never name a real process. */
const MAIN_PID = 2 ** 22 + 1
const EMITTER_METHODS = ['on', 'once', 'off', 'emit', 'addListener', 'removeListener', 'listenerCount'] as const

/** Returns the function that runs a command line. It throws if the computer does not have that program. */
export type FindProgram = (command: readonly string[]) => () => void

export interface ProcessesOptions {
  readonly loop: EventLoop
  readonly timing: Timing
  readonly files: Files
  readonly platform: Platform
  readonly findProgram: FindProgram
  /** Called with an exception that nothing in the main task catches. */
  onCrash(error: unknown): void
}

interface TaskContext {
  readonly task: Task
  readonly pid: number
  readonly argv: readonly string[]
  /** Emits the events of `process`. */
  readonly events: Emitter
  /** Absent in the main task. */
  readonly toParent?: Channel
  /** Present in a thread. */
  readonly thread?: { readonly parentPort: Emitter; readonly workerData: unknown }
  end(code: number | null, signal: string | null): void
}

export class Processes {
  readonly #options: ProcessesOptions
  readonly #contexts = new WeakMap<Task, TaskContext>()
  readonly #byPid = new Map<number, TaskContext>()
  #lastPid = MAIN_PID

  constructor(options: ProcessesOptions) {
    this.#options = options
    this.reset()
  }

  /** Forgets all processes, and makes the loop's main task the main process. */
  reset(): void {
    const { loop, platform, onCrash } = this.#options
    this.#byPid.clear()
    this.#lastPid = MAIN_PID
    const end = (code: number | null): void => onCrash(new Error(`the main process exited with code ${code}`))
    const main = { task: loop.main, pid: MAIN_PID, argv: [], events: new platform.Emitter(), end }
    this.#byPid.set(MAIN_PID, main)
    this.#register(main, onCrash)
  }

  get #current(): TaskContext {
    return this.#contexts.get(this.#options.loop.current) as TaskContext
  }

  /** The members of `process` that depend on the task. */
  get process(): object {
    const { loop, files } = this.#options
    const current = (): TaskContext => this.#current
    const output = { write: (text: string) => files.writeOutput(text) }
    const send = (message: unknown, ...rest: unknown[]): void => sendJson(current().toParent, message, rest.at(-1))
    const process = {
      get pid() {
        return current().pid
      },
      get argv() {
        return current().argv
      },
      get connected() {
        return current().toParent !== undefined
      },
      send,
      stdout: output,
      stderr: output,
      kill: (pid: number, signal: string | number = 'SIGTERM') => this.#signal(pid, signal),
      exit: (code = 0) => {
        current().end(code, null)
        throw new TaskEnded()
      },
      nextTick: (run: (...args: unknown[]) => void, ...args: unknown[]) => loop.nextTick(() => run(...args)),
    }
    const forwarded = EMITTER_METHODS.map((name) => [
      name,
      (...args: unknown[]) => Reflect.apply(Reflect.get(current().events, name), current().events, args),
    ])
    return Object.assign(process, Object.fromEntries(forwarded))
  }

  /** Starts a child process, as `child_process.spawn` does. It has an IPC channel, and its output goes to the descriptor in `stdio`. */
  spawn(command: readonly string[], stdio: unknown): Emitter {
    const { loop, timing, files, platform, findProgram } = this.#options
    const program = findProgram(command)
    const [task, pid, events] = [loop.createTask(), ++this.#lastPid, new platform.Emitter()]
    const toChild = new Channel(loop, timing, task, events)
    const child = Object.assign(new platform.Emitter(), {
      ...{ pid, connected: true, exitCode: null, signalCode: null, ref: () => {}, unref: () => {} },
      send: (message: unknown, ...rest: unknown[]): void => {
        if (child.connected) sendJson(toChild, message, rest.at(-1))
        else loop.nextTick(() => reportClosedChannel(child, rest.at(-1)))
      },
      // No program here reads its input, but one may wait for its end.
      stdin: Object.assign(new platform.Emitter(), {
        ...{ writable: true, write: () => true },
        end: () => toChild.behindMessages(() => events.emit('end-of-input')),
      }),
    })
    const toParent = new Channel(loop, timing, loop.current, child)
    const end = (exitCode: number | null, signalCode: string | null): void => {
      if (!this.#byPid.delete(pid)) return
      loop.end(task)
      toParent.behindMessages(() => {
        Object.assign(child, { connected: false, exitCode, signalCode })
        child.emit('disconnect')
        child.emit('exit', exitCode, signalCode)
      })
    }
    const context = { task, pid, argv: command.filter((word) => !word.startsWith('--')), events, toParent, end }
    this.#byPid.set(pid, context)
    const output: unknown = Array.isArray(stdio) ? stdio[2] : null
    files.redirectOutput(task, typeof output === 'number' ? output : null)
    this.#start(context, program, (error) => {
      files.writeOutput(`${error instanceof Error ? error.stack : messageOf(error)}\n`, task)
      end(1, null)
    })
    return child
  }

  /** The imitation of `node:worker_threads`. */
  get workerThreads(): Members {
    const current = (): TaskContext => this.#current
    const startThread = (file: string, workerData: unknown): Emitter => this.#startThread(file, workerData)
    return {
      Worker: function Worker(file: string, { workerData }: { readonly workerData?: unknown } = {}): Emitter {
        return startThread(file, workerData)
      },
      get parentPort() {
        return current().thread?.parentPort ?? null
      },
      get workerData() {
        return current().thread?.workerData ?? null
      },
      get isMainThread() {
        return current().thread === undefined
      },
      getEnvironmentData: () => undefined,
      setEnvironmentData: () => {},
    }
  }

  #startThread(file: string, workerData: unknown): Emitter {
    const { loop, timing, platform, findProgram } = this.#options
    const argv = [String(platform.process.execPath), file]
    const program = findProgram(argv)
    const task = loop.createTask(loop.current.process)
    const parentPort = Object.assign(new platform.Emitter(), { postMessage: (message: unknown) => toParent.post(structuredClone(message)) })
    const toThread = new Channel(loop, timing, task, parentPort)
    const worker = Object.assign(new platform.Emitter(), {
      ...{ ref: () => {}, unref: () => {} },
      postMessage: (message: unknown) => toThread.post(structuredClone(message)),
      terminate: (): Promise<number> => {
        end(1)
        return new Promise((resolve) => toParent.behindMessages(() => resolve(1)))
      },
    })
    const toParent = new Channel(loop, timing, loop.current, worker)
    const end = (code: number | null): void => {
      if (task.state === 'dead') return
      loop.end(task)
      toParent.behindMessages(() => worker.emit('exit', code))
    }
    const thread = { parentPort, workerData: structuredClone(workerData) }
    this.#start({ task, pid: this.#current.pid, argv, events: new platform.Emitter(), thread, end }, program, (error) => {
      toParent.behindMessages(() => worker.emit('error', error))
      end(1)
    })
    return worker
  }

  /** A child ends with its parent at the latest, so that a stopped computer leaves no file open. */
  #start(context: TaskContext, program: () => void, onUncaught: (error: unknown) => void): void {
    const { loop, timing } = this.#options
    const { resources } = loop.current
    const endChild = (): void => loop.end(context.task)
    resources.add(endChild)
    context.task.resources.add(() => resources.delete(endChild))
    this.#register(context, onUncaught)
    // What is sent to the task meanwhile, such as the end of its input, waits until its program has run.
    context.task.blockedUntilUs = loop.taskNowUs + timing.durationUs('start', context.task.id)
    loop.at(context.task.blockedUntilUs, program, context.task)
  }

  #register(context: TaskContext, onUncaught: (error: unknown) => void): void {
    this.#contexts.set(context.task, context)
    context.task.onError = (error) => {
      try {
        if (!context.events.emit('uncaughtException', error)) onUncaught(error)
      } catch (second) {
        if (!(second instanceof TaskEnded)) onUncaught(second)
      }
    }
  }

  #signal(pid: number, signal: string | number): true {
    const { loop } = this.#options
    const target = this.#byPid.get(Math.abs(pid))
    if (target === undefined) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH', syscall: 'kill' })
    if (signal === 'SIGSTOP') target.task.state = 'stopped'
    else if (signal === 'SIGCONT') loop.resume(target.task)
    else if (typeof signal === 'string' && target.events.listenerCount(signal) === 0) target.end(null, signal)
    else if (typeof signal === 'string') loop.after(1, () => target.events.emit(signal), target.task)
    return true
  }
}

function sendJson(channel: Channel | undefined, message: unknown, onSent: unknown): void {
  channel?.post(JSON.parse(JSON.stringify(message)))
  if (typeof onSent === 'function') void Promise.resolve(null).then(onSent as () => void)
}

function reportClosedChannel(child: Emitter, onSent: unknown): void {
  const error = Object.assign(new Error('Channel closed'), { code: 'ERR_IPC_CHANNEL_CLOSED' })
  if (typeof onSent === 'function') onSent(error)
  else child.emit('error', error)
}
