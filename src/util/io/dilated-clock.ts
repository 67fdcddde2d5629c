/** The clocks that give dilated time (`util/time-lease.ts`): one for the lab's main thread, which grants the lease, and one for all others. */
import { attempt } from '../attempt.ts'
import { lagNsAt, MIN_PACE, REAL_TIME, renewed, type TimeLease } from '../time-lease.ts'
import { type Heartbeat, LeaseFile } from './lease-file.ts'

/** What another thread or process needs to follow the lease, as JSON. */
export interface SharedDilation {
  readonly file: string
  readonly slot: number
  /** The wall clock at the start of the run. */
  readonly startWallMs: number
}

export abstract class DilatedClock {
  readonly startWallMs: number
  protected readonly hostNs: () => number
  protected lease: TimeLease = REAL_TIME
  #lastNs = 0

  protected constructor(hostNs: () => number, startWallMs: number) {
    this.hostNs = hostNs
    this.startWallMs = startWallMs
  }

  nowNs(): number {
    const hostNs = this.currentHostNs()
    // A renewal that ends real time, and that was written late, can increase the lag of a moment that this clock has read already.
    this.#lastNs = Math.max(this.#lastNs, hostNs - lagNsAt(this.lease, hostNs))
    return this.#lastNs
  }

  get lagMs(): number {
    const hostNs = this.currentHostNs()
    return lagNsAt(this.lease, hostNs) / 1e6
  }

  /** The host's milliseconds for which time has now run at `MIN_PACE`; 0 if it keeps the host's pace. */
  get heldMs(): number {
    const hostNs = this.currentHostNs()
    return this.lease.paceAfter === 1 ? 0 : Math.max(0, hostNs - this.lease.endNs) / 1e6
  }

  /** Keeps time from waiting for this thread while it runs a user's handler. Call the result when the handler has returned. */
  abstract enterUserCode(thread: number): () => void

  /** Returns a host time for which `lease` is exact. */
  protected abstract currentHostNs(): number
}

export class LeaseGrantor extends DilatedClock {
  readonly #path: string
  readonly #slots = new Map<string, number>()
  /** Null once it is closed. */
  #file: LeaseFile | null
  /** How long time had been held before the last handler, which does not end the wait for another process. */
  #heldBeforeMs = 0

  /** Creates the file. Time keeps the host's pace until the first `renew`. */
  constructor(path: string, hostNs: () => number) {
    super(hostNs, Date.now() - hostNs() / 1e6)
    this.#path = path
    this.#file = LeaseFile.create(path)
    this.#file.writeLease(this.lease)
  }

  /** Gives a thread or process its slot, which later incarnations with this name take over. `cpuMs` applies until its first heartbeat. */
  admit(name: string, cpuMs: Heartbeat['cpuMs']): SharedDilation {
    const slot = this.#slots.getOrInsert(name, this.#slots.size)
    attempt(() => this.#file?.writeHeartbeat(slot, { dueMs: this.nowNs() / 1e6, cpuMs, handlerThread: null }))
    return { file: this.#path, slot, startWallMs: this.startWallMs }
  }

  /** Reads the latest heartbeats, and returns a function that finds one by the name that was admitted. */
  readHeartbeats(): (name: string) => Heartbeat | undefined {
    const heartbeats = attempt(() => this.#file?.readHeartbeats(this.#slots.size)) ?? []
    return (name) => heartbeats[this.#slots.get(name) ?? -1]
  }

  /** Lets time keep the host's pace until the dilated time `untilMs`, and slows it down from then on. */
  renew(untilMs: number): void {
    this.#publish(renewed(this.lease, this.hostNs(), untilMs * 1e6, MIN_PACE))
    if (this.lease.endNs > this.hostNs()) this.#heldBeforeMs = 0
  }

  override get heldMs(): number {
    return this.lease.paceAfter === 1 ? 0 : this.#heldBeforeMs + super.heldMs
  }

  /** This thread cannot renew the lease meanwhile, so time waits for nobody. */
  enterUserCode(): () => void {
    if (this.lease.paceAfter === 1) return () => {}
    this.#heldBeforeMs = this.heldMs
    this.keepRealTime()
    return () => this.renew(0)
  }

  /** Lets time keep the host's pace until the next `renew`. The others read the file again from the dilated time `untilMs` on. */
  keepRealTime(untilMs = 0): void {
    this.#publish(renewed(this.lease, this.hostNs(), untilMs * 1e6, 1))
  }

  /** Removes the file. This clock keeps its lag, and the host's pace. */
  close(): void {
    const file = this.#file
    this.#file = null
    this.keepRealTime()
    attempt(() => file?.remove())
  }

  protected currentHostNs(): number {
    return this.hostNs()
  }

  #publish(lease: TimeLease): void {
    try {
      if (lease !== this.lease) this.#file?.writeLease(lease)
      this.lease = lease
    } catch {
      // The disk has failed, which the run's recording reports. This clock keeps the lease that the others have, so they still agree.
    }
  }
}

export class LeaseFollower extends DilatedClock {
  readonly #file: LeaseFile
  readonly #slot: number
  /** Null before the first heartbeat, while the slot has what the lab wrote into it. */
  #heartbeat: Heartbeat | null = null

  constructor({ file, slot, startWallMs }: SharedDilation, hostNs: () => number) {
    super(hostNs, startWallMs)
    this.#file = LeaseFile.open(file)
    this.#slot = slot
  }

  /** Tells the lab that this thread runs, and that its next heartbeat comes in `nextMs`. */
  beat(nextMs: number, cpuMs: Heartbeat['cpuMs']): void {
    this.#heartbeat = { dueMs: this.nowNs() / 1e6 + nextMs, cpuMs, handlerThread: null }
    this.#write(this.#heartbeat)
  }

  enterUserCode(handlerThread: number): () => void {
    const heartbeat = this.#heartbeat ?? { dueMs: this.nowNs() / 1e6, cpuMs: null, handlerThread: null }
    this.#write({ ...heartbeat, handlerThread })
    return () => this.#write(heartbeat)
  }

  #write(heartbeat: Heartbeat): void {
    attempt(() => this.#file.writeHeartbeat(this.#slot, heartbeat))
  }

  /** After the end of its lease, every reading looks at the file. Otherwise a reply could get an earlier time than its request. */
  protected currentHostNs(): number {
    const hostNs = this.hostNs()
    if (hostNs <= this.lease.endNs) return hostNs
    this.lease = attempt(() => this.#file.readLease()) ?? this.lease
    // The new lease may have been granted after the first reading.
    return this.hostNs()
  }
}
