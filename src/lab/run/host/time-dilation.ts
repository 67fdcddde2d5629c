/** Opens a run's time dilation, and tells the user and the result how much it has slowed lab time. */

import type { Driver } from '../../../drivers/driver.ts'
import { type DilationTotals, NO_DILATION } from '../../../report/dilation.ts'
import type { LeaseGrantor } from '../../../util/io/dilated-clock.ts'
import { EnvironmentFailure, systemReasonOf } from '../../../util/io/environment-errors.ts'
import type { RunClock } from '../../../util/io/run-clock.ts'
import { formatSpeed } from '../../../util/lab-time.ts'
import { MIN_PACE } from '../../../util/time-lease.ts'
import { emitSample } from '../recording/event-emitters.ts'
import type { EventStream } from '../recording/event-stream.ts'
import { startPacer } from './pacer.ts'

const SAMPLE_MS = 2_000
/** A higher pace is shown as real time, since an idle machine loses a little now and then, as when a load starts. */
const MAX_SHOWN_PACE = 0.8
/** The least host time between two notes of one kind. A machine that is barely enough would otherwise fill the transcript. */
const NOTE_EVERY_MS = 60_000

interface Reading {
  readonly hostMs: number
  readonly lagMs: number
}

export class TimeDilation {
  readonly #clock: LeaseGrantor
  readonly #events: EventStream
  readonly #notedMs = new Map<'slowed' | 'floor', number>()
  #stopPacer = (): void => {}
  #timer: NodeJS.Timeout | undefined
  #first: Reading | null = null
  #last: Reading | null = null
  #loadStart: Reading | null = null
  #shownPace = 1
  #reachedFloor = false

  /** Throws EnvironmentFailure if the lease's file cannot be written. */
  constructor(clock: RunClock, leaseFile: string, events: EventStream) {
    try {
      this.#clock = clock.dilate(leaseFile)
    } catch (error) {
      throw new EnvironmentFailure(`cannot write ${leaseFile}: ${systemReasonOf(error)}`, error)
    }
    this.#events = events
  }

  /** Covers the time since `startReporting`. */
  get totals(): DilationTotals {
    return this.#totalsSince(this.#first)
  }

  get totalsSinceLoadStart(): DilationTotals {
    return this.#totalsSince(this.#loadStart)
  }

  onLoadStart(): void {
    this.#loadStart = this.#read()
  }

  /** From now on, lab time waits for the driver's threads and processes. */
  startPacing(driver: Driver, isRealTime: () => boolean): void {
    const awaited = () => driver.awaitedProcesses?.() ?? []
    this.#stopPacer = startPacer({ clock: this.#clock, awaited, isRealTime, onFloor: (late) => this.#onFloor(late) })
  }

  /** Call when the cluster has started. Its nodes compete for the CPUs until then on any machine, and nothing is measured yet. */
  startReporting(): void {
    let before = this.#read()
    this.#first = before
    this.#timer = setInterval(() => {
      const now = this.#read()
      this.#show(1 - (now.lagMs - before.lagMs) / (now.hostMs - before.hostMs))
      before = now
    }, SAMPLE_MS)
  }

  /** Call before the processes end, so that time does not wait for them. */
  stop(): void {
    this.#last ??= this.#read()
    this.#stopPacer()
    clearInterval(this.#timer)
  }

  close(): void {
    this.stop()
    this.#clock.close()
  }

  #totalsSince(first: Reading | null): DilationTotals {
    if (first === null) return NO_DILATION
    const { hostMs, lagMs } = this.#last ?? this.#read()
    return { hostMs: hostMs - first.hostMs, lagMs: lagMs - first.lagMs, reachedFloor: this.#reachedFloor }
  }

  #read(): Reading {
    return { hostMs: performance.now(), lagMs: this.#clock.lagMs }
  }

  #show(measured: number): void {
    const pace = measured > MAX_SHOWN_PACE ? 1 : Math.max(MIN_PACE, Math.round(measured * 10) / 10)
    if (pace === this.#shownPace) return
    this.#shownPace = pace
    emitSample(this.#events, { type: 'pace', pace })
    if (pace < 1) this.#note('slowed', `your computer is busy, so lab time runs at ${pace} of real time`)
  }

  #onFloor(late: string | null): void {
    if (this.#first === null) return
    this.#reachedFloor = true
    const floor = `lab time has reached its lowest pace, ${formatSpeed(MIN_PACE)} of real time`
    this.#note('floor', `${floor}, while it waits for ${late ?? 'your computer'}; timeouts may now expire`)
  }

  #note(kind: 'slowed' | 'floor', text: string): void {
    const nowMs = performance.now()
    if (nowMs - (this.#notedMs.get(kind) ?? Number.NEGATIVE_INFINITY) < NOTE_EVERY_MS) return
    this.#notedMs.set(kind, nowMs)
    this.#events.emit('note', text, { code: `time-${kind}` })
  }
}
