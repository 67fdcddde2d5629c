/** The claims that have passed before a change had its full effect, and that are still watched while the lab goes on. */

export class ContinuedWatches {
  #stopping = new AbortController()
  readonly #running = new Set<Promise<void>>()

  start(watch: (signal: AbortSignal) => Promise<void>): void {
    const running = watch(this.#stopping.signal).finally(() => this.#running.delete(running))
    this.#running.add(running)
  }

  /** Call before a command that may rightly make such a claim false, as a request may. */
  stop(): void {
    if (this.#running.size === 0) return
    this.#stopping.abort()
    this.#stopping = new AbortController()
  }

  async whenEnded(signal: AbortSignal): Promise<void> {
    const stop = (): void => this.stop()
    if (signal.aborted) stop()
    signal.addEventListener('abort', stop)
    await Promise.all(this.#running)
    signal.removeEventListener('abort', stop)
  }
}
