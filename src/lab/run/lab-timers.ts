/** The times that a lab has set itself, with `for=` or `after`. A wait that `expect` adds must not use them up. */
import type { TimedFault } from './undo-stack.ts'

export interface LabTimer {
  /** The command that set it. */
  readonly text: string
  readonly endNs: number
  /** False if something else has ended what the timer would end. */
  isRunning?(): boolean
}

interface TimedRun {
  readonly clock: { nowNs(): number }
  readonly record: { readonly changes: { readonly last: { readonly atNs: number } | null } }
  readonly injected: { readonly timedFaults: ReadonlySet<TimedFault>; readonly timers: ReadonlyMap<unknown, LabTimer> }
}

export interface WaitLimit {
  readonly timer: LabTimer
  readonly endNs: number
}

/**
 * Returns the moment halfway from the last change to the end of the next timer; null if none runs. All claims after one change get the same
 * limit, so the second half is left to the lab's other commands.
 */
export function addedWaitLimitOf({ clock, record: { changes }, injected }: TimedRun): WaitLimit | null {
  const { timedFaults, timers } = injected
  const faults = [...timedFaults].filter(({ fault }) => fault.isActive())
  const others = [...timers.values()].filter(({ isRunning }) => isRunning?.() !== false)
  const [next] = [...faults, ...others].filter(({ endNs }) => endNs > clock.nowNs()).sort((a, b) => a.endNs - b.endNs)
  return next === undefined ? null : { timer: next, endNs: ((changes.last?.atNs ?? 0) + next.endNs) / 2 }
}

export function mayAddWait(run: TimedRun): boolean {
  return run.clock.nowNs() < (addedWaitLimitOf(run)?.endNs ?? Number.POSITIVE_INFINITY)
}
