/** FIFO locks for async work. */
import { LinkedAbortSignal } from './linked-abort-signal.ts'

export class Semaphore {
  readonly #waiting: (() => void)[] = []
  /** One promise per holder or waiter, which resolves on its release. */
  readonly #releases = new Set<Promise<void>>()
  readonly #permits: number

  constructor(permits = 1) {
    this.#permits = permits
  }

  get busy(): boolean {
    return this.#releases.size > 0
  }

  /** Joins the queue synchronously. Resolves to the function that releases the permit. */
  async acquire(): Promise<() => void> {
    let onReleased = (): void => {}
    const released = new Promise<void>((resolve) => {
      onReleased = resolve
    })
    this.#releases.add(released)
    if (this.#releases.size > this.#permits) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    return () => {
      this.#releases.delete(released)
      this.#waiting.shift()?.()
      onReleased()
    }
  }

  run<T>(work: () => Promise<T>): Promise<T> {
    return runHolding([this], work)
  }

  /** Starts `work` once no permit is held, without acquiring one. Returns null if `signal` aborts first. */
  async runWhenIdle<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T | null> {
    const linkedSignal = new LinkedAbortSignal(signal)
    // Loop, because an earlier waiter may have acquired a permit in the meantime.
    while (this.busy && !linkedSignal.signal.aborted) await Promise.race([this.drained(), linkedSignal.whenAborted])
    linkedSignal.release()
    return this.busy ? null : work()
  }

  async drained(): Promise<void> {
    await Promise.all(this.#releases)
  }
}

/** One mutex per key. Tasks with disjoint keys run concurrently. */
export class KeyedMutex {
  readonly #mutexes = new Map<string, Semaphore>()

  /** Runs `work` after all earlier work on any of these keys has settled. */
  runExclusive<T>(keys: readonly string[], work: () => Promise<T>): Promise<T> {
    const mutexes = [...new Set(keys)].map((key) => {
      const mutex = this.#mutexes.get(key) ?? new Semaphore()
      this.#mutexes.set(key, mutex)
      return mutex
    })
    return runHolding(mutexes, work)
  }
}

/** Runs `work` holding all the semaphores. It joins their queues in one step, so all have the same order and cannot deadlock. */
async function runHolding<T>(semaphores: readonly Semaphore[], work: () => Promise<T>): Promise<T> {
  const releases = await Promise.all(semaphores.map((semaphore) => semaphore.acquire()))
  try {
    return await work()
  } finally {
    for (const release of releases) release()
  }
}
