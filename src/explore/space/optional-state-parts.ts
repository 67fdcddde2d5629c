/**
 * Optional parts of a search state, such as the clock. Each multiplies the number of states, so the search tracks it only after the
 * protocol has used it.
 */

/**
 * An optional part of the search state, and what turns it on: `clock` if a handler or a rule reads the time, `unsynced` if a message is sent before
 * the disk is synced, `event:TYPE` if a rule reads events of that type.
 */
export type Feature = 'clock' | 'unsynced' | `event:${string}`

export class Features {
  /** Set when a feature was added, which invalidates all states found so far. */
  isStale = false
  readonly #used = new Set<Feature>()

  has(feature: Feature): boolean {
    return this.#used.has(feature)
  }

  use(feature: Feature): void {
    this.isStale ||= !this.#used.has(feature)
    this.#used.add(feature)
  }
}
