/**
 * Writes entries of the browser's history at a limited rate. Safari throws after 100 writes in 30 s, so one page makes at most 45. A write
 * that must wait is superseded by the next one for the same entry.
 */

const BURST = 25
const REFILL_MS = 1_500

interface Write {
  readonly isNewEntry: boolean
  readonly state: unknown
  readonly url: string
}

export class HistoryWriter {
  #waiting: Write[] = []
  #tokens = BURST

  constructor() {
    setInterval(() => {
      this.#tokens = Math.min(BURST, this.#tokens + 1)
      this.#drain()
    }, REFILL_MS)
  }

  write(write: Write): void {
    const { isNewEntry } = write.isNewEntry ? write : (this.#waiting.pop() ?? write)
    this.#waiting.push({ ...write, isNewEntry })
    this.#drain()
  }

  /** Writes what waits, whatever the rate. Call it before the page unloads. */
  flush(): void {
    this.#tokens = Math.max(this.#tokens, this.#waiting.length)
    this.#drain()
  }

  /** Call this when the user has moved to another entry, which the waiting writes would overwrite. */
  discard(): void {
    this.#waiting = []
  }

  #drain(): void {
    try {
      for (const { isNewEntry, state, url } of this.#waiting.slice(0, this.#tokens)) {
        if (isNewEntry) history.pushState(state, '', url)
        else history.replaceState(state, '', url)
        this.#waiting.shift()
        this.#tokens--
      }
    } catch {
      // Other frames may have used up the browser's limit. The write waits for the next token.
      this.#tokens = 0
    }
  }
}
