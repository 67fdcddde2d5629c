/**
 * The clock of a run, which gives lab time (`util/lab-time.ts`). All threads and processes of the run read the same counter of the host and
 * the same files, so their clocks agree. Host time becomes dilated time by the run's lease (`dilated-clock.ts`), if it has one, and
 * dilated time becomes lab time by the changes of speed.
 *
 * A change is written NOTICE_NS before it takes effect, and no clock is read with a copy of the file older than REFRESH_NS. So everybody
 * knows a change by the time that it applies. A message could not ensure that: a paused process runs its timers before it reads its input.
 * A jump of stopped time needs no notice, because a stopped clock looks at the file whenever it is read.
 */

import { appendFileSync, readSync, statSync } from 'node:fs'
import { hostNsAt, labNsAt, type SpeedChange, speedAt } from '../lab-time.ts'
import { timeUserCallbacks } from '../user-callbacks.ts'
import { type DilatedClock, LeaseFollower, LeaseGrantor, type SharedDilation } from './dilated-clock.ts'
import { openFile } from './open-file.ts'
import { UserCodeTimer } from './user-code-timer.ts'

const REFRESH_NS = 50e6
const NOTICE_NS = 2 * REFRESH_NS
/** The longest delay given to `setTimeout`, which takes only 31 bits. */
const MAX_TIMEOUT_MS = 3_600_000
/** The shortest sleep while time waits for the machine. A near deadline would otherwise wake its thread every millisecond. */
const MIN_HELD_SLEEP_MS = 10

/** What another thread or process needs to read the same clock, as JSON. */
export interface SharedClock {
  readonly startNs: string
  readonly speedFile: string | null
  readonly dilation?: SharedDilation | undefined
  readonly timesUserCode?: true
}

/** One line of the speed file. `wallMs` is the lab's wall clock at the change. */
interface RecordedChange extends SpeedChange {
  readonly wallMs: number
}

export type CancelTimer = () => void

export class RunClock {
  /** The value of `process.hrtime.bigint()` at the start of the run. */
  readonly startNs: bigint
  readonly #read: () => bigint
  readonly #speedFile: string | null
  readonly #changes: RecordedChange[] = []
  #dilated: DilatedClock | null = null
  #userCode: UserCodeTimer | null = null
  #fileBytes = 0
  /** The dilated time at which the speed file must be looked at again. */
  #refreshAtNs = 0
  #lastNs = 0
  /** The speed that `resume` restores. */
  #speedBeforePause: number | null = null
  readonly #jumpListeners = new Set<() => void>()

  static join({ startNs, speedFile, dilation, timesUserCode }: SharedClock): RunClock {
    const clock = new RunClock(BigInt(startNs), undefined, speedFile)
    if (dilation !== undefined) clock.#dilated = new LeaseFollower(dilation, () => clock.#hostNs())
    // A thread that joins a clock serves only that run, and ends with it.
    if (timesUserCode) timeUserCallbacks(clock.timeUserCode())
    return clock
  }

  /** `speedFile` is created by the first change of speed. A clock without one always runs at speed 1. */
  constructor(startNs?: bigint, read: () => bigint = process.hrtime.bigint, speedFile: string | null = null) {
    this.#read = read
    this.#speedFile = speedFile
    this.startNs = startNs ?? read()
  }

