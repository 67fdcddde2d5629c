/** The parts of the state that only some protocols need. Each multiplies the states, so it is left out until the protocol uses it. */

/** `clock`: a handler reads the time. `unsynced`: a message leaves before the disk is synced. `event:TYPE`: a rule reads these events. */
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
