/**
 * Adaptive time dilation as a lease. *Dilated time* is host time minus the lag, which is how long the run has waited for the machine. Both
 * count nanoseconds since the run began, and lab time (`lab-time.ts`) derives from dilated time.
 *
 * Until a lease ends, dilated time keeps the host's pace. From then on it has the lease's `paceAfter`. So time slows down for all processes
 * without any message, even if the process that renews the lease is the one that has stalled.
 *
 * A renewal never ends a lease earlier, and keeps the lag. So a copy of a lease is exact until its end, whatever has been renewed since.
 */

/** The lowest pace. It is above 0, so that timestamps never tie, and every timeout expires in the end. */
export const MIN_PACE = 1 / 20

export interface TimeLease {
  /** The lag until `endNs`. */
  readonly lagNs: number
  /** In host time. */
  readonly endNs: number
  /** `MIN_PACE`, or 1 while the run must keep to real time. */
  readonly paceAfter: number
}

export const REAL_TIME: TimeLease = { lagNs: 0, endNs: 0, paceAfter: 1 }

export function lagNsAt({ lagNs, endNs, paceAfter }: TimeLease, hostNs: number): number {
  return hostNs <= endNs ? lagNs : lagNs + Math.floor((hostNs - endNs) * (1 - paceAfter))
}

/** Returns the lease that follows `lease` at `hostNs`, and keeps the host's pace at least until the dilated time `untilNs`. */
export function renewed(lease: TimeLease, hostNs: number, untilNs: number, paceAfter: number): TimeLease {
  const lagNs = lagNsAt(lease, hostNs)
  const endNs = Math.max(lease.endNs, Math.floor(untilNs) + lagNs)
  if (endNs <= hostNs && paceAfter === lease.paceAfter) return lease
  return { lagNs, endNs: Math.max(endNs, hostNs), paceAfter }
}
