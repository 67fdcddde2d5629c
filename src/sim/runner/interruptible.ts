/** Runs work that consists of many replays. Node handles a signal only between two tasks, so such work must pause for ctrl-c to act. */
import { setImmediate as nextTask } from 'node:timers/promises'

/** Work that yields after each replay. */
export type Interruptible<Result> = Generator<void, Result, void>

/** The work pauses at its first yield after this time. */
const SLICE_MS = 50

/** Lets the listeners of a pending signal run. One task is not enough, since it may come before the event loop next polls for signals. */
export async function handleSignals(): Promise<void> {
  await nextTask()
  await nextTask()
}

/** Returns null as soon as `signal` is aborted. Without one, the work pauses but always finishes. */
export function runWithPauses<Result>(work: Interruptible<Result>): Promise<Result>
export function runWithPauses<Result>(work: Interruptible<Result>, signal?: AbortSignal, onPause?: () => void): Promise<Result | null>
export async function runWithPauses<Result>(
  work: Interruptible<Result>,
  signal?: AbortSignal,
  onPause?: () => void,
): Promise<Result | null> {
  for (let sliceEndMs = 0; ;) {
    if (performance.now() >= sliceEndMs) {
      onPause?.()
      await handleSignals()
      sliceEndMs = performance.now() + SLICE_MS
    }
    if (signal?.aborted === true) return null
    const next = work.next()
    if (next.done === true) return next.value
  }
}

export function runAtOnce<Result>(work: Interruptible<Result>): Result {
  for (;;) {
    const next = work.next()
    if (next.done === true) return next.value
  }
}
