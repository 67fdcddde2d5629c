/** What the engines see of a realm's event loop. */

export interface PendingTimer {
  /** The callback's name, numbered if it is in use. It has no delay or running counter, which would change when a run is shrunk. */
  readonly name: string
  readonly atMs: number
  readonly ms: number
  readonly repeats: boolean
}

export interface EventLoop {
  readonly globals: Readonly<Record<string, unknown>>
  /** Replacements for Node's modules, by name without `node:`. Each is made when it is first read. */
  readonly modules: Readonly<Record<string, unknown>>
  nextTick(callback: unknown, ...args: readonly unknown[]): void
  /** Performs one step, and throws its first exception or unhandled rejection. Inside a step it only calls the callback. */
  run<T>(callback: () => T): T
  /** The timers in firing order. The array is the same while nothing changes, and an entry is replaced when its timer is armed again. */
  pendingTimers(): readonly PendingTimer[]
  /** Performs the step of a timer, if it is pending. */
  fire(name: string): void
  /** The emitter of `process`. Its listeners for `uncaughtException` and `unhandledRejection` keep a step from failing. */
  readonly events: NodeJS.EventEmitter
  /** Throws the error that those listeners are handling, if any. A listener that exits has not survived it. */
  rethrowUncaught(): void
  /** Throws if the step has run for too long. */
  countIteration(): void
}
