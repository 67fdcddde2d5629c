/** Keeps a bounded uniform sample of one directed link's delays for each period of constant rules, for staleness predictions. */
import type { Random } from '../protocol/random.ts'

/** The delays of a directed link during one period of constant rules. */
export interface DelaySample {
  /** Start of the period, in milliseconds since the run began. It lasts until the next one starts. */
  readonly sinceMs: number
  readonly passed: number
  /** The sampled times from arrival at the relay to departure, in no order. */
  readonly delaysMs: readonly number[]
}

/** Sample size per period. The 99th percentile then rests on five values. */
export const MAX_SAMPLED_DELAYS = 512
export const MAX_PERIODS = 8

interface Period {
  readonly sinceMs: number
  passed: number
  readonly delaysMs: number[]
}

export class DelaySampler {
  readonly #random: Random
  readonly #periods: Period[]

  /** `random` must be a separate stream, so that sampling does not change which datagrams are lost or delayed. */
  constructor(random: Random) {
    this.#random = random
    this.#periods = [{ sinceMs: 0, passed: 0, delaysMs: [] }]
  }

  startPeriod(nowMs: number): void {
    if (this.#periods.at(-1)?.passed === 0) this.#periods.pop()
    this.#periods.push({ sinceMs: nowMs, passed: 0, delaysMs: [] })
    if (this.#periods.length > MAX_PERIODS) this.#periods.shift()
  }

  /** Reservoir sampling (Vitter's algorithm R): every datagram of the period is equally likely to be kept. */
  add(delayMs: number): void {
    const period = this.#periods[this.#periods.length - 1]
    if (period === undefined) return
    period.passed++
    if (period.delaysMs.length < MAX_SAMPLED_DELAYS) {
      period.delaysMs.push(delayMs)
      return
    }
    const at = Math.floor(this.#random.next() * period.passed)
    if (at < MAX_SAMPLED_DELAYS) period.delaysMs[at] = delayMs
  }

  /** Returns the delay samples of the periods in which a datagram passed, oldest first. */
  samples(): DelaySample[] {
    return this.#periods.filter(({ passed }) => passed > 0).map((period) => ({ ...period, delaysMs: [...period.delaysMs] }))
  }
}
