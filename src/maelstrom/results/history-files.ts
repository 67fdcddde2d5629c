/** Writes history.edn and history.txt, in short slices of time while a test runs, so that little is left to do at its end. */
import { join } from 'node:path'
import type { FaultEvent, HistoryEvent } from '../../history/event-types.ts'
import { JepsenFormatter, type RecordedHistory } from './jepsen-history.ts'
import { writeStoreFile } from './store-folder.ts'

/** The nodes' messages are routed in the same thread, so they wait for at most about this long. */
const SLICE_MS = 0.5
const SLICE_INTERVAL_MS = 10
/** The text is appended to the files in pieces of about this size. */
const CHUNK_CHARS = 32_768

export class HistoryFiles {
  readonly #folder: string
  readonly #formatter: JepsenFormatter
  #queue: (HistoryEvent | FaultEvent)[] = []
  #next = 0
  #edn = ''
  #txt = ''
  #mode: 'replace' | 'append' = 'replace'
  #timer: NodeJS.Timeout | undefined

  constructor(folder: string, startNs: number) {
    this.#folder = folder
    this.#formatter = new JepsenFormatter(startNs)
  }

  /** Queues an entry. Entries must come in time order. */
  add(entry: HistoryEvent | FaultEvent): void {
    this.#queue.push(entry)
  }

  writeInBackground(onError: (error: unknown) => void): void {
    this.#timer = setInterval(() => {
      try {
        this.#writeUntil(performance.now() + SLICE_MS)
      } catch (error) {
        clearInterval(this.#timer)
        onError(error)
      }
    }, SLICE_INTERVAL_MS).unref()
  }

  /** Writes what is left. Throws EnvironmentFailure if a file cannot be written. */
  finish(): void {
    clearInterval(this.#timer)
    this.#writeUntil(Number.POSITIVE_INFINITY)
    this.#flush()
  }

  #writeUntil(deadlineMs: number): void {
    for (let entry = this.#queue[this.#next]; entry !== undefined; entry = this.#queue[this.#next]) {
      if (performance.now() >= deadlineMs) return
      this.#next++
      for (const [edn, txt] of this.#formatter.format(entry)) {
        this.#edn += `${edn}\n`
        this.#txt += `${txt}\n`
      }
      if (this.#edn.length >= CHUNK_CHARS) this.#flush()
    }
    this.#queue = []
    this.#next = 0
  }

  #flush(): void {
    const [edn, txt, mode] = [this.#edn, this.#txt, this.#mode]
    this.#edn = ''
    this.#txt = ''
    this.#mode = 'append'
    writeStoreFile(join(this.#folder, 'history.edn'), edn, mode)
    writeStoreFile(join(this.#folder, 'history.txt'), txt, mode)
  }
}

/** Writes both files for a complete history. */
export function writeHistoryFiles(folder: string, { events, faults }: RecordedHistory, startNs: number): void {
  const files = new HistoryFiles(folder, startNs)
  for (const entry of [...faults, ...events].sort((a, b) => a.time - b.time)) files.add(entry)
  files.finish()
}
