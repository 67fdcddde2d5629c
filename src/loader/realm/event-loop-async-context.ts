/**
 * `AsyncLocalStorage` and `AsyncResource` for one event loop. Node's own storage belongs to the thread, so `enterWith` would reach other
 * nodes.
 */
import { checkCallback } from './check-callback.ts'
import { watchReactions } from './event-loop-promises.ts'

/** The store of each storage. A frame never changes, so a callback keeps the one that was current when it was queued. */
type Frame = ReadonlyMap<object, unknown>

const NO_STORES: Frame = new Map()

export class AsyncContext {
  frame = NO_STORES
  readonly #promiseFrames = new WeakMap<object, Frame>()

  call<T>(frame: Frame, callback: () => T): T {
    const outer = this.frame
    this.frame = frame
    try {
      return callback()
    } finally {
      this.frame = outer
    }
  }

  /** Returns a task that runs in the current frame. */
  bind(task: () => void): () => void {
    const { frame } = this
    return () => this.call(frame, task)
  }

  /** `then` and `await` each make a promise, whose frame is that of the reaction. */
  notePromise(promise: object): void {
    if (this.frame !== NO_STORES) this.#promiseFrames.set(promise, this.frame)
  }

  enterReaction(promise: object): void {
    this.frame = this.#promiseFrames.get(promise) ?? NO_STORES
  }

  clear(): void {
    this.frame = NO_STORES
  }
}

function createResourceClass(context: AsyncContext) {
  let lastId = 1
  // Node's class checks the arguments, and its `bind` calls `runInAsyncScope`.
  return class AsyncResource extends process.getBuiltinModule('node:async_hooks').AsyncResource {
    readonly #frame = context.frame
    /** Node's ids count the resources of the whole thread, so a seed would not repeat them. */
    readonly #id = ++lastId

    static override bind(callback: CallableFunction, type?: string, thisArg?: unknown): never {
      const resource = new AsyncResource(type || callback.name || 'bound-anonymous-fn')
      return Reflect.apply(resource.bind, resource, [callback, thisArg]) as never
    }

    override runInAsyncScope<This, Result>(callback: (this: This, ...args: never[]) => Result, thisArg?: This, ...args: unknown[]): Result {
      return context.call(this.#frame, () => Reflect.apply(callback, thisArg, args))
    }

    override asyncId(): number {
      return this.#id
    }
  }
}

function createStorageClass(context: AsyncContext, bind: (callback: CallableFunction) => CallableFunction) {
  return class AsyncLocalStorage {
    readonly #options: { readonly name?: unknown; readonly defaultValue?: unknown }
    /** This storage's key in the frames. A new key makes all earlier stores unreachable. */
    #key = {}

    constructor(options = {}) {
      this.#options = { ...options }
    }

    static bind(callback: unknown): CallableFunction {
      return bind(checkCallback(callback))
    }

    static snapshot(): CallableFunction {
      return bind((callback: CallableFunction, ...args: unknown[]) => callback(...args))
    }

    get name(): string {
      return String(this.#options.name ?? '')
    }

    getStore(): unknown {
      return context.frame.has(this.#key) ? context.frame.get(this.#key) : this.#options.defaultValue
    }

    enterWith(store: unknown): void {
      context.frame = new Map(context.frame).set(this.#key, store)
    }

    /** As in Node, only this storage is restored afterwards, so `enterWith` on another one outlasts the call. */
    run(store: unknown, callback: CallableFunction, ...args: unknown[]): unknown {
      const outer = this.getStore()
      if (Object.is(outer, store)) return Reflect.apply(callback, null, args)
      this.enterWith(store)
      try {
        return Reflect.apply(callback, null, args)
      } finally {
        this.enterWith(outer)
      }
    }

    exit(callback: CallableFunction, ...args: unknown[]): unknown {
      return this.run(undefined, callback, ...args)
    }

    disable(): void {
      this.#key = {}
    }
  }
}

export function createAsyncHooks(context: AsyncContext) {
  watchReactions()
  const AsyncResource = createResourceClass(context)
  const AsyncLocalStorage = createStorageClass(context, AsyncResource.bind)

  class EventEmitterAsyncResource extends process.getBuiltinModule('node:events').EventEmitterAsyncResource {
    readonly #frame = context.frame

    override emit(name: string | symbol, ...args: unknown[]): boolean {
      return context.call(this.#frame, () => super.emit(name, ...args))
    }
  }

  return { module: { ...process.getBuiltinModule('node:async_hooks'), AsyncResource, AsyncLocalStorage }, EventEmitterAsyncResource }
}
