/** Makes Node's modules inside a context, so that their promises and `await`s use its microtask queue. */
import { type Comparing, createAssertions } from './assertions.ts'
import { on, once } from './events.ts'
import { replacing } from './replacing.ts'
import { createStreamClasses } from './streams.ts'
import { createTimerPromises, type TimerFunctions } from './timer-promises.ts'

export interface HostParts {
  readonly timers: TimerFunctions
  readonly builtIn: typeof process.getBuiltinModule
  readonly comparing: Comparing
  withLocalResults<Module extends object>(name: string, module: Module): Module
  /** Returns the class of that name in `node:events`. */
  EventEmitterAsyncResource(): unknown
}

function withPromise(original: CallableFunction) {
  return function (this: unknown, ...args: unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      Reflect.apply(original, this, [...args, (error: unknown, value: unknown) => (error ? reject(error) : resolve(value))])
    })
  }
}

export default function createModules(host: HostParts): Record<string, object> {
  const { timers, builtIn, comparing } = host
  const events = builtIn('node:events')
  const util = builtIn('node:util')
  const stream = builtIn('node:stream')
  const timerPromises = createTimerPromises(timers, events)
  const streamPromises = { finished: withPromise(stream.finished), pipeline: withPromise(stream.pipeline) }

  function promisify(original: CallableFunction): CallableFunction {
    if (original === stream.finished || original === stream.pipeline) return withPromise(original)
    return typeof original !== 'function' || Reflect.get(original, promisify.custom) ? util.promisify(original) : withPromise(original)
  }
  promisify.custom = util.promisify.custom

  // Node loads `assert` at its first use, which takes some milliseconds.
  let assertions: ReturnType<typeof createAssertions> | undefined
  const loadAssertions = () => {
    assertions ??= createAssertions(builtIn('node:assert'), comparing)
    return assertions
  }

  return {
    timers: { ...timers, promises: timerPromises },
    'timers/promises': timerPromises,
    events: replacing(events, {
      once,
      on,
      getEventListeners: (...args: Parameters<typeof events.getEventListeners>) => [...events.getEventListeners(...args)],
      get EventEmitterAsyncResource() {
        return host.EventEmitterAsyncResource()
      },
    }),
    util: replacing(host.withLocalResults('util', util), { promisify, isDeepStrictEqual: comparing(util.isDeepStrictEqual) }),
    stream: replacing(stream, { ...createStreamClasses(stream, builtIn('node:buffer').Buffer.isBuffer), promises: streamPromises }),
    'stream/promises': streamPromises,
    get assert() {
      return loadAssertions().assert
    },
    get 'assert/strict'() {
      return loadAssertions()['assert/strict']
    },
  }
}
