/** Runs one step in a vm context: a callback, and then its ticks, microtasks and immediates in Node's order. */
import { EventEmitter } from 'node:events'
import type { Context } from 'node:vm'
import { AssertionFailed } from '../../protocol/assert.ts'
import { ProtocolMistake, Refusal } from '../../user-protocol/protocol-errors.ts'
import { ENDLESS_PROOFS, reachedLimit, reachLimit } from '../endless-proof.ts'
import { CHECK_EVERY, Guard, MAX_ITERATIONS } from '../loop-and-sharing-guard.ts'
import { checkCallback } from './check-callback.ts'
import type { AsyncContext } from './event-loop-async-context.ts'
import { type ContextPromises, listenToPromises, type PromiseListener, trackPromises } from './event-loop-promises.ts'
import type { Immediate, Timeout, Timers } from './event-loop-timers.ts'

/** Limit on the promises, ticks and timers made in one step. It is lower than the limit on iterations, since each takes memory. */
const MAX_JOBS = 250_000
const MAX_LATE_REACTIONS = 100
/** Code may poll with setImmediate until a message arrives. After this many rounds the rest waits for a timer, so that time can pass. */
const MAX_IMMEDIATE_ROUNDS = 100

const HOST_PROMISE =
  'this code calls an asynchronous function of Node that would finish outside the simulation. Use a synchronous function or events instead'

/** Node loads parts of itself at their first use, such as `Headers`, and some make promises then. Only the stack reveals this. */
function isNodeLoadingItself(): boolean {
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = Number.POSITIVE_INFINITY
  const { stack } = new Error()
  Error.stackTraceLimit = limit
  return String(stack).includes('compileForInternalLoader')
}

export class StepRunner implements PromiseListener {
  readonly immediates = new Map<Immediate, () => void>()
  readonly events = new EventEmitter()
  readonly #promises: ContextPromises
  readonly #timers: Timers
  readonly #asyncContext: AsyncContext
  readonly #guard = new Guard()
  readonly #ticks: (() => void)[] = []
  readonly #hostPromises: Promise<unknown>[] = []
  #immediateTimer: Timeout | null = null
  #failure: { readonly error: unknown } | null = null
  /** The error that a listener of `events` is handling. */
  #uncaught: { readonly error: unknown } | null = null
  /** Whether the error of a limit has left the code without being handled. */
  #isLimitUncaught = false
  #lateReactions = 0
  #jobs = 0
  /** The object that Node's own modules use. On a simulated computer, the global `process` is another one. */
  readonly #nodeProcess = process.getBuiltinModule('node:process')
  #isRunning = false

  constructor(context: Context, timers: Timers, asyncContext: AsyncContext) {
    this.#asyncContext = asyncContext
    this.#timers = timers
    this.#promises = trackPromises(context, this.#countReaction)
  }

