/** Runs a sampling task that queries the nodes: one run at a time, and less often the longer it takes. */

const MIN_PAUSE_MS = 400
const MAX_PAUSE_MS = 3_000
/** The pause after a run, as a multiple of its duration. */
const PAUSE_FACTOR = 20

export class PacedTask {
  readonly #task: () => Promise<unknown>
  #dueMs = 0

  constructor(task: () => Promise<unknown>) {
    this.#task = task
  }

  async runIfDue(): Promise<void> {
    const fromMs = performance.now()
    if (fromMs < this.#dueMs) return
    this.#dueMs = Number.POSITIVE_INFINITY
    await this.#task()
    const nowMs = performance.now()
    this.#dueMs = nowMs + Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, (nowMs - fromMs) * PAUSE_FACTOR))
  }
}
