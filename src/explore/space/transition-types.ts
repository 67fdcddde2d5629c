/** Types for one process's state during a search, and for a step from one such state to the next. */

import { AssertionFailed } from '../../protocol/assert.ts'
import type { EmittedEvent, Op, Result } from '../../protocol/public/types.ts'
import { parseData } from '../../user-protocol/data-text.ts'
import type { ProcessState } from '../../user-protocol/run-handler.ts'
import { messageOf } from '../../util/error-message.ts'
import type { Envelope } from './network.ts'

export interface Snapshot {
  status: 'new' | 'up' | 'down'
  state: ProcessState
  incarnation: number
  lostDisk: boolean
  /** The process's clock. It stays 0 unless the protocol reads the time; otherwise time alone would make equal states differ. */
  nowMs: number
  /** For a client, the number of operations that it has invoked so far. */
  seq: number
  /** The state as of the last disk sync, to which a crash may revert. Undefined if nothing has changed since that sync. */
  synced?: ProcessState['durable'] | undefined
  /** The value that a client last read or wrote, which its next `cas` expects. */
  seen?: string | null
}

export interface Local {
  readonly id: number
  /** The process's index in `Processes.ids`. */
  readonly process: number
  /** The process's full state (a `Snapshot`) as JSON. */
  readonly text: string
  readonly status: Snapshot['status']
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
  /** `rule` if a rule or assertion was violated; `mistake` if the user's code threw or misused the API. */
  readonly kind: 'rule' | 'mistake'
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

export function snapshotOf({ text }: Local): Snapshot {
  return parseData(text)
}

/** Converts an error thrown by the user's code to a violation. No location is added, since the error's message already has one. */
export function violationOf(error: unknown): Violation {
  const why = messageOf(error)
  return error instanceof AssertionFailed ? { kind: 'rule', name: 'assertion', why } : { kind: 'mistake', name: 'mistake', why }
}