  /** After a failure every call throws, so code that catches the error still comes to an end. */
  readonly countIteration = (): void => {
    if (!this.#isRunning) return
    // An error that is thrown again cuts short the code that might have caught the first one.
    if (this.#failure !== null) ENDLESS_PROOFS.catches()
    else if (--this.#guard.fuel % CHECK_EVERY === 0) this.#checkGuard()
    if (this.#jobs > MAX_JOBS) this.#failure ??= { error: reachLimit(`${MAX_JOBS.toLocaleString('en-US')} promises and callbacks`) }
    if (this.#failure !== null) throw this.#failure.error
  }

  /** After a limit a few more handlers may be attached, which shows whether one would catch an exception of the stopped code. */
  readonly #countReaction = (): void => {
    if (reachedLimit() === null || ++this.#lateReactions > MAX_LATE_REACTIONS) this.countIteration()
  }

  #checkGuard(): void {
    try {
      this.#guard.check()
    } catch (error) {
      this.#failure = { error }
    }
  }

  /** Checks and counts a callback that is about to be queued. */
  admit(callback: unknown): CallableFunction {
    this.#jobs++
    this.countIteration()
    return checkCallback(callback)
  }

  readonly nextTick = (callback: unknown, ...args: readonly unknown[]): void => {
    const target = this.admit(callback)
    this.#ticks.push(this.#asyncContext.bind(() => target(...args)))
  }

  readonly queueMicrotask = (callback: unknown): void => {
    const target = this.admit(callback)
    this.#promises.enqueue(() => this.#attempt(target))
  }

  created(promise: Promise<unknown>): void {
    this.#jobs++
    this.#asyncContext.notePromise(promise)
    if (promise instanceof this.#promises.Promise || isNodeLoadingItself()) return
    this.#failure ??= { error: new Refusal(HOST_PROMISE) }
    this.#hostPromises.push(promise)
  }

  reacting(promise: Promise<unknown>): void {
    this.#asyncContext.enterReaction(promise)
  }

  settled(promise: Promise<unknown>): void {
    if (promise instanceof this.#promises.Promise) this.#promises.observe(promise)
  }

  run<T>(callback: () => T): T {
    if (this.#isRunning) return callback()
    const hostNextTick = this.#nodeProcess.nextTick
    const outerListener = listenToPromises(this)
    // Node's streams, EventEmitter and EventTarget look up process.nextTick at each use.
    this.#nodeProcess.nextTick = this.nextTick
    this.#isRunning = true
    this.#jobs = 0
    this.#lateReactions = 0
    this.#isLimitUncaught = false
    try {
      return this.#guard.call(this.#step, this, [callback], MAX_ITERATIONS.rule) as T
    } finally {
      this.#isRunning = false
      this.#failure = null
      this.#asyncContext.clear()
      this.#nodeProcess.nextTick = hostNextTick
      listenToPromises(outerListener)
      // The step has already failed for these promises. A later rejection of one must not end the process.
      while (this.#hostPromises.length > 0) this.#hostPromises.pop()?.catch(() => undefined)
    }
  }

  #step(callback: () => unknown): unknown {
    let result: unknown
    this.#runTask(() => {
      result = callback()
    })
    this.#runImmediates()
    if (!this.#isLimitUncaught) ENDLESS_PROOFS.catches()
    if (this.#failure !== null) throw this.#failure.error
    return result
  }

  #runImmediates(): void {
    for (let round = 0; round < MAX_IMMEDIATE_ROUNDS && this.immediates.size > 0; round++) {
      for (const [handle, task] of [...this.immediates]) {
        if (this.immediates.delete(handle)) this.#runTask(task)
      }
    }
    if (this.immediates.size === 0) return
    const immediate = (): void => {
      this.#immediateTimer = null
    }
    this.#immediateTimer ??= this.#timers.set(immediate, 1, [], false)
  }

  /** Tasks and ticks run inside a microtask. Otherwise a `require` in them, which runs a script, would run the microtasks too early. */
  #runTask(task: () => void): void {
    this.#ticks.push(task)
    while (this.#ticks.length > 0) {
      this.#asyncContext.clear()
      this.#promises.enqueue(this.#runTicks)
      this.#promises.drain()
      if (this.#ticks.length > 0) continue
      for (const { reason, promise } of this.#promises.takeUnhandled()) this.#onUncaught(reason, promise)
    }
  }

  readonly #runTicks = (): void => {
    for (const tick of this.#ticks) this.#attempt(tick)
    this.#ticks.length = 0
  }

  #attempt(task: CallableFunction): void {
    try {
      if (this.#failure === null) task()
    } catch (error) {
      this.#onUncaught(error)
    }
  }

  /** As in Node, a listener of `process` takes an exception or the rejection of `promise`. Splitbrain's own errors always fail the step. */
  #onUncaught(error: unknown, promise?: Promise<unknown>): void {
    const { events } = this
    const event = promise !== undefined && events.listenerCount('unhandledRejection') > 0 ? 'unhandledRejection' : 'uncaughtException'
    const hasListener = events.listenerCount(event) > 0
    if (error === reachedLimit() && !hasListener) this.#isLimitUncaught = true
    if (!hasListener || error instanceof ProtocolMistake || error instanceof AssertionFailed) {
      this.#failure ??= { error }
      return
    }
    const origin = promise === undefined ? 'uncaughtException' : 'unhandledRejection'
    const emit = (): void => {
      this.#uncaught = { error }
      try {
        events.emit(event, error, event === 'unhandledRejection' ? promise : origin)
      } catch (thrown) {
        if (event === 'unhandledRejection') this.#onUncaught(thrown)
        else this.#failure ??= { error: thrown }
      } finally {
        this.#uncaught = null
      }
    }
    // An exception arrives within a microtask, and a rejection outside one. See `#runTask`.
    if (promise === undefined) emit()
    else this.#ticks.push(emit)
  }

  rethrowUncaught(): void {
    if (this.#uncaught === null) return
    this.#failure ??= this.#uncaught
    throw this.#uncaught.error
  }
}
