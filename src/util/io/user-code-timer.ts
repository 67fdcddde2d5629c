/** Measures the time that one thread spends in a user's handlers. Whether they compute or block, that time is no stall of the machine. */
import { readlinkSync } from 'node:fs'
import { basename } from 'node:path'
import { attempt } from '../attempt.ts'
import { runQueueWaitMs } from './cpu-wait.ts'
import type { DilatedClock } from './dilated-clock.ts'
import { procPath } from './procfs.ts'

/** The scheduler is asked only after a step that took longer than this, and before one at most this often. */
const RESOLUTION_MS = 10
/** A step of this length is reported. */
const SLOW_MS = 250
/** Stands for a thread whose id the system does not tell. */
const UNKNOWN_THREAD = -1

export interface SlowHandler {
  readonly ms: number
  /** Whether the system told how long the thread waited for a processor, which `ms` then leaves out. */
  readonly isWaitKnown: boolean
}

export class UserCodeTimer {
  /** The host time in handlers so far, without their waits for a processor. */
  ownMs = 0
  /** Whether the latest step spent over `RESOLUTION_MS` in handlers. */
  wasLastStepLong = false
  /** Called for each slow handler of this thread. In the lab's thread, it is also called for those that nodes and the load report. */
  onSlow: (who: string, handler: SlowHandler) => void = () => {}
  readonly #dilated: DilatedClock | null
  readonly #thread = Number(basename(attempt(() => readlinkSync(procPath('thread-self'))) ?? '')) || UNKNOWN_THREAD
  #reading: { readonly atMs: number; readonly waitedMs: number | null } = { atMs: Number.NEGATIVE_INFINITY, waitedMs: null }
  #isRunning = false

  constructor(dilated: DilatedClock | null) {
    this.#dilated = dilated
  }

  /** Runs a step of the node or client `who`. A step within another one counts only as a part of that. */
  run<T>(who: string, step: () => T): T {
    if (this.#isRunning) return step()
    if (performance.now() - this.#reading.atMs > RESOLUTION_MS) this.#read()
    const leave = this.#dilated?.enterUserCode(this.#thread)
    const startMs = performance.now()
    this.#isRunning = true
    try {
      return step()
    } finally {
      this.#isRunning = false
      const elapsedMs = performance.now() - startMs
      leave?.()
      this.#count(who, elapsedMs)
    }
  }

  #count(who: string, elapsedMs: number): void {
    const before = this.#reading.waitedMs
    if (elapsedMs > RESOLUTION_MS) this.#read()
    const ms = Math.max(0, elapsedMs - ((this.#reading.waitedMs ?? 0) - (before ?? 0)))
    this.ownMs += ms
    this.wasLastStepLong = ms > RESOLUTION_MS
    if (ms >= SLOW_MS) this.onSlow(who, { ms: Math.round(ms), isWaitKnown: before !== null })
  }

  #read(): void {
    this.#reading = { waitedMs: runQueueWaitMs('thread-self'), atMs: performance.now() }
  }
}
