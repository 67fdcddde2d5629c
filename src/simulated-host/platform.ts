/** What the simulated computer takes from the JavaScript runtime that it runs in. This folder imports nothing of Node. */

// The imitated functions take whatever their callers pass, and hand it on unchanged.
export type Callback = (...args: never[]) => unknown
export type Members = Readonly<Record<string, unknown>>
/** Returns an object whose other members stop the computer when they are called. */
export type MakePartial = <T extends object>(name: string, members: T) => T

/** The part of Node's `EventEmitter` that the computer itself calls. */
export interface Emitter {
  on(name: string, listener: Callback): unknown
  emit(name: string, ...args: unknown[]): boolean
  listenerCount(name: string): number
}

export interface Platform {
  readonly Emitter: new () => Emitter
  /** Returns a `Buffer` with a copy of the bytes, or with this many zero bytes. */
  buffer(content: Uint8Array | number): Uint8Array
  /** The synchronous functions of `node:fs`. Files are the one thing that a simulated computer shares with the real one. */
  readonly fs: Members
  /** Runs a function in a task of its own, so that all microtasks run between two of them. */
  nextTask(run: () => void): void
  /** Runs a function after this much real time. */
  sleep(ms: number, run: () => void): void
  realNowMs(): number
  /** The memory that the runtime uses, or 0 if it cannot tell. */
  residentBytes(): number
  /** The members of `process` that do not depend on time or on the process, such as `env` and `cwd`. */
  readonly process: Members
  /** Receives what the main process writes to its standard streams. */
  writeOutput(text: string): void
}
