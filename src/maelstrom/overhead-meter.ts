/** Measures Splitbrain's own share of a run: the time before the first operation and after the last. */

export class OverheadMeter {
  readonly #parts = new Map<string, number>()
  #cpuMs = 0
  #last: { readonly ms: number; readonly cpuMs: number }

  /** The first run of a command counts from the start of the process, so that it includes loading the program. */
  constructor(isFirstRun: boolean) {
    this.#last = isFirstRun ? { ms: 0, cpuMs: 0 } : now()
  }

  /** Ends a part of the run. With the name null, the part is not counted. */
  lap(name: string | null): void {
    const [from, to] = [this.#last, now()]
    this.#last = to
    if (name === null) return
    this.#parts.set(name, to.ms - from.ms)
    this.#cpuMs += to.cpuMs - from.cpuMs
  }

  /** `nodesMs` is how long the nodes took to answer `init`. It is subtracted from the part named `start`. */
  describe(nodesMs: number): string {
    const parts = [...this.#parts].map(([name, ms]) => [name, Math.round(name === 'start' ? ms - nodesMs : ms)] as const)
    const total = parts.reduce((sum, [, ms]) => sum + ms, 0)
    const details = `${parts.map(([name, ms]) => `${name} ${ms}`).join(', ')}; CPU time of all threads ${Math.round(this.#cpuMs)}`
    return `Time used by Splitbrain itself: ${total} ms (${details}). Starting the nodes took another ${Math.round(nodesMs)} ms.`
  }
}

function now(): { readonly ms: number; readonly cpuMs: number } {
  const { user, system } = process.cpuUsage()
  return { ms: performance.now(), cpuMs: (user + system) / 1000 }
}
