/**
 * A simulated computer: the globals and modules of Node that a program needs for time, sockets, files, threads and processes. The same
 * program and seed give the same run. It knows nothing of the program that it runs.
 */
import { deferred } from '../util/deferred.ts'
import { messageOf } from '../util/error-message.ts'
import { createClocks } from './clocks.ts'
import { EventLoop, TaskEnded } from './event-loop.ts'
import { Files } from './files.ts'
import { LoopRunner, type Pace } from './loop-runner.ts'
import { Network } from './network.ts'
import type { MakePartial, Members, Platform } from './platform.ts'
import { type FindProgram, Processes } from './processes.ts'
import { createTimers } from './timers.ts'
import { Timing } from './timing.ts'

/** The real time between two measurements of a computation's memory, each of which costs a system call. */
const MEASURE_EVERY_MS = 50
const MAX_GROWTH_GB = 2

export interface ComputerOptions {
  readonly seed: number
  readonly pace: Pace
  readonly platform: Platform
  readonly findProgram: FindProgram
  /** The real time after which a computation that watches the clock stops the computer. Virtual time would never reach its deadline. */
  readonly computeLimitMs: number
}

/** The computer could not go on, so its run shows nothing. */
export class ComputerFailure extends Error {
  readonly code: 'not-imitated' | 'compute-limit' | 'crash'

