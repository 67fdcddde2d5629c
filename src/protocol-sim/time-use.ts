/** Records how the code of a run uses time: the timers that it sets, and whether it reads a clock. */
import type { Id } from '../protocol/public/types.ts'
import { MS, SECOND } from '../protocol/time.ts'
import type { TimerLength } from '../sim/runner/seed-scope.ts'
import type { Timer } from '../user-protocol/process-state.ts'
import { RESEND_TIMER } from '../user-protocol/resend-timer.ts'

/** The short faults of a seed seldom outlast a longer timer, and few periods of it fit into the first 30 s of a recovery. */
const LONG_TIMER_US = 2 * SECOND
/** Bounds the memory of code whose timers have random lengths. */
const MAX_LENGTHS = 1000

export class TimeUse {
  hasReadClock = false
  /** The longest timer of each name. */
  readonly #longest = new Map<string, TimerLength>()
  /** The lengths of the long timers, rounded up to seconds. One name may stand for many timers of an object role. */
  readonly #longUs = new Set<number>()

  readonly onClockRead = (): void => {
    this.hasReadClock = true
  }

  /** Call after each handler, with the timers of its process. */
  noteTimers(node: Id, timers: Readonly<Record<string, Timer>>): void {
    for (const name in timers) {
      if (name === RESEND_TIMER) continue
      const { ms } = timers[name] as Timer
      if (ms > (this.#longest.get(name)?.ms ?? 0)) this.#longest.set(name, { name, ms, node })
      if (ms * MS > LONG_TIMER_US && this.#longUs.size < MAX_LENGTHS) this.#longUs.add(Math.ceil((ms * MS) / SECOND) * SECOND)
    }
  }

  /** The timers of an object role that run at the same time are numbered, as `retry` and `retry-2` are. */
  timers(areNumbered: boolean): TimerLength[] {
    return [...this.#longest.values()].map((timer) => (areNumbered ? { ...timer, name: timer.name.replace(/-\d+$/, '') } : timer))
  }

  get hasTimers(): boolean {
    return this.#longest.size > 0
  }

  /** Returns the lengths of the long timers that are no longer than `maxUs`. */
  longTimersUs(maxUs: number): number[] {
    return [...this.#longUs].filter((us) => us <= maxUs)
  }
}
