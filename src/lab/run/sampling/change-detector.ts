/** Detects whether a sample differs from the previous one, so that only changes are emitted. */
export class ChangeDetector {
  #lastJson: string | undefined

  /** `initial` is treated as the previous sample, so a first sample equal to it is not a change. */
  constructor(initial?: unknown) {
    this.#lastJson = JSON.stringify(initial)
  }

  /** Returns the value and remembers it if it changed; otherwise returns null. */
  ifChanged<T>(value: T): T | null {
    const json = JSON.stringify(value)
    if (json === this.#lastJson) return null
    this.#lastJson = json
    return value
  }
}
