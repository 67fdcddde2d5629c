/** Keeps the latest entries of a stream with their times, and tells listeners of each new one. */
import { TailBuffer } from './tail-buffer.ts'

export interface TimedEntry {
  /** Nanoseconds since the run began. */
  readonly atNs: number
}

export interface ReadonlyTrail<Entry extends TimedEntry> {
  /** Returns the entries that are still kept, from this time on. */
  since(ns: number): readonly Entry[]
  /** Returns the function that removes the listener. */
  listen(listener: (entry: Entry) => void): () => void
}

export class EventTrail<Entry extends TimedEntry> implements ReadonlyTrail<Entry> {
  readonly #entries: TailBuffer<Entry>
  readonly #listeners = new Set<(entry: Entry) => void>()

  constructor(capacity: number) {
    this.#entries = new TailBuffer(capacity)
  }

  add(entry: Entry): void {
    this.#entries.push(entry)
    for (const listener of this.#listeners) listener(entry)
  }

  since(ns: number): readonly Entry[] {
    return this.#entries.all.filter(({ atNs }) => atNs >= ns)
  }

  listen(listener: (entry: Entry) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }
}
