/** Runs JavaScript text in a context that has only the event loop. */
import { createContext, runInContext } from 'node:vm'
import { countIterations } from '../../../src/loader/realm/count-iterations.ts'
import { createEventLoop } from '../../../src/loader/realm/event-loop.ts'

export function openLoop() {
  const context = createContext({}, { microtaskMode: 'afterEvaluate' })
  const logged: unknown[] = []
  let nowMs = 0
  const loop = createEventLoop(context, { nowMs: () => nowMs })
  Object.assign(context, loop.globals, {
    AbortController,
    process: { nextTick: loop.nextTick },
    require: (name: string) => loop.modules[name],
    log: (value: unknown) => void logged.push(value),
    now: () => nowMs,
    hostAsync: () => Promise.reject(new Error('from the host')),
  })
  return {
    loop,
    logged,
    run: (source: string): unknown => loop.run(() => runInContext(countIterations(source), context, 'library.js')),
    fireAll(): void {
      for (let [next] = loop.pendingTimers(); next !== undefined; [next] = loop.pendingTimers()) {
        nowMs = next.atMs
        loop.fire(next.name)
      }
    },
  }
}
