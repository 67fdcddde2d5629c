/** Runs the microtasks of a vm context, and finds its unhandled rejections synchronously. See src/user-protocol/README.md#object-roles. */
import { type Context, Script } from 'node:vm'
import { ENDLESS_PROOFS } from '../endless-proof.ts'
import { realmScript } from './realm-script.ts'
import type trackHandlers from './scripts/promises.ts'
import type { PromiseFunctions, Rejection } from './scripts/promises.ts'
import promisesScript from './scripts/promises.ts?script'

/** With microtaskMode 'afterEvaluate', running any script also runs the context's microtasks. */
const EMPTY_SCRIPT = new Script('')

const loadTracker = realmScript<typeof trackHandlers>('promises', promisesScript)

export interface ContextPromises extends PromiseFunctions {
  drain(): void
  /** Returns the rejections since the last call that still have no handler. */
  takeUnhandled(): Rejection[]
}

/** V8's own handlers, as those of `finally` and `Promise.all`, only pass a rejection on. Unlike a bound function, they have no name. */
function noteCatch(handler: CallableFunction): void {
  if (!ENDLESS_PROOFS.isRunning() && !(handler.name === '' && String(handler).includes('[native code]'))) ENDLESS_PROOFS.catches()
}

export function trackPromises(context: Context, countIteration: () => void): ContextPromises {
  const rejections: Rejection[] = []
  const functions = loadTracker(context)(rejections, countIteration, noteCatch)
  return {
    ...functions,
    drain: () => EMPTY_SCRIPT.runInContext(context),
    takeUnhandled: () => rejections.splice(0).filter(({ promise }) => !functions.isHandled(promise)),
  }
}

export interface PromiseListener {
  created(promise: Promise<unknown>): void
  /** Called before the reaction that will settle this promise, once `watchReactions` has been called. */
  reacting(promise: Promise<unknown>): void
  settled(promise: Promise<unknown>): void
}

let listener: PromiseListener | null = null
let isHooked = false
let watchesReactions = false

/** This hook slows down all promises of the thread, so it is installed only for code that uses `node:async_hooks`. */
export function watchReactions(): void {
  if (!watchesReactions) process.getBuiltinModule('node:v8').promiseHooks.onBefore((promise) => listener?.reacting(promise))
  watchesReactions = true
}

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
