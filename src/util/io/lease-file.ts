/**
 * The file through which the threads and processes of a run share its time lease. It holds doubles: the lease and their sum, and then a slot
 * for each thread or process that time waits for. Only the lab's main thread writes the lease, and each of the others writes its own slot.
 */
import { closeSync, openSync, readSync, rmSync, writeSync } from 'node:fs'
import type { TimeLease } from '../time-lease.ts'

const LEASE_BYTES = 4 * Float64Array.BYTES_PER_ELEMENT
const SLOT_BYTES = 2 * Float64Array.BYTES_PER_ELEMENT
/** A read that overlaps a write may return parts of two leases, which the sum reveals. */
const MAX_READS = 3

/** A sign of life of one thread or process. */
export interface Heartbeat {
  /** The dilated time at which the next one is due. */
  readonly dueMs: number
  /** The CPU time that the process has used so far, if its computing takes lab time; otherwise null. */
  readonly cpuMs: number | null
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
    const numbers = new Float64Array(2 * slots)
    readSync(this.#fd, numbers, 0, slots * SLOT_BYTES, LEASE_BYTES)
    return Array.from({ length: slots }, (_, slot) => {
      const cpuMs = numbers[2 * slot + 1] ?? Number.NaN
      return { dueMs: numbers[2 * slot] ?? 0, cpuMs: Number.isNaN(cpuMs) ? null : cpuMs }
    })
  }

  writeHeartbeat(slot: number, { dueMs, cpuMs }: Heartbeat): void {
    writeSync(this.#fd, Float64Array.of(dueMs, cpuMs ?? Number.NaN), 0, SLOT_BYTES, LEASE_BYTES + slot * SLOT_BYTES)
  }

  remove(): void {
    closeSync(this.#fd)
    rmSync(this.#path, { force: true })
  }
}
