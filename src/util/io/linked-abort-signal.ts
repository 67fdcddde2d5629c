import { setMaxListeners } from 'node:events'

/**
 * An abort signal that fires when any of its parent signals does; disposal detaches it from them. `AbortSignal.any` has no such method, so
 * it would leak one listener per command on a long-lived parent.
 */
export class LinkedAbortSignal implements Disposable {
  readonly #controller = new AbortController()
  readonly #parents: readonly AbortSignal[]
  readonly #abort = (): void => this.#controller.abort()

  constructor(...parents: readonly (AbortSignal | undefined)[]) {
    this.#parents = parents.filter((parent) => parent !== undefined)
    for (const parent of this.#parents) {
      // Disable Node's warning about too many listeners. They do not leak, because disposal removes each one.
      setMaxListeners(0, parent)
      if (parent.aborted) this.#abort()
      else parent.addEventListener('abort', this.#abort, { once: true })
    }
  }

  get signal(): AbortSignal {
    return this.#controller.signal
  }

  get whenAborted(): Promise<void> {
    const { signal } = this
    return new Promise((resolve) => {
      if (signal.aborted) resolve()
      else signal.addEventListener('abort', () => resolve(), { once: true })
    })
  }

  [Symbol.dispose](): void {
    for (const parent of this.#parents) parent.removeEventListener('abort', this.#abort)
  }
}
