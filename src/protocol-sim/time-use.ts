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
/** Code sets a longer timer than a day in order to switch it off, or to keep a process alive. */
export const NEVER_MS = 86_400_000

export class TimeUse {
  hasReadClock = false
  /** The length of the fault that was planned to outlast the longest timer, or 0. */
  extraFaultUs = 0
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

  /** Marks the timers so far as those that some seed must outlast. A later, longer one may be a back-off, which grows with every fault. */
  requireTimers(): void {
    for (const [name, timer] of this.#longest) if (timer.ms <= NEVER_MS) this.#longest.set(name, { ...timer, isRequired: true })
  }

  get longestTimerUs(): number {
    return Math.ceil(Math.max(0, ...this.#longest.values().map(({ ms }) => (ms <= NEVER_MS ? ms : 0))) * MS)
  }

  get hasTimers(): boolean {
    return this.#longest.size > 0
  }

  /** Returns the lengths of the long timers that are no longer than `maxUs`. */
  longTimersUs(maxUs: number): number[] {
    return [...this.#longUs].filter((us) => us <= maxUs)
  }
}
