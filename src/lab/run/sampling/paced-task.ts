/** Runs a sampling task that queries the nodes, never twice at once, and less often the longer it takes. */

const MIN_PAUSE_MS = 400
const MAX_PAUSE_MS = 3_000
/** After each execution, the task pauses for this many times as long as the execution took. */
const PAUSE_FACTOR = 20

export class PacedTask {
  readonly #task: () => Promise<unknown>
  #dueMs = 0
  #isWanted = false

  constructor(task: () => Promise<unknown>) {
    this.#task = task
  }

  /** Runs the task now, or right after the execution in progress, which may have read an older state. */
  runSoon(): Promise<void> {
    this.#isWanted = true
    if (Number.isFinite(this.#dueMs)) this.#dueMs = 0
    return this.runIfDue()
  }

  async runIfDue(): Promise<void> {
    const fromMs = performance.now()
    if (fromMs < this.#dueMs) return
    this.#dueMs = Number.POSITIVE_INFINITY
    const wasWanted = this.#isWanted
    this.#isWanted = false
    await this.#task()
    const nowMs = performance.now()
    // The effects of a command go on after its answer, so a requested execution is followed by the shortest pause.
    this.#dueMs = nowMs + Math.min(wasWanted ? MIN_PAUSE_MS : MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, (nowMs - fromMs) * PAUSE_FACTOR))
    if (this.#isWanted) await this.runSoon()
  }
}