  constructor(code: ComputerFailure['code'], message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

export class Computer {
  /** The values that must hide the globals of the same names. */
  readonly globals: Members
  /** The imitated modules, by their names without `node:`. */
  readonly modules: Readonly<Record<string, Members>>
  readonly processes: Processes
  #options: ComputerOptions
  readonly #loop = new EventLoop()
  readonly #timing: Timing
  readonly #network: Network
  readonly #resetClocks: () => void
  #runner: LoopRunner
  readonly #failure = deferred<ComputerFailure>()
  #failed: ComputerFailure | null = null
  readonly #waiting = new Set<(failure: ComputerFailure) => void>()
  #computation = { event: -1, sinceMs: 0, measuredMs: 0, leastBytes: 0 }

  constructor(options: ComputerOptions) {
    this.#options = options
    const { seed, pace, platform, findProgram } = options
    const loop = this.#loop
    const timing = new Timing(loop, seed)
    this.#timing = timing
    const partial: MakePartial = (name, members) => this.partial(name, members)
    const files = new Files(loop, timing, platform, partial)
    const timers = createTimers(loop, timing)
    const { hrtime, uptime, reset, ...clocks } = createClocks(loop, timing, () => this.#limitComputation())
    this.#resetClocks = reset
    const onCrash = (cause: unknown): void => this.#fail(new ComputerFailure('crash', messageOf(cause), { cause }))
    this.#network = new Network(loop, timing, platform, partial)
    this.processes = new Processes({ loop, timing, files, platform, findProgram, onCrash })
    const usage = { cpuUsage: () => ({ user: 0, system: 0 }), memoryUsage: { rss: () => 0 } }
    const process = Object.assign(this.processes.process, platform.process, usage, { platform: 'simulated', hrtime, uptime })
    // Only this task could wake a sleeping one, so the wait always lasts until its timeout.
    const wait = (_cells: unknown, _index: number, _value: number, ms: number): string => {
      loop.block(Math.ceil(ms * 1_000))
      return 'timed-out'
    }
    this.globals = { ...timers.globals, ...clocks, process, Atomics: this.partial('Atomics', { wait }) }
    this.modules = {
      process,
      dgram: this.#network.module,
      fs: files.module,
      'fs/promises': files.promises,
      timers: timers.globals,
      'timers/promises': timers.promises,
      perf_hooks: { performance: clocks.performance },
      worker_threads: this.processes.workerThreads,
      crypto: {
        randomInt: (min: number, max: number) => min + Math.floor((timing.randomWord() / 2 ** 32) * (max - min)),
      },
    }
    this.#runner = new LoopRunner(loop, platform, pace)
  }

  get nowMs(): number {
    return this.#loop.nowUs / 1_000
  }

  /** Equal runs have equal hashes. */
  get hash(): string {
    return this.#network.hash
  }

  get hasFailed(): boolean {
    return this.#failed !== null
  }

  /** Resolves if the computer has had to stop. */
  get failure(): Promise<ComputerFailure> {
    return this.#failure.promise
  }

  /** Runs work in the main task. Rejects with ComputerFailure if the computer has to stop first. */
  run<T>(work: () => Promise<T>): Promise<T> {
    return this.unlessFailed(new Promise((resolve) => this.#loop.after(0, () => resolve(work()), this.#loop.main)))
  }

  /** With the pace `on-request`, runs all events up to this time. Rejects with ComputerFailure if the computer has to stop first. */
  advanceTo(ms: number): Promise<void> {
    return this.unlessFailed(this.#runner.advanceTo(ms * 1_000))
  }

  /** The promises of a stopped computer never settle, so this one rejects with ComputerFailure instead. */
  unlessFailed<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#failed !== null) throw this.#failed
      this.#waiting.add(reject)
      void work.then(resolve, reject).then(() => this.#waiting.delete(reject))
    })
  }

  /** Waits for something real, such as input. Virtual time stands still meanwhile, so its speed cannot change the run. */
  waitOutside<T>(real: Promise<T>): Promise<T> {
    const release = this.#runner.hold()
    real.then(release, release)
    return new Promise((resolve) => this.#loop.after(0, () => resolve(real)))
  }

  /** Stops virtual time until the returned function is called. */
  hold(): () => void {
    return this.#runner.hold()
  }

  /**
   * Makes all durations constant, and resolves at a whole millisecond. What starts then runs the same way each time. The first call makes
   * the clock of `performance` jump ahead.
   */
  fixTiming(): Promise<void> {
    this.#timing.fix()
    return new Promise((resolve) => this.#loop.at((Math.floor(this.#loop.taskNowUs / 1_000) + 1) * 1_000, resolve))
  }

  /** Gives an unhandled rejection to the task that caused it. Returns false if no task of this computer did. */
  claimRejection(reason: unknown): boolean {
    if (this.#runner.isInEvent) this.#loop.raise(reason)
    return this.#runner.isInEvent || reason instanceof TaskEnded
  }

  /** Returns a module of which only `members` are imitated. Calling any other member stops the computer. */
  partial<T extends object>(name: string, members: T): T {
    const refuse = (what: string): never => this.refuse(what)
    return new Proxy(members, {
      get: (target, member) => {
        if (member in target || typeof member === 'symbol' || member === 'then') return Reflect.get(target, member)
        return function notImitated(): never {
          return refuse(`${name}.${member}`)
        }
      },
    })
  }

  /** Stops the computer, because the program needs something that it does not have. Catching the exception does not change that. */
  refuse(what: string): never {
    this.#fail(new ComputerFailure('not-imitated', `the simulated computer does not imitate ${what}`))
    throw new TaskEnded()
  }

  /** Ends all tasks, and closes their files. */
  stop(): void {
    this.#runner.stop()
    this.#loop.end(this.#loop.main)
  }

  /**
   * Makes a computer that was stopped, and has not failed, like a new one. Its globals and modules stay the same objects, so code that
   * holds them can run again.
   */
  restart(changes: Pick<ComputerOptions, 'seed' | 'computeLimitMs'>): void {
    this.#options = { ...this.#options, ...changes }
    const { seed, platform, pace } = this.#options
    this.#loop.reset()
    this.#timing.reset(seed)
    this.#network.reset()
    this.processes.reset()
    this.#resetClocks()
    this.#runner = new LoopRunner(this.#loop, platform, pace)
  }

  #fail(failure: ComputerFailure): void {
    this.stop()
    this.#failed ??= failure
    for (const reject of this.#waiting) reject(this.#failed)
    this.#failure.resolve(this.#failed)
  }

  /** The code's own limits of time and memory never act, because its clock stands still and it sees no memory. */
  #limitComputation(): void {
    if (!this.#runner.isInEvent) return
    const { platform, computeLimitMs } = this.#options
    const nowMs = platform.realNowMs()
    const { eventCount: event } = this.#loop
    if (this.#computation.event !== event)
      this.#computation = { event, sinceMs: nowMs, measuredMs: nowMs, leastBytes: Number.POSITIVE_INFINITY }
    const computation = this.#computation
    if (nowMs - computation.measuredMs < MEASURE_EVERY_MS) return
    const bytes = platform.residentBytes()
    computation.measuredMs = nowMs
    computation.leastBytes = Math.min(computation.leastBytes, bytes)
    if (nowMs - computation.sinceMs > computeLimitMs) this.#endComputation(`${computeLimitMs / 1_000} s of real time`)
    if (bytes - computation.leastBytes > MAX_GROWTH_GB * 2 ** 30) this.#endComputation(`${MAX_GROWTH_GB} GB of memory`)
  }

  #endComputation(limit: string): never {
    this.#fail(new ComputerFailure('compute-limit', `a check or another computation took over ${limit}`))
    throw new TaskEnded()
  }
}
