/** Detects event-loop stalls by noticing late timers. A stall means a busy host or a suspended process (ctrl-Z), not a slow store. */

import { performance } from 'node:perf_hooks'
import { usedCpuMs } from '../../../util/io/procfs.ts'
import type { RunClock } from '../../../util/io/run-clock.ts'
import { perComputer } from '../../../util/per-computer.ts'

const TICK_MS = 25
const STALL_MS = 50
/** `watchStalls` notices a stall within this time after its end, and reports it from the next `setImmediate`. */
export const STALL_REPORT_DELAY_MS = 2 * TICK_MS
/** A sleeping computer or a paused virtual machine sends no signal. It shows as a stall this long, with almost no processor time used. */
const MIN_UNSIGNALLED_PAUSE_MS = 10_000
const MAX_CPU_SHARE_IN_PAUSE = 0.01

export interface ThreadStall {
  readonly ms: number
  /** Whether the process or the whole computer was suspended. */
  readonly stopped: boolean
  /** The lab time that passed meanwhile. */
  readonly labMs: number
  /** The lab time at its end. The report comes much later if the thread stalls again while it reads its waiting input. */
  readonly endNs: number
}

const thread = perComputer(() => ({
  /** When the last suspension ended. All labs in a process share one SIGCONT listener, because Node warns about more than ten. */
  continuedMs: Number.NEGATIVE_INFINITY,
  /** When the listener last ran. On a busy host that may be long after the suspension ended. */
  signalledMs: Number.NEGATIVE_INFINITY,
  listening: false,
  /** When the lab last computed for a command on this thread. `endMs` is infinite until it has finished. */
  ownWork: { startMs: 0, endMs: 0 },
}))

export function wasContinuedWithin(ms: number): boolean {
  return performance.now() - thread.continuedMs <= ms
}

/** Runs work that may block this thread, such as a protocol's query. Its time is not reported as a stall. */
export async function withoutStallReport<T>(work: () => Promise<T>): Promise<T> {
  const span = { startMs: performance.now(), endMs: Number.POSITIVE_INFINITY }
  // Back-to-back spans are merged, because the next command may start before the late timer runs.
  if (span.startMs - thread.ownWork.endMs < TICK_MS) span.startMs = thread.ownWork.startMs
  thread.ownWork = span
  try {
    return await work()
  } finally {
    span.endMs = performance.now()
  }
}

type LabClock = Pick<RunClock, 'speed' | 'dilationLagMs' | 'nowNs'> & Partial<Pick<RunClock, 'userCode'>>
const HOST_CLOCK: LabClock = { speed: 1, dilationLagMs: 0, nowNs: () => performance.now() * 1e6 }

/** Reports each stall of this thread after it ends. `clock` returns the lab's current clock. Returns a function that stops watching. */
export function watchStalls(onStall: (stall: ThreadStall) => void, clock: () => LabClock | undefined = () => undefined): () => void {
  if (!thread.listening) {
    thread.listening = true
    process.on('SIGCONT', () => {
      thread.signalledMs = performance.now()
      thread.continuedMs = thread.signalledMs
    })
  }
  let expectedMs = performance.now() + TICK_MS
  let cpuMs = usedCpuMs()
  let lagMs = 0
  let handlerMs = 0
  let immediate: NodeJS.Immediate | undefined
  let previous = { ms: 0, reportedMs: Number.NEGATIVE_INFINITY }
  /** Whether the last tick ended a suspension whose signal has not come. */
  let lacksSignal = false
  const timer = setInterval(() => {
    const nowMs = performance.now()
    const ownMs = Math.max(0, Math.min(nowMs, thread.ownWork.endMs) - Math.max(expectedMs, thread.ownWork.startMs))
    const ms = nowMs - expectedMs - ownMs
    expectedMs = nowMs + TICK_MS
    const cpuBeforeMs = cpuMs
    cpuMs = usedCpuMs()
    const labClock = clock() ?? HOST_CLOCK
    const lagBeforeMs = lagMs
    lagMs = labClock.dilationLagMs
    const handlerBeforeMs = handlerMs
    handlerMs = labClock.userCode?.ownMs ?? 0
    const previousLacksSignal = lacksSignal
    lacksSignal = false
    if (ms <= STALL_MS) return
    const clientRoleMs = Math.max(0, handlerMs - handlerBeforeMs)
    const wasIdle = ms - clientRoleMs >= MIN_UNSIGNALLED_PAUSE_MS && cpuMs - cpuBeforeMs < ms * MAX_CPU_SHARE_IN_PAUSE
    if (wasIdle) thread.continuedMs = nowMs
    // The speed is read now, because a clock that ctrl-Z stopped may run again by the time of the report.
    const { speed } = labClock
    const waitedMs = Math.max(0, lagMs - lagBeforeMs)
    const endNs = labClock.nowNs()
    // Defer the report until it is known whether the process was suspended: Node delivers SIGCONT only after it has run the timers.
    immediate = setImmediate(() => {
      // A signal that the previous stall explains counts again only after a longer wait, since that wait is the likelier suspension.
      const isExplained = previousLacksSignal || thread.signalledMs <= previous.reportedMs
      const hasSignal = thread.signalledMs - (nowMs - ms) >= (isExplained ? previous.ms : 0)
      previous = { ms, reportedMs: performance.now() }
      lacksSignal = wasIdle && !hasSignal
      const stopped = wasIdle || hasSignal
      // A suspension may have come in the middle of a handler.
      const stallMs = stopped ? ms : ms - clientRoleMs
      if (stallMs > STALL_MS) onStall({ ms: stallMs, stopped, labMs: Math.max(0, stallMs - waitedMs) * speed, endNs })
    })
  }, TICK_MS)
  return () => {
    clearInterval(timer)
    clearImmediate(immediate)
  }
}

export function formatStall(ms: number, component: string): string {
  return `your computer was busy for ${Math.round(ms)} ms, which delayed ${component}`
}
