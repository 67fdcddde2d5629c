/** The timers of Node that a web worker lacks. */

interface Immediate {
  run: (() => void) | null
}

const { setTimeout: setWebTimeout } = globalThis
/** Each message is a task of its own, so all microtasks run between two of them, as between Node's immediates. */
const { port1, port2 } = new MessageChannel()
const immediates: Immediate[] = []
Object.assign(port2, { onmessage: () => immediates.shift()?.run?.() })

export const nodeTimers = {
  setImmediate(run: () => void): Immediate {
    const immediate = { run }
    immediates.push(immediate)
    port1.postMessage(null)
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
