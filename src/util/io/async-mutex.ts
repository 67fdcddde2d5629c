/** A FIFO mutex for async work: each task starts after all earlier ones have settled. */
import { LinkedAbortSignal } from './linked-abort-signal.ts'

export class AsyncMutex {
  #last: Promise<unknown> | null = null

  get busy(): boolean {
    return this.#last !== null
  }

  runExclusive<T>(work: () => Promise<T>): Promise<T> {
    const result = this.drained().then(work)
    const onSettled = (): void => {
      if (this.#last === result) this.#last = null
    }
    this.#last = result
    result.then(onSettled, onSettled)
    return result
  }

  /** Starts `work` once the mutex is free, without acquiring it. Returns null if `signal` aborts first. */
  async runWhenIdle<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T | null> {
    const linkedSignal = new LinkedAbortSignal(signal)
    // Loop, because an earlier waiter may have acquired the mutex in the meantime.
    while (this.busy && !linkedSignal.signal.aborted) await Promise.race([this.drained(), linkedSignal.whenAborted])
    linkedSignal.release()
    return this.busy ? null : work()
  }

  /** Resolves when all tasks queued so far have settled. */
  async drained(): Promise<void> {
    await this.#last?.catch(() => {})
  }
}
