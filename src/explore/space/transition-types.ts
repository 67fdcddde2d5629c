/** Types for one process's state during a search, and for a step from one such state to the next. */

import { AssertionFailed } from '../../protocol/assert.ts'
import type { EmittedEvent, Op, Result } from '../../protocol/public/types.ts'
import { DISK, type InternedState, MEMORY } from '../../user-protocol/interned/state.ts'
import { copyOf } from '../../user-protocol/interned/values.ts'
import type { Timer } from '../../user-protocol/process-state.ts'
import { isLimit } from '../../user-protocol/protocol-errors.ts'
import { messageOf } from '../../util/error-message.ts'
import type { Envelope } from './network.ts'

export type Timers = Readonly<Record<string, Timer>>

export interface Snapshot {
  /** The process's index in `Processes.ids`. */
  readonly process: number
  readonly status: 'new' | 'up' | 'down'
  readonly state: InternedState
  readonly timers: Timers
  readonly incarnation: number
  readonly lostDisk: boolean
  /** The process's clock. It stays 0 unless the protocol reads the time; otherwise time alone would make equal states differ. */
  readonly nowMs: number
  /** For a client, the number of operations that it has invoked so far. */
  readonly seq: number
  /** The state after a crash that reverts to the last disk sync. Null if nothing has changed since that sync. */
  readonly synced: InternedState | null
  /** The value that a client last read or wrote, which its next `cas` expects. */
  readonly seen?: string | null | undefined
}

export interface Local extends Snapshot {
  readonly id: number
  /** The time until the next timer; Infinity if there is none. */
  readonly dueMs: number
  /** For a client, the lowest operation number whose reply can still have an effect. */
  readonly firstOpenSeq: number
  /** Caches the steps that deliver a message in this state, by message id. The fields below cache the other kinds of step. */
  readonly deliveries: Map<number, readonly Transition[]>
  spontaneous?: readonly Transition[]
  timeouts?: readonly Transition[]
  crashes?: readonly Transition[]
}

export type Action =
  | { readonly kind: 'start' | 'restart' }
  | { readonly kind: 'deliver'; readonly envelope: Envelope }
  /** Timer `name` fires. `earlier` lists the timers that fired before it in the same step without changing any state. */
  | { readonly kind: 'timer'; readonly name: string; readonly earlier: readonly string[] }
  | { readonly kind: 'invoke' | 'give-up'; readonly op: Op }
  | { readonly kind: 'crash'; readonly loses: 'memory' | 'unsynced' | 'disk' }

export interface Violation {
  /** `rule` if a rule or assertion was violated; `mistake` if the user's code threw or misused the API; `limit` if it may only be slow. */
  readonly kind: 'rule' | 'mistake' | 'limit'
  readonly name: string
  readonly why: string
}

export interface Transition {
  readonly action: Action
  readonly from: Local
  readonly to: Local
  readonly sends: readonly Envelope[]
  readonly events: readonly EmittedEvent[]
  readonly ended: { readonly op: Op; readonly result: Result } | null
  readonly elapsedMs: number
  /** The handler's random draws, as `recordingDraws` gives them. Absent if it made none. */
  readonly draws?: readonly number[]
  /** Whether nothing changed in the process but its clock and timers. */
  readonly isIdle: boolean
  readonly violation: Violation | null
}

/** Returns copies, since a rule could change shared objects or compare them by identity. */
export function diskAndMemoryOf({ state }: Local): { readonly disk: object; readonly memory: object } {
  return { disk: state.items[DISK].build(copyOf), memory: state.items[MEMORY].build(copyOf) }
}

/** Converts an error thrown by the user's code to a violation. No location is added, since the error's message already has one. */
export function violationOf(error: unknown): Violation {
  const why = messageOf(error)
  if (isLimit(error)) return { kind: 'limit', name: 'limit', why }
  return error instanceof AssertionFailed ? { kind: 'rule', name: 'assertion', why } : { kind: 'mistake', name: 'mistake', why }
}
