/**
 * The monitor's account of the leases that may still be running. The setting `lease` can change at any time, so it says nothing about leases that
 * were granted before. The monitor therefore stores an upper bound with its role map, and a successor waits that long.
 */
export class GrantedLeases {
  /** No lease runs past this time on the monitor's clock. */
  #endUs = 0
  #inheritedEndUs = 0

  /** Assumes that a previous monitor, or this one before its restart, granted a lease of length `boundUs` just now. */
  inherit(nowUs: number, boundUs: number): void {
    this.#endUs = nowUs + boundUs
    this.#inheritedEndUs = this.#endUs
  }

  grant(nowUs: number, leaseUs: number): void {
    this.#endUs = Math.max(this.#endUs, nowUs + leaseUs)
  }

  release(): void {
    this.#endUs = 0
    this.#inheritedEndUs = 0
  }

  remainingUs(nowUs: number): number {
    return Math.max(0, this.#endUs - nowUs)
  }

  isInherited(nowUs: number): boolean {
    return nowUs < this.#inheritedEndUs
  }

  /** Returns the maximum lease length to persist. It rises before a longer lease is granted, and falls once longer leases expire. */
  bound(nowUs: number, storedUs: number, leaseUs: number): number {
    return this.remainingUs(nowUs) <= leaseUs ? leaseUs : Math.max(storedUs, leaseUs)
  }
}
