/** Two uses of a mutex that `async-mutex` lacks: one lock for each key, and a wait that can be aborted. */
import { Mutex } from 'async-mutex'
import { LinkedAbortSignal } from './linked-abort-signal.ts'

/** One mutex per key. Tasks with disjoint keys run concurrently. */
export class KeyedMutex {
  readonly #mutexes = new Map<string, Mutex>()

  /** Runs `work` after all earlier work on any of these keys has settled. */
  async runExclusive<T>(keys: readonly string[], work: () => Promise<T>): Promise<T> {
    // A caller joins all its queues at once, so callers are in the same order in every queue and cannot deadlock.
    const releases = await Promise.all([...new Set(keys)].map((key) => this.#mutexFor(key).acquire()))
    try {
      return await work()
    } finally {
      for (const release of releases) release()
    }
  }

  #mutexFor(key: string): Mutex {
    return this.#mutexes.getOrInsertComputed(key, () => new Mutex())
  }
}

/** Runs `work` as soon as nobody holds the mutex; `work` does not lock it. Returns null if `signal` aborts first. */
export async function runWhenUnlocked<T>(mutex: Mutex, work: () => Promise<T>, signal?: AbortSignal): Promise<T | null> {
  using linkedSignal = new LinkedAbortSignal(signal)
  // Loop, because an earlier waiter may have locked the mutex in the meantime.
  while (mutex.isLocked() && !linkedSignal.signal.aborted) await Promise.race([mutex.waitForUnlock(), linkedSignal.whenAborted])
  return mutex.isLocked() ? null : work()
}
