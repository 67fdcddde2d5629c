/**
 * Lets pure code report that it calls a user's function other than a handler, such as a `row`, a rule or a workload. A function that blocks
 * its thread holds up every run in that thread, so the timers belong to the thread.
 */

interface Timer {
  run<T>(who: string, step: () => T): T
}

const timers = new Set<Timer>()

/** Adds a timer for the callbacks of this thread. Returns a function that removes it. */
export function timeUserCallbacks(timer: Timer): () => void {
  timers.add(timer)
  return () => void timers.delete(timer)
}

export function runUserCallback<T>(callback: () => T): T {
  if (timers.size === 0) return callback()
  let timed = callback
  for (const timer of timers) {
    const inner = timed
    timed = () => timer.run('the protocol', inner)
  }
  return timed()
}
