/**
 * Decides how long everything takes that is not computing. A duration depends only on the seed, the task and the time, and not on earlier
 * draws. So one more event, such as an extra write because a path is longer, leaves all other durations as they were.
 */
import type { EventLoop } from './event-loop.ts'

/** The least and the greatest duration of each kind, in microseconds. They resemble those of an idle Linux machine with an SSD. */
const RANGES_US = {
  datagram: [40, 240],
  message: [30, 130],
  sync: [200, 1_200],
  start: [30_000, 60_000],
  timer: [0, 200],
} as const

export type Delay = keyof typeof RANGES_US

export class Timing {
  readonly #loop: EventLoop
  #seed = 0
  #draws = 0
  isFixed = false

  constructor(loop: EventLoop, seed: number) {
    this.#loop = loop
    this.reset(seed)
  }

  reset(seed: number): void {
    this.isFixed = false
    this.#draws = 0
    this.#seed = mix(mix(seed >>> 0) ^ Math.floor(seed / 2 ** 32))
  }

  /** From now on each duration is the middle of its range, and the random numbers start again, whatever the seed. */
  fix(): void {
    this.isFixed = true
    this.#seed = 0
    this.#draws = 0
  }

  /** `key` tells apart the durations that one task asks for at the same time. */
  durationUs(kind: Delay, key = 0, atUs = this.#loop.nowUs): number {
    const [leastUs, greatestUs] = RANGES_US[kind]
    if (this.isFixed) return (leastUs + greatestUs) / 2
    return leastUs + (mix(mix(mix(this.#seed ^ this.#loop.current.id) ^ key) ^ atUs) % (greatestUs - leastUs + 1))
  }

  /** Returns when a timer fires: as in libuv, just after the next whole millisecond. Timers thus keep the order of their deadlines. */
  timerUs(dueUs: number): number {
    const wholeUs = (Math.floor(dueUs / 1_000) + 1) * 1_000
    return wholeUs + this.durationUs('timer', 0, wholeUs)
  }

  /** Returns the next 32 bits of the stream that stands in for the system's random numbers. */
  randomWord(): number {
    return mix(mix(~this.#seed) + ++this.#draws)
  }
}

/** The finaliser of MurmurHash3. */
export function mix(value: number): number {
  const a = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  const b = Math.imul(a ^ (a >>> 13), 0xc2b2ae35)
  return (b ^ (b >>> 16)) >>> 0
}

/** Delivers messages in the order in which they were sent, whatever each one's delay. */
export class OrderedDelivery {
  #lastUs = 0

  arrivalUs(earliestUs: number): number {
    this.#lastUs = Math.max(this.#lastUs, earliestUs)
    return this.#lastUs
  }
}
