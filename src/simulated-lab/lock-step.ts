/**
 * Runs a simulated computer in lock-step with a caller in another thread, so that the caller's speed cannot change the run. Virtual time
 * passes only while a call is pending, and only after the caller has reacted to everything that it was told.
 */
import type { Computer } from '../simulated-host/computer.ts'
import { type Deferred, deferred } from '../util/deferred.ts'

/** Resolves when the caller has handled all earlier messages, and the calls that it made meanwhile have arrived. */
export type CallerPing = () => Promise<void>

export class LockStep {
  readonly #computer: Computer
  readonly #ping: CallerPing
  /** The calls that have arrived while time stands still. They start together, in the order of their arrival. */
  readonly #queued: (() => void)[] = []
  #pendingCalls = 0
  #pendingPings = 0
  /** Resolved to let virtual time pass again; null while it passes. */
  #hold: Deferred<void> | null = null

  constructor(computer: Computer, ping: CallerPing) {
    this.#computer = computer
    this.#ping = ping
  }

  /** Runs one call on the computer. Rejects with ComputerFailure if the computer has to stop first. */
  run<T>(work: () => Promise<T>): Promise<T> {
    this.#pendingCalls++
    this.waitForCaller()
    return new Promise<T>((resolve) => this.#queued.push(() => resolve(this.#computer.run(work)))).finally(() => {
      this.#pendingCalls--
      this.waitForCaller()
    })
  }

  /** Stops virtual time until the caller has reacted to the messages of the current event, including those that are not yet sent. */
  waitForCaller(): void {
    if (this.#hold === null) {
      this.#hold = deferred()
      void this.#computer.waitOutside(this.#hold.promise)
    }
    this.#pendingPings++
    // A reply is sent from a microtask, so an immediate comes after it.
    setImmediate(() => void this.#ping().then(() => this.#onPong()))
  }

  #onPong(): void {
    if (--this.#pendingPings > 0 || this.#pendingCalls === 0) return
    for (const start of this.#queued.splice(0)) start()
    this.#hold?.resolve()
    this.#hold = null
  }
}
