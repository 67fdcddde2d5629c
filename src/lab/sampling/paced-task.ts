/** Runs a sampling task that queries the nodes, never twice at once, and less often the longer it takes. */

const MIN_PAUSE_MS = 400
const MAX_PAUSE_MS = 3_000
/** After each execution, the task pauses for this many times as long as the execution took. */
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
