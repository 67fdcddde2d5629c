/**
 * Measures event-loop stalls, so that a run can tell a stalled node from a partitioned one. Its timer also sends the heartbeats for which
 * lab time waits.
 */
import { usedCpuMs } from '../../util/io/procfs.ts'
import type { RunClock } from '../../util/io/run-clock.ts'

export const STALL_MS = 50

export interface MeasuredStall {
  /** In the host's time. */
  readonly ms: number
  /** The lab time that the machine took from the thread. */
  readonly labMs: number
}

export interface StallProbeOptions {
  readonly everyMs: number
  readonly clock: Pick<RunClock, 'beat' | 'dilationLagMs' | 'speed' | 'userCode'>
  /** Set if the process runs the user's code. Its computing then takes lab time, and is no stall of the machine. */
  readonly runsUserCode?: boolean
  onStall?(stall: MeasuredStall): void
}

interface Reading {
  readonly atMs: number
  readonly lagMs: number
  readonly cpuMs: number | null
  readonly handlerMs: number
}

const NO_STALL: MeasuredStall = { ms: 0, labMs: 0 }

export class StallProbe {
  readonly #options: StallProbeOptions
  readonly #timer: NodeJS.Timeout
  #last: Reading
  #longest = NO_STALL

  constructor(options: StallProbeOptions) {
    this.#options = options
    this.#last = this.#read()
    this.#timer = setInterval(() => {
      this.#measure()
      options.clock.beat(options.everyMs, this.#last.cpuMs)
    }, options.everyMs)
  }

  /** Returns the longest stall since the last call, in whole milliseconds. */
  take(): MeasuredStall {
    this.#measure()
    const longest = this.#longest
    this.#longest = NO_STALL
    return longest
  }

  /** Leaves out the time since the last measurement, which the node spent on work of its own. */
  excuse(): void {
    this.#last = this.#read()
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  #read(): Reading {
    const { clock, runsUserCode } = this.#options
    const handlerMs = clock.userCode?.ownMs ?? 0
    return { atMs: performance.now(), lagMs: clock.dilationLagMs, cpuMs: runsUserCode === true ? usedCpuMs() : null, handlerMs }
  }

  #measure(): void {
    const { everyMs, clock, onStall } = this.#options
    const [before, now] = [this.#last, this.#read()]
    this.#last = now
    const handlerMs = now.handlerMs - before.handlerMs
    const ms = Math.round(now.atMs - before.atMs - everyMs - handlerMs)
    if (ms <= Math.min(STALL_MS, this.#longest.ms)) return
    const otherCpuMs = Math.max(0, (now.cpuMs ?? 0) - (before.cpuMs ?? 0) - handlerMs)
    const excusedMs = now.lagMs - before.lagMs + otherCpuMs
    const stall = { ms, labMs: ms > STALL_MS ? Math.round(Math.max(0, ms - excusedMs) * clock.speed) : 0 }
    if (ms > this.#longest.ms) this.#longest = stall
    if (ms > STALL_MS) onStall?.(stall)
  }
}
