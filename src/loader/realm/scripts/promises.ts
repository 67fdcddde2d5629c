/**
 * Tracks which promises of a context have a handler. It runs inside the context, because V8 puts a promise reaction in the microtask queue
 * of its handler's context. Both `await` and `then` read a promise's `constructor`, which reveals that it has a handler. `Promise.resolve`
 * reads it without adding one.
 */

export interface Rejection {
  readonly promise: Promise<unknown>
  readonly reason: unknown
}

export interface PromiseFunctions {
  readonly Promise: PromiseConstructor
  isHandled(promise: Promise<unknown>): boolean
  /** Queues a microtask, which must not throw. */
  enqueue(job: () => void): void
  /** Records a rejection of the promise, and keeps Node from reporting it. */
  observe(promise: Promise<unknown>): void
}

type Handler = ((value: unknown) => unknown) | null | undefined

const Native = Promise
const inheritsFrom = Object.prototype.isPrototypeOf
const localFunctions = Function.prototype
const isLocal = (handler: object): boolean => inheritsFrom.call(localFunctions, handler)

class Identity {
  constructor(target: object) {
    // biome-ignore lint/correctness/noConstructorReturn: a subclass then adds its private fields to the target.
    return target
  }
}

/** Marks a promise with a private field, which no other code can see. */
class Handled extends Identity {
  readonly #mark: undefined

  static has(promise: object): boolean {
    return #mark in promise
  }

  static add(promise: object): object {
    return #mark in promise ? promise : new Handled(promise)
  }
}

function local(handler: Handler): Handler {
  return typeof handler !== 'function' || isLocal(handler) ? handler : (value) => handler(value)
}

function setConstructor(owner: object, value: unknown): void {
  Reflect.defineProperty(owner, 'constructor', { value, writable: true, configurable: true })
}

export default function trackHandlers(
  rejections: Rejection[],
  countIteration: () => void,
  noteCatch: (handler: CallableFunction) => void,
): PromiseFunctions {
  const { prototype, resolve } = Native
  const { then } = prototype
  const resolved = Native.resolve()
  let ignored: unknown = null
  const catching = (handler: (reason: unknown) => unknown) => (reason: unknown) => {
    noteCatch(handler)
    return handler(reason)
  }
  Object.defineProperty(prototype, 'constructor', {
    get() {
      if (this !== ignored) Handled.add(this)
      return Native
    },
    set(value) {
      if (this !== prototype) setConstructor(this, value)
    },
  })
  // biome-ignore lint/suspicious/noThenProperty: this is the method of real promises.
  prototype.then = function (this: object, onFulfilled, onRejected) {
    countIteration()
    return then.call(Handled.add(this), local(onFulfilled), typeof onRejected === 'function' ? catching(onRejected) : onRejected)
  } as typeof then
  Native.resolve = function (this: unknown, value: unknown) {
    ignored = value
    const promise = resolve.call(this, value)
    ignored = null
    return promise
  } as typeof resolve
  return {
    Promise: Native,
    isHandled: Handled.has,
    enqueue(job) {
      Handled.add(then.call(resolved, () => job()))
    },
    observe(promise) {
      if (Handled.has(promise)) return
      // Hide a subclass, since `then` would call its constructor once more than Node does.
      const isSubclass = Object.getPrototypeOf(promise) !== prototype && !Object.hasOwn(promise, 'constructor')
      if (isSubclass) setConstructor(promise, undefined)
      ignored = promise
      Handled.add(then.call(promise, undefined, (reason) => void rejections.push({ promise, reason })))
      ignored = null
      if (isSubclass) Reflect.deleteProperty(promise, 'constructor')
    },
  }
}
