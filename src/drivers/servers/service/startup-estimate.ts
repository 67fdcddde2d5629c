/** Estimates how long a client program needs to start. A program does not announce that it is ready, so its first answer must tell. */

/** The least factor by which a start may exceed the fastest one. The number of programs counts if it is higher: they share the processors. */
const STARTUP_FACTOR = 4
const MAX_STARTUP_MS = 60_000

export class StartupEstimate {
  #fastestAnswerMs: number | null = null
  #longestSilenceMs = 0

  get hasAnswer(): boolean {
    return this.#fastestAnswerMs !== null
  }

  /** Returns the time that a new process gets on top of its first timeout, if this many run. */
  allowanceMs(programs: number): number {
    // A program that was silent for the longest allowance is broken, and waiting again would only delay the run.
    if (!this.hasAnswer && this.#longestSilenceMs >= MAX_STARTUP_MS) return 0
    if (this.#fastestAnswerMs === null) return Math.min(STARTUP_FACTOR * this.#longestSilenceMs, MAX_STARTUP_MS)
    return Math.min(Math.max(STARTUP_FACTOR, programs) * this.#fastestAnswerMs, MAX_STARTUP_MS)
  }

  /** Records the time from a process's start to its first answer. */
  noteAnswer(afterMs: number): void {
    this.#fastestAnswerMs = Math.min(this.#fastestAnswerMs ?? afterMs, afterMs)
  }

  /** Records the lifetime of a process that was killed before its first answer. */
  noteSilence(forMs: number): void {
    this.#longestSilenceMs = Math.max(this.#longestSilenceMs, forMs)
  }
}
