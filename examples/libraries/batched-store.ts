/** An ordinary async class that knows nothing of Splitbrain. Its adapter is async-class.ts. */
import { setTimeout as sleep } from 'node:timers/promises'

export interface Storage {
  read(key: string): Promise<string | undefined>
  write(batch: Map<string, string>): Promise<void>
}

const BATCH_MS = 10

/** A key-value store that collects writes, and stores them together (group commit). */
export class BatchedStore {
  pending = new Map<string, string>()
  #flushed: Promise<void> | null = null
  readonly #storage: Storage
  readonly #joinsLate: boolean

  /** `joinsLate` is a deliberate bug: a write may wait for a batch that has left without it. */
  constructor(storage: Storage, joinsLate = false) {
    this.#storage = storage
    this.#joinsLate = joinsLate
  }

  get(key: string): Promise<string | undefined> {
    return this.#storage.read(key)
  }

  /** Resolves when the value is stored. */
  async put(key: string, value: string): Promise<void> {
    this.pending.set(key, value)
    this.#flushed ??= this.#flush()
    await this.#flushed
  }

  async #flush(): Promise<void> {
    await sleep(BATCH_MS)
    const batch = this.pending
    this.pending = new Map()
    const written = this.#storage.write(batch)
    if (this.#joinsLate) await written
    this.#flushed = null
    await written
  }
}
