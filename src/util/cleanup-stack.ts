/** A stack of cleanup functions, run in reverse order of registration. */
export class CleanupStack {
  readonly #closers: (() => unknown)[] = []

  push(...closers: readonly (() => unknown)[]): void {
    this.#closers.push(...closers)
  }

  /** Runs every cleanup even if one throws, then rethrows the first error. */
  async close(): Promise<void> {
    const failures: unknown[] = []
    for (let close = this.#closers.pop(); close !== undefined; close = this.#closers.pop()) {
      try {
        await close()
      } catch (error) {
        failures.push(error)
      }
    }
    if (failures.length > 0) throw failures[0]
  }
}
