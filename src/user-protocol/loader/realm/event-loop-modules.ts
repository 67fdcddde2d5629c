/** Node's modules, with the functions replaced that would use the host's timers or promises. */
import { type Context, Script } from 'node:vm'

type Module = Readonly<Record<string, unknown>>

/** This code is compiled inside the context, so that its promises and `await`s use the context's microtask queue. */
const MODULES = new Script(
  `'use strict';
  (function (timers, builtIn) {
    const events = builtIn('node:events')
    const util = builtIn('node:util')
    const stream = builtIn('node:stream')
    const nothing = () => {}
    const abortError = (signal) =>
      Object.assign(new Error('The operation was aborted', { cause: signal.reason }), { name: 'AbortError', code: 'ABORT_ERR' })

    // Returns a view of a module with some members replaced. Assignments stay in the view, so that other nodes do not see them.
    function replacing(module, members) {
      const view = new Proxy(module, {
        get(target, key, receiver) {
          const value = Object.hasOwn(members, key) ? members[key] : Reflect.get(target, key, receiver)
          return value === module ? view : value
        },
        set: (target, key, value, receiver) => Reflect.set(members, key, value, receiver === view ? members : receiver),
      })
      return view
    }

    // Adds a listener to an EventEmitter or EventTarget, and returns the function that removes it.
    function listen(source, name, listener) {
      if (source === undefined) return nothing
      const isEmitter = typeof source.on === 'function'
      source[isEmitter ? 'on' : 'addEventListener'](name, listener)
      return () => source[isEmitter ? 'removeListener' : 'removeEventListener'](name, listener)
    }

    function subscribe(source, name, { signal, close = [] }, onEvent, onError, onClose) {
      if (signal?.aborted) throw abortError(signal)
      const removers = [
        listen(source, name, (...args) => onEvent(args)),
        name !== 'error' && typeof source.on === 'function' ? listen(source, 'error', onError) : nothing,
        listen(signal, 'abort', () => onError(abortError(signal))),
        ...close.map((event) => listen(source, event, () => onClose())),
      ]
      return () => removers.forEach((remove) => remove())
    }

    async function once(source, name, options = {}) {
      return new Promise((resolve, reject) => {
        const ending = (settle) => (value) => {
          unsubscribe()
          settle(value)
        }
        const unsubscribe = subscribe(source, name, { signal: options.signal }, ending(resolve), ending(reject))
      })
    }

    function on(source, name, options = {}) {
      const END = { value: undefined, done: true }
      const unread = []
      const readers = []
      let isClosed = false
      const deliver = (settle) => (readers.length > 0 ? settle(readers.shift()) : unread.push(settle))
      const close = () => {
        isClosed = true
        unsubscribe()
        for (const reader of readers.splice(0)) reader.resolve(END)
        return Promise.resolve(END)
      }
      const fail = (error) => {
        deliver((reader) => reader.reject(error))
        close()
      }
      const onEvent = (value) => deliver((reader) => reader.resolve({ value, done: false }))
      const unsubscribe = subscribe(source, name, options, onEvent, fail, close)
      const read = (resolve, reject) => {
        if (unread.length > 0) unread.shift()({ resolve, reject })
        else if (isClosed) resolve(END)
        else readers.push({ resolve, reject })
      }
      const iterator = { next: () => new Promise(read), return: close, throw: fail, [Symbol.asyncIterator]: () => iterator }
      return iterator
    }

    function wait(start, cancel, value, { signal } = {}) {
      if (signal?.aborted) return Promise.reject(abortError(signal))
      let unlisten
      const promise = new Promise((resolve, reject) => {
        const sleep = () => resolve(value)
        const handle = start(sleep)
        unlisten = listen(signal, 'abort', () => {
          cancel(handle)
          reject(abortError(signal))
        })
      })
      // With a signal, Node's promise settles one microtask after that of "finally".
      return signal === undefined ? promise : promise.finally(unlisten).then()
    }

    const timerPromises = {
      setTimeout: (ms, value, options) => wait((wake) => timers.setTimeout(wake, ms), timers.clearTimeout, value, options),
      setImmediate: (value, options) => wait(timers.setImmediate, timers.clearImmediate, value, options),
      async *setInterval(ms, value, options) {
        const emitter = new events()
        const ticks = on(emitter, 'tick', options)
        const interval = timers.setInterval(() => emitter.emit('tick'), ms)
        try {
          for await (const _ of ticks) yield value
        } finally {
          timers.clearInterval(interval)
        }
      },
      scheduler: {
        wait: (ms, options) => timerPromises.setTimeout(ms, undefined, options),
        yield: () => timerPromises.setImmediate(),
      },
    }

    const withPromise = (original) =>
      function (...args) {
        return new Promise((resolve, reject) => original.call(this, ...args, (error, value) => (error ? reject(error) : resolve(value))))
      }
    const streamPromises = { finished: withPromise(stream.finished), pipeline: withPromise(stream.pipeline) }

    function promisify(original) {
      if (original === stream.finished || original === stream.pipeline) return withPromise(original)
      return typeof original !== 'function' || original[promisify.custom] ? util.promisify(original) : withPromise(original)
    }
    promisify.custom = util.promisify.custom

    async function* chunksOf(readable) {
      let wake = nothing
      let outcome = null
      readable.on('readable', () => wake())
      stream.finished(readable, { writable: false }, (error) => {
        outcome = { error }
        wake()
      })
      try {
        while (true) {
          const chunk = readable.destroyed ? null : readable.read()
          if (chunk !== null) yield chunk
          else if (outcome === null) await new Promise((resolve) => (wake = resolve))
          else if (outcome.error) throw outcome.error
          else return
        }
      } finally {
        if (outcome === null) readable.destroy()
      }
    }

    function from(source, options) {
      const items = (async function* () {
        yield* typeof source === 'string' || builtIn('node:buffer').Buffer.isBuffer(source) ? [source] : source
      })()
      const read = () => void items.next().then(({ value, done }) => readable.push(done ? null : value), (error) => readable.destroy(error))
      const destroy = (error, done) => void items.return().then(() => done(error), done)
      const readable = new streamClasses.Readable({ objectMode: true, highWaterMark: 1, ...options, read, destroy })
      return readable
    }

    // Each class gets a prototype of this context for "for await". It is a function, since older code calls "Readable.call(this)".
    const streamClasses = {}
    for (const name of ['Readable', 'Duplex', 'Transform', 'PassThrough']) {
      const Base = stream[name]
      function Local(options) {
        return this instanceof Base ? Base.call(this, options) : new Local(options)
      }
      Object.setPrototypeOf(Local, Base)
      Object.setPrototypeOf(Local.prototype, Base.prototype)
      Local.prototype[Symbol.asyncIterator] = function () {
        return chunksOf(this)
      }
      function hasInstance(value) {
        return (this === Local ? Base : this).prototype.isPrototypeOf(value)
      }
      streamClasses[name] = Object.defineProperties(Local, { name: { value: name }, [Symbol.hasInstance]: { value: hasInstance } })
    }
    streamClasses.Readable.from = from

    return {
      timers: { ...timers, promises: timerPromises },
      'timers/promises': timerPromises,
      events: replacing(events, { once, on }),
      util: replacing(util, { promisify }),
      stream: replacing(stream, { ...streamClasses, promises: streamPromises }),
      'stream/promises': streamPromises,
    }
  })`,
  { filename: 'node:splitbrain/modules' },
)

const NAMES = ['timers', 'timers/promises', 'events', 'util', 'stream', 'stream/promises']

/** Returns the modules by name. They are made at the first use, since a context is made for every start of a node. */
export function createModules(context: Context, timers: Module): Readonly<Record<string, Module>> {
  let made: Readonly<Record<string, Module>> | undefined
  const load = (name: string): Module | undefined => {
    made ??= MODULES.runInContext(context)(timers, process.getBuiltinModule)
    return made?.[name]
  }
  const modules = {}
  for (const name of NAMES) Object.defineProperty(modules, name, { enumerable: true, get: () => load(name) })
  return modules
}
