/** Tells how long a thread has run a user's handlers since its last heartbeat. Lab time does not wait for that. */
import type { AwaitedProcess } from '../../../drivers/driver.ts'
import type { Heartbeat } from '../../../util/io/lease-file.ts'
import { CPU_TICK_MS, type ProcessStat, threadStat } from '../../../util/io/procfs.ts'

interface Sample {
  /** Identifies the heartbeat. */
  readonly dueMs: number
  /** Null if the thread was in no handler, or the system does not tell. */
  readonly stat: ProcessStat | null
  readonly allowedMs: number
}

/**
 * The scheduler adds a wait to a thread's account only when that wait has ended. So this class samples the thread's state instead: a
 * thread that is runnable gets the CPU time that it has used, one that is stopped gets nothing, and one that blocks is not late at all.
 */
export class HandlerAllowance {
  readonly #samples = new Map<string, Sample>()

  /** Returns the process's handler time since its heartbeat, in ms. Call it at each renewal of the lease. */
  sample({ name, pid = process.pid }: AwaitedProcess, { dueMs, handlerThread }: Heartbeat, nowMs: number): number {
    const last = this.#samples.get(name)
    const stat = handlerThread === null ? null : threadStat(pid, handlerThread)
    const earlierMs = last?.dueMs === dueMs ? last.allowedMs : 0
    const isBlocked = handlerThread !== null && stat?.state !== 'R' && stat?.state !== 'T'
    const computedMs = stat === null ? 0 : (stat.cpuTicks - (last?.stat ?? stat).cpuTicks) * CPU_TICK_MS
    const allowedMs = Math.max(earlierMs + computedMs, isBlocked ? nowMs - dueMs : 0)
    this.#samples.set(name, { dueMs, stat, allowedMs })
    return allowedMs
  }
}