  /** Gives the run a time lease in this file. Call it before the clock is shared, and close the result when the run ends. */
  dilate(leaseFile: string): LeaseGrantor {
    const grantor = new LeaseGrantor(leaseFile, () => this.#hostNs())
    this.#dilated = grantor
    return grantor
  }

  /** Declares that the run's nodes and clients are a user's code. Call it after `dilate`, and before the clock is shared. */
  timeUserCode(): UserCodeTimer {
    this.#userCode = new UserCodeTimer(this.#dilated)
    return this.#userCode
  }

  /** Null if the run has no user's code, or is simulated. */
  get userCode(): UserCodeTimer | null {
    return this.#userCode
  }

  /** Returns the clock for the thread or process of this name. `cpuMs` is as in `LeaseGrantor.admit`. */
  shareWith(name: string, cpuMs: number | null = null): SharedClock {
    const dilation = this.#grantor?.admit(name, cpuMs)
    return { startNs: String(this.startNs), speedFile: this.#speedFile, dilation, ...(this.#userCode !== null && { timesUserCode: true }) }
  }

  /** See `LeaseFollower.beat`. */
  beat(nextMs: number, cpuMs: number | null): void {
    if (this.#dilated instanceof LeaseFollower) this.#dilated.beat(nextMs, cpuMs)
  }

  /** How long the run has waited for the machine. */
  get dilationLagMs(): number {
    return this.#dilated?.lagMs ?? 0
  }

  /** Returns the lab time in nanoseconds since the run began. A JavaScript number holds that count exactly for 104 days. */
  nowNs(): number {
    const dilatedNs = this.#dilatedNs()
    if (this.#changes.length > 0) return Math.max(this.#lastNs, labNsAt(this.#changes, dilatedNs))
    return dilatedNs
  }

  nowMs(): number {
    return this.nowNs() / 1e6
  }

  /** Returns the dilated time in milliseconds since the run began, which no speed affects. */
  dilatedMs(): number {
    return this.#dilatedNs() / 1e6
  }

  /** Like `performance.now()`, which it equals in a run without a lease, but it waits for the machine. */
  steadyMs(): number {
    return performance.now() - this.dilationLagMs
  }

  /** Returns the lab's wall clock. It advances with lab time, but without a lease it is the host's until the first change of speed. */
  wallMs(): number {
    const nowNs = this.nowNs()
    if (this.#dilated !== null) return Math.floor(this.#dilated.startWallMs + nowNs / 1e6)
    const first = this.#changes[0]
    return first === undefined || nowNs < first.labNs ? Date.now() : Math.floor(first.wallMs + (nowNs - first.labNs) / 1e6)
  }

  /** How far lab time is behind the host's. */
  get lagMs(): number {
    const dilatedNs = this.#dilatedNs()
    return this.dilationLagMs + (dilatedNs - labNsAt(this.#changes, dilatedNs)) / 1e6
  }

  get speed(): number {
    const dilatedNs = this.#dilatedNs()
    return this.#changes.length === 0 ? 1 : speedAt(this.#changes, dilatedNs)
  }

  /** Changes the speed for the whole run, and resolves when the change is in effect. Only one thread may call this. */
  async setSpeed(speed: number): Promise<void> {
    this.#speedBeforePause = null
    const last = this.#changes.at(-1)
    const change = speed === (last?.speed ?? 1) ? last : this.#announce(speed)
    const effectiveMs = (change?.hostNs ?? 0) / 1e6
    while (this.dilatedMs() < effectiveMs) await new Promise((resolve) => setTimeout(resolve, Math.max(1, effectiveMs - this.dilatedMs())))
  }

  /** Stops time until `resume` or `setSpeed`, and returns the host's milliseconds until it stands still. */
  pause(): number {
    if (this.isStopping) return 0
    this.#speedBeforePause = this.#changes.at(-1)?.speed ?? 1
    // The caller may now block this thread, which renews the lease.
    this.#grantor?.keepRealTime()
    this.#announceIfWritable(0)
    return NOTICE_NS / 1e6
  }

  resume(): void {
    if (this.#speedBeforePause !== null) this.#announceIfWritable(this.#speedBeforePause)
    this.#speedBeforePause = null
  }

  #announceIfWritable(speed: number): void {
    try {
      this.#announce(speed)
    } catch {
      // The run folder was removed or is full, which the run's recording reports. Stopped time must still resume here, or the lab would hang.
      if (this.isStopping) this.#changes.push({ hostNs: this.#dilatedNs(), labNs: this.nowNs(), speed, wallMs: this.wallMs() })
    }
  }

  /** Whether the newest change, which may not be in effect yet, is to speed 0. */
  get isStopping(): boolean {
    return this.#changes.at(-1)?.speed === 0
  }

  /** The lab time at which time stands or is about to stop, or else Infinity. Getting it is no reading of the clock. */
  get stopNs(): number {
    const last = this.#changes.at(-1)
    return last?.speed === 0 ? last.labNs : Number.POSITIVE_INFINITY
  }

  /** Moves stopped time forward for the whole run. Does nothing if time runs or is about to. Only the caller of `setSpeed` may call this. */
  jumpTo(labMs: number): void {
    if (!this.isStopping || this.speed !== 0) return
    const labNs = Math.max(this.nowNs(), Math.ceil(labMs * 1e6))
    this.#record({ hostNs: this.#dilatedNs(), labNs, speed: 0, wallMs: this.wallMs() })
  }

  /** Calls the listener when a reading of this clock finds that stopped time may have jumped. Returns a function that removes it. */
  onJump(listener: () => void): () => void {
    this.#jumpListeners.add(listener)
    return () => this.#jumpListeners.delete(listener)
  }

  #announce(speed: number): SpeedChange {
    const dilatedNs = this.#dilatedNs() + NOTICE_NS
    // `Date.now` rounds down, so one more millisecond keeps the wall clock from stepping back.
    const change: RecordedChange = {
      hostNs: dilatedNs,
      labNs: labNsAt(this.#changes, dilatedNs),
      speed,
      wallMs: Date.now() + 1 + NOTICE_NS / 1e6,
    }
    this.#record(change)
    return change
  }

  #record(change: RecordedChange): void {
    if (this.#speedFile === null) throw new Error('this clock has no speed file')
    appendFileSync(this.#speedFile, `${JSON.stringify(change)}\n`)
    this.#refreshAtNs = 0
    this.#dilatedNs()
  }

  /**
   * Returns the `dilatedMs` at which to wake for a deadline in lab time. The caller must then compare the clock with its deadline, and may have
   * to wait again: in slow motion the waits are short, because the speed may rise at any time.
   */
  wakeAtDilatedMs(labMs: number): number {
    if (this.#changes.length === 0 || !Number.isFinite(labMs)) return labMs
    const exactNs = hostNsAt(this.#changes, labMs * 1e6)
    return (this.#changes.at(-1)?.speed === 1 ? exactNs : Math.min(exactNs, this.#refreshAtNs)) / 1e6
  }

  /** Returns the host's milliseconds to sleep for `wakeAtDilatedMs`; negative if the deadline has passed. */
  hostMsUntil(labMs: number): number {
    const nowMs = this.dilatedMs()
    const ms = this.wakeAtDilatedMs(labMs) - nowMs
    return ms > 0 && ms < MIN_HELD_SLEEP_MS && (this.#dilated?.heldMs ?? 0) > 0 ? MIN_HELD_SLEEP_MS : ms
  }

  /** Like `setTimeout`, in lab time. */
  after(ms: number, onDue: () => void): CancelTimer {
    return this.#at(this.nowMs() + ms, onDue)
  }

  /** Like `setInterval`, in lab time. */
  every(ms: number, onDue: () => void): CancelTimer {
    const tick = (): void => {
      cancel = this.after(ms, tick)
      onDue()
    }
    let cancel = this.after(ms, tick)
    return () => cancel()
  }

  /** Resolves after `ms` of lab time, or as soon as the signal aborts. */
  delay(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal?.aborted === true) return resolve()
      const done = (): void => {
        cancel()
        signal?.removeEventListener('abort', done)
        resolve()
      }
      const cancel = this.after(ms, done)
      signal?.addEventListener('abort', done, { once: true })
    })
  }

  #at(labMs: number, onDue: () => void): CancelTimer {
    let timer: NodeJS.Timeout
    const wait = (): void => {
      timer = setTimeout(check, Math.max(0, Math.min(MAX_TIMEOUT_MS, Math.ceil(this.hostMsUntil(labMs)))))
    }
    const check = (): void => {
      clearTimeout(timer)
      if (this.nowMs() < labMs) wait()
      else {
        unlisten()
        onDue()
      }
    }
    const unlisten = this.onJump(check)
    wait()
    return () => {
      clearTimeout(timer)
      unlisten()
    }
  }

  #notifyOfJump(): void {
    for (const listener of [...this.#jumpListeners]) if (this.#jumpListeners.has(listener)) listener()
  }

  get #grantor(): LeaseGrantor | undefined {
    return this.#dilated instanceof LeaseGrantor ? this.#dilated : undefined
  }

  #hostNs(): number {
    return Number(this.#read() - this.startNs)
  }

  #dilatedNs(): number {
    const dilatedNs = this.#dilated?.nowNs() ?? this.#hostNs()
    if (dilatedNs >= this.#refreshAtNs || this.isStopping) this.#refresh(dilatedNs)
    return dilatedNs
  }

  #refresh(dilatedNs: number): void {
    const knownUntilNs = Math.min(dilatedNs, this.#refreshAtNs)
    this.#refreshAtNs = dilatedNs + REFRESH_NS
    if (this.#speedFile === null) return
    try {
      const size = statSync(this.#speedFile, { throwIfNoEntry: false })?.size ?? 0
      if (size <= this.#fileBytes) return
      const text = readRange(this.#speedFile, this.#fileBytes, size)
      const lines = text.split('\n').slice(0, -1)
      const changes = lines.map((line) => JSON.parse(line) as RecordedChange)
      // If the writer stalled for longer than its notice, this clock may be ahead already. It then waits for the others.
      this.#lastNs = Math.max(this.#lastNs, labNsAt(this.#changes, knownUntilNs))
      if (this.isStopping) queueMicrotask(() => this.#notifyOfJump())
      for (const change of changes) this.#changes.push(change)
      this.#fileBytes += text.lastIndexOf('\n') + 1
    } catch {
      // The run folder was removed or is unreadable. The known changes still apply.
    }
  }
}

function readRange(file: string, start: number, end: number): string {
  const bytes = Buffer.alloc(end - start)
  using opened = openFile(file, 'r')
  return bytes.toString('latin1', 0, readSync(opened.fd, bytes, 0, bytes.length, start))
}
