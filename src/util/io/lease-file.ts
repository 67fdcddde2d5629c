/**
 * The file through which the threads and processes of a run share its time lease. It holds doubles: the lease and their sum, and then a slot
 * for each thread or process that time waits for. Only the lab's main thread writes the lease, and each of the others writes its own slot.
 */
import { closeSync, openSync, readSync, rmSync, writeSync } from 'node:fs'
import type { TimeLease } from '../time-lease.ts'

const LEASE_BYTES = 4 * Float64Array.BYTES_PER_ELEMENT
const SLOT_NUMBERS = 3
const SLOT_BYTES = SLOT_NUMBERS * Float64Array.BYTES_PER_ELEMENT
/** A read that overlaps a write may return parts of two leases, which the sum reveals. */
const MAX_READS = 3

/** A sign of life of one thread or process. */
export interface Heartbeat {
  /** The dilated time at which the next one is due. */
  readonly dueMs: number
  /** The CPU time that the process has used so far, if its computing takes lab time; otherwise null. */
  readonly cpuMs: number | null
  /** The id of its thread while that runs a user's handler; otherwise null. */
  readonly handlerThread: number | null
}

export class LeaseFile {
  readonly #path: string
  readonly #fd: number
  readonly #lease = new Float64Array(4)

  static create(path: string): LeaseFile {
    return new LeaseFile(path, 'w+')
  }

  static open(path: string): LeaseFile {
    return new LeaseFile(path, 'r+')
  }

  private constructor(path: string, flags: string) {
    this.#path = path
    this.#fd = openSync(path, flags)
  }

  /** Returns null if no whole lease could be read. */
  readLease(): TimeLease | null {
    for (let reads = 0; reads < MAX_READS; reads++) {
      const bytes = readSync(this.#fd, this.#lease, 0, LEASE_BYTES, 0)
      const [lagNs = 0, endNs = 0, paceAfter = 0, sum] = this.#lease
      if (bytes === LEASE_BYTES && paceAfter > 0 && sum === lagNs + endNs + paceAfter) return { lagNs, endNs, paceAfter }
    }
    return null
  }

  writeLease({ lagNs, endNs, paceAfter }: TimeLease): void {
    writeSync(this.#fd, Float64Array.of(lagNs, endNs, paceAfter, lagNs + endNs + paceAfter), 0, LEASE_BYTES, 0)
  }

  readHeartbeats(slots: number): Heartbeat[] {
    const numbers = new Float64Array(SLOT_NUMBERS * slots)
    readSync(this.#fd, numbers, 0, slots * SLOT_BYTES, LEASE_BYTES)
    return Array.from({ length: slots }, (_, slot) => {
      const [dueMs = 0, cpuMs = 0, thread] = numbers.subarray(SLOT_NUMBERS * slot, SLOT_NUMBERS * (slot + 1))
      return { dueMs, cpuMs: Number.isNaN(cpuMs) ? null : cpuMs, handlerThread: thread || null }
    })
  }

  writeHeartbeat(slot: number, { dueMs, cpuMs, handlerThread }: Heartbeat): void {
    writeSync(this.#fd, Float64Array.of(dueMs, cpuMs ?? Number.NaN, handlerThread ?? 0), 0, SLOT_BYTES, LEASE_BYTES + slot * SLOT_BYTES)
  }

  remove(): void {
    closeSync(this.#fd)
    rmSync(this.#path, { force: true })
  }
}
