/** Node's event loop for one vm context, in virtual time. src/user-protocol/README.md#object-roles explains the design. */
import { promisify } from 'node:util'
import { type Context, Script } from 'node:vm'
import type { EventLoop } from '../../user-protocol/event-loop-types.ts'
import { ENDLESS_PROOFS } from '../endless-proof.ts'
import { eventClasses } from '../seeded-events.ts'
import { AsyncContext } from './event-loop-async-context.ts'
import { createModules } from './event-loop-modules.ts'
import { StepRunner } from './event-loop-steps.ts'
import { Immediate, Timers } from './event-loop-timers.ts'

export type { EventLoop }

/** The name of `countIteration` in the context. It is a lexical variable, because reading a property of a vm global is much slower. */
export const COUNT_ITERATION = '$countIteration'
const DECLARE_COUNTER = new Script(`let ${COUNT_ITERATION}; (count) => { ${COUNT_ITERATION} = count }`)

/** The context must be new, and made with `microtaskMode: 'afterEvaluate'`. */
export function createEventLoop(context: Context, clock: { nowMs(): number }): EventLoop {
  const asyncContext = new AsyncContext()
  const timers = new Timers(() => clock.nowMs(), asyncContext)
  const steps = new StepRunner(context, timers, asyncContext)
  DECLARE_COUNTER.runInContext(context)(Object.assign(steps.countIteration, { proofs: ENDLESS_PROOFS }))
  const functions = {
    setTimeout: (callback: unknown, ms?: unknown, ...args: unknown[]) => timers.set(steps.admit(callback), ms, args, false),
    setInterval: (callback: unknown, ms?: unknown, ...args: unknown[]) => timers.set(steps.admit(callback), ms, args, true),
    setImmediate(callback: unknown, ...args: unknown[]): Immediate {
      const target = steps.admit(callback)
      const handle = new Immediate(steps.immediates)
      steps.immediates.set(
        handle,
        asyncContext.bind(() => Reflect.apply(target, handle, args)),
      )
      return handle
    },
    clearTimeout: (timer: unknown) => timers.clear(timer),
    clearInterval: (timer: unknown) => timers.clear(timer),
    clearImmediate: (handle: Immediate) => void steps.immediates.delete(handle),
  }
  const modules = createModules(context, functions, asyncContext)
  for (const name of ['setTimeout', 'setImmediate'] as const) {
    Object.defineProperty(functions[name], promisify.custom, { get: () => modules['timers/promises']?.[name] })
  }
  return {
    globals: { ...functions, queueMicrotask: steps.queueMicrotask, ...eventGlobals(timers, () => clock.nowMs()) },
    modules,
    nextTick: steps.nextTick,
    events: steps.events,
    rethrowUncaught: () => steps.rethrowUncaught(),
    run: (callback) => steps.run(callback),
    pendingTimers: () => timers.pending(),
    fire: (name) => steps.run(() => timers.fire(name)),
    countIteration: steps.countIteration,
  }
}

function eventGlobals(timers: Timers, nowMs: () => number): Record<string, unknown> {
  const timeout = (ms: number): AbortSignal => {
    const controller = new (classes.AbortController as typeof AbortController)()
    const abort = (): void => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'))
    timers.set(abort, ms, [], false)
    return controller.signal
  }
  const classes = eventClasses(nowMs, timeout)
  return classes
}
