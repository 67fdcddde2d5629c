import type { EndpointId } from '../../../protocol/machine.ts'

/**
 * Tracks how long the leases granted by the monitor may still run. The `lease` setting can change at any time, so its current value does
 * not bound earlier leases. The monitor therefore stores the longest outstanding lease length with its role map, and a monitor that takes
 * over waits that long.
 */
export class GrantedLeases {
  /** No lease runs past this time on the monitor's clock. */
  #endUs = 0
  #inheritedEndUs = 0
  /** The server that got the latest lease. Like `#earlierExpired`, it is only reported, and no decision depends on it. */
  #holder: EndpointId | null = null
  #earlierExpired: readonly EndpointId[] = []

  /** Assumes that a previous monitor, or this one before its restart, granted a lease of length `boundUs` just now. */
  inherit(nowUs: number, boundUs: number, primary: EndpointId | null): void {
    this.#holder = boundUs > 0 ? primary : null
    this.#earlierExpired = []
    this.#endUs = nowUs + boundUs
    this.#inheritedEndUs = this.#endUs
  }

  grant(nowUs: number, leaseUs: number, primary: EndpointId): void {
    this.forget(primary)
    if (leaseUs > 0) this.#holder = primary
    this.#endUs = Math.max(this.#endUs, nowUs + leaseUs)
  }

  release(nowUs: number): void {
    this.#earlierExpired = this.expired(nowUs)
    this.#holder = null
    this.#endUs = 0
    this.#inheritedEndUs = 0
  }

  /** Stops reporting the lease of a server, because it has stepped down or gets a new one. */
  forget(id: EndpointId): void {
    if (this.#holder === id) this.#holder = null
    if (this.#earlierExpired.includes(id)) this.#earlierExpired = this.#earlierExpired.filter((other) => other !== id)
  }

  holder(nowUs: number): EndpointId | null {
    return nowUs < this.#endUs ? this.#holder : null
  }

  expired(nowUs: number): readonly EndpointId[] {
    if (this.#holder === null || nowUs < this.#endUs) return this.#earlierExpired
    return [...new Set([...this.#earlierExpired, this.#holder])]
  }

  remainingUs(nowUs: number): number {
    return Math.max(0, this.#endUs - nowUs)
  }

  isInherited(nowUs: number): boolean {
    return nowUs < this.#inheritedEndUs
  }

  /**
   * Returns the upper bound on lease length that the monitor should persist. The bound rises before a longer lease is granted, and falls
   * only once all longer leases have expired.
   */
  bound(nowUs: number, storedUs: number, leaseUs: number): number {
    return this.remainingUs(nowUs) <= leaseUs ? leaseUs : Math.max(storedUs, leaseUs)
  }
}
