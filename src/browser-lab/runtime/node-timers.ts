/** The timers of Node that a web worker lacks. */

interface Immediate {
  run: (() => void) | null
}

/**
 * All microtasks must run between two immediates. A browser runs them after each listener of an event (HTML, "clean up after running
 * script"). So one message serves this many immediates, at a fraction of the cost of a message for each.
 */
const LISTENERS = 200

const { setTimeout: setWebTimeout } = globalThis
const { port1, port2 } = new MessageChannel()
const immediates: Immediate[] = []
let isPosted = false

function postIfNeeded(): void {
  if (isPosted || immediates.length === 0) return
  isPosted = true
  port1.postMessage(null)
}

// A listener that is added twice counts once, so each is a function of its own.
for (let count = 0; count < LISTENERS; count++) port2.addEventListener('message', () => immediates.shift()?.run?.())
port2.addEventListener('message', () => {
  isPosted = false
  postIfNeeded()
})
port2.start()

export const nodeTimers = {
  setImmediate(run: () => void): Immediate {
    const immediate = { run }
    immediates.push(immediate)
    postIfNeeded()
    return immediate
  },
  clearImmediate(immediate?: Immediate): void {
    if (immediate !== undefined) immediate.run = null
  },
  /** The web's `clearTimeout` takes the result, since it converts its argument to a number. */
  setTimeout(run: () => void, ms?: number): object {
    const id = setWebTimeout(run, ms)
    return { valueOf: () => id, unref: () => {} }
  },
}
