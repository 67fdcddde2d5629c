/** The isolated JavaScript environment in which one incarnation of an object role runs. */
import type { Protocol } from '../protocol/public/types.ts'
import type { EventLoop } from './event-loop-types.ts'

/** The classes of plain data, of which each context has its own. */
export interface Containers {
  readonly Object: ObjectConstructor
  readonly Array: ArrayConstructor
}

export interface Realm {
  /** The default export of the user's file, as it ran in this realm. Its functions must be called inside `loop.run`. */
  readonly definition: Protocol
  readonly loop: EventLoop
  readonly global: Containers & {
    readonly Promise: PromiseConstructor
    readonly Error: ErrorConstructor
    readonly ArrayBuffer: ArrayBufferConstructor
  }
  /** Returns a deep copy that is made of the realm's objects and arrays, since libraries test `value.constructor === Object`. */
  adopt<T>(value: T): T
}
