/** Runs the microtasks of a vm context, and finds its unhandled rejections synchronously. See docs/internals/object-roles.md. */
import { type Context, Script } from 'node:vm'

/** With microtaskMode 'afterEvaluate', running any script also runs the context's microtasks. */
const EMPTY_SCRIPT = new Script('')

/**
 * This code is compiled inside the context, because V8 puts a promise reaction in the microtask queue of its handler's context. Both
 * `await` and `then` read a promise's `constructor`, which reveals that it has a handler. `Promise.resolve` reads it without adding one.
 */
const SETUP = new Script(
  `'use strict';
  (function (rejections, countIteration) {
    const Native = Promise
    const { prototype, resolve } = Native
    const { then } = prototype
    const LocalFunction = Function
    const resolved = Native.resolve()
    const local = (handler) => (typeof handler !== 'function' || handler instanceof LocalFunction ? handler : (value) => handler(value))
    class Handled extends function (target) { return target } {
      #mark
      static has(promise) { return #mark in promise }
      static add(promise) { return #mark in promise ? promise : new Handled(promise) }
    }
    const setConstructor = (owner, value) => Reflect.defineProperty(owner, 'constructor', { value, writable: true, configurable: true })
    let ignored = null
    Object.defineProperty(prototype, 'constructor', {
      get() {
        if (this !== ignored) Handled.add(this)
        return Native
      },
      set(value) {
        if (this !== prototype) setConstructor(this, value)
      },
    })
    prototype.then = function (onFulfilled, onRejected) {
      countIteration()
      return then.call(Handled.add(this), local(onFulfilled), local(onRejected))
    }
    Native.resolve = function (value) {
      ignored = value
      const promise = resolve.call(this, value)
      ignored = null
      return promise
    }
    return {
      Promise: Native,
      isHandled: Handled.has,
      enqueue(job) {
        Handled.add(then.call(resolved, () => job()))
      },
      observe(promise) {
        if (Handled.has(promise)) return
        // Hide a subclass, since "then" would call its constructor once more than Node does.
        const isSubclass = Object.getPrototypeOf(promise) !== prototype && !Object.hasOwn(promise, 'constructor')
        if (isSubclass) setConstructor(promise, undefined)
        ignored = promise
        Handled.add(then.call(promise, undefined, (reason) => void rejections.push({ promise, reason })))
        ignored = null
        if (isSubclass) Reflect.deleteProperty(promise, 'constructor')
      },
    }
  })`,
  { filename: 'node:splitbrain/promises' },
)

interface Rejection {
  readonly promise: Promise<unknown>
  readonly reason: unknown
}

interface ContextFunctions {
  readonly Promise: PromiseConstructor
  isHandled(promise: Promise<unknown>): boolean
  /** Queues a microtask, which must not throw. */
  enqueue(job: () => void): void
  /** Records a rejection of the promise, and keeps Node from reporting it. */
  observe(promise: Promise<unknown>): void
}

export interface ContextPromises extends ContextFunctions {
  drain(): void
  /** Returns the first rejection since the last call that still has no handler. */
  takeUnhandled(): Rejection | undefined
}

export function trackPromises(context: Context, countIteration: () => void): ContextPromises {
  const rejections: Rejection[] = []
  const functions: ContextFunctions = SETUP.runInContext(context)(rejections, countIteration)
  return {
    ...functions,
    drain: () => EMPTY_SCRIPT.runInContext(context),
    takeUnhandled: () => rejections.splice(0).find(({ promise }) => !functions.isHandled(promise)),
  }
}

export interface PromiseListener {
  created(promise: Promise<unknown>): void
  settled(promise: Promise<unknown>): void
}

let listener: PromiseListener | null = null
let isHooked = false

/** Sets who is told about this thread's promises, and returns the previous listener. */
export function listenToPromises(next: PromiseListener | null): PromiseListener | null {
  // The hooks stay installed, because Node visits every live context each time they change.
  if (!isHooked) {
    const { promiseHooks } = process.getBuiltinModule('node:v8')
    promiseHooks.createHook({ init: (promise) => listener?.created(promise), settled: (promise) => listener?.settled(promise) })
    isHooked = true
  }
  const previous = listener
  listener = next
  return previous
}
