/** A node's clocks with injected faults: monotonic time can drift but never goes back, and wall time can jump. */
import { RunClock } from '../../util/io/run-clock.ts'
import { type ClockFault, NO_CLOCK_FAULT } from './ipc-messages.ts'

export interface HostClock {
  nowUs(): number
  wallMs(): number
  /** Returns the host's milliseconds to sleep for a deadline on this clock; negative if it has passed. In slow motion the sleep may end early. */
  realMsUntil(us: number): number
  /** See `RunClock.onJump`. */
  onJump?(listener: () => void): (() => void) | undefined
}

/** The lab time that a node's clocks are derived from. */
export type TimeSource = Pick<RunClock, 'nowMs' | 'wallMs' | 'hostMsUntil'> & Partial<Pick<RunClock, 'onJump'>>

/** Lower bound on the clock rate: a node with a stopped clock could not be told from a dead one. */
const MIN_RATE = 0.01

export class SkewedClock implements HostClock {
  readonly #source: TimeSource
  #anchorMs: number
  #anchorUs = 0
  #rate = 1
  #skewMs = 0
  #lastUs = 0

  constructor(fault: ClockFault = NO_CLOCK_FAULT, source: TimeSource = new RunClock()) {
    this.#source = source
    this.#anchorMs = source.nowMs()
    this.setFault(fault)
  }

  /** Applies a new drift and skew from now on. Monotonic time stays continuous. */
  setFault(fault: ClockFault): void {
    const labMs = this.#source.nowMs()
    this.#anchorUs = this.#skewedUs(labMs)
    this.#anchorMs = labMs
    this.#rate = Math.max(MIN_RATE, 1 + fault.drift)
    this.#skewMs = fault.skewMs
  }

  nowUs(): number {
    this.#lastUs = Math.max(this.#lastUs, Math.floor(this.#skewedUs(this.#source.nowMs())))
    return this.#lastUs
  }

  wallMs(): number {
    return Math.floor(this.#source.wallMs() + this.#skewMs)
  }

  realMsUntil(us: number): number {
    return this.#source.hostMsUntil(this.labMsAt(us))
  }

  /** Returns the lab time at which the monotonic clock reads `us`. */
  labMsAt(us: number): number {
    return this.#anchorMs + (us - this.#anchorUs) / (1000 * this.#rate)
  }

  onJump(listener: () => void): (() => void) | undefined {
    return this.#source.onJump?.(listener)
  }

  #skewedUs(labMs: number): number {
    return this.#anchorUs + (labMs - this.#anchorMs) * 1000 * this.#rate
  }
}
