/**
 * A simulated node's clocks: a monotonic one with its own origin and rate, and a wall clock that can jump. Both keep running while the node
 * is paused.
 */
import { MS } from '../../protocol/time.ts'

/** The wall-clock time at which a run starts, by a clock without any offset. */
export const START_WALL_MS = 1_700_000_000_000

/** The rates of a drifting clock, and the largest jump of a wall clock. */
export const CLOCK_RATES: readonly number[] = [0.8, 0.95, 1.05, 1.25]
export const MAX_CLOCK_JUMP_MS = 3_600_000

export class SimClock {
  #baseTrueUs = 0
  #baseLocalUs: number
  #rate: number
  #wallOffsetMs = START_WALL_MS

  constructor(originUs: number, rate: number) {
    this.#baseLocalUs = originUs
    this.#rate = rate
  }

  copy(): SimClock {
    const copy = new SimClock(this.#baseLocalUs, this.#rate)
    copy.#baseTrueUs = this.#baseTrueUs
    copy.#wallOffsetMs = this.#wallOffsetMs
    return copy
  }

  get rate(): number {
    return this.#rate
  }

  localUs(trueUs: number): number {
    return Math.floor(this.#baseLocalUs + (trueUs - this.#baseTrueUs) * this.#rate)
  }

  /** Returns the first simulator time, in microseconds, at which the node's clock shows `localUs` or more. */
  trueUs(localUs: number): number {
    let at = Math.max(0, Math.floor(this.#baseTrueUs + (localUs - this.#baseLocalUs) / this.#rate))
    while (this.localUs(at) < localUs) at++
    return at
  }

  wallMs(trueUs: number): number {
    return this.#wallOffsetMs + Math.floor(this.localUs(trueUs) / MS)
  }

  /** Returns what a handler gets as `me.now` or `me.wall`. */
  readMs(clock: 'now' | 'wall', trueUs: number): number {
    return clock === 'now' ? this.localUs(trueUs) / MS : this.wallMs(trueUs)
  }

  /** Changes the clock's rate from the simulator time `trueUs` on, without making the clock jump. */
  drift(trueUs: number, rate: number): void {
    const local = this.localUs(trueUs)
    this.#baseTrueUs = trueUs
    this.#baseLocalUs = local
    this.#rate = rate
  }

  /** Makes the clock miss `us` of the simulator's time. */
  standStill(us: number): void {
    this.#baseTrueUs += us
  }

  jumpWall(ms: number): void {
    this.#wallOffsetMs += ms
  }
}
