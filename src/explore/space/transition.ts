/** The interned state of one process, and a step from it. */
import type { ProcessState } from '../../modes/custom/interpreter.ts'
import { AssertionFailed } from '../../protocol/assert.ts'
import type { EmittedEvent, Op, Result } from '../../protocol/public/types.ts'
import { messageOf } from '../../util/error-message.ts'
import type { Envelope } from './network.ts'

export interface Snapshot {
  status: 'new' | 'up' | 'down'
  state: ProcessState
  incarnation: number
  lostDisk: boolean
  /** Stays 0 unless the protocol reads the clock, so that the timers' deadlines are relative and states merge. */
  nowMs: number
  /** A client's operations so far. */
  seq: number
  /** The durable state at the last message that waited for the disk, if it has changed since. */
  synced?: ProcessState['durable'] | undefined
  /** The value that a client last read or wrote, which its next `cas` expects. */
  seen?: string | null
}

export interface Local {
  readonly id: number
  /** The process's position. */
  readonly process: number
  /** The JSON of the `Snapshot`. */
  readonly text: string
  readonly status: Snapshot['status']
  /** The time until the next timer; Infinity if there is none. */
  readonly dueMs: number
  /** Replies to a client's operations below this number can no longer change anything. */
  readonly firstOpenSeq: number
  /** The memoised transitions: on each envelope, and those that need no message. */
  readonly deliveries: Map<number, readonly Transition[]>
  spontaneous?: readonly Transition[]
  timeouts?: readonly Transition[]
  crashes?: readonly Transition[]
}

export type Action =
  | { readonly kind: 'start' | 'restart' }
  | { readonly kind: 'deliver'; readonly envelope: Envelope }
  /** `earlier` lists the timers that fired first and changed no state. */
  | { readonly kind: 'timer'; readonly name: string; readonly earlier: readonly string[] }
  | { readonly kind: 'invoke' | 'give-up'; readonly op: Op }
  | { readonly kind: 'crash'; readonly loses: 'memory' | 'unsynced' | 'disk' }

export interface Violation {
  /** `mistake`: the user's code threw, or misused the API. */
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
  /** Whether nothing changed in the process but its clock and timers. */
  readonly isIdle: boolean
  readonly violation: Violation | null
}

export function snapshotOf({ text }: Local): Snapshot {
  return JSON.parse(text)
}

/** For an error of the user's code, whose message already names the place. */
export function violationOf(error: unknown): Violation {
  const why = messageOf(error)
  return error instanceof AssertionFailed ? { kind: 'rule', name: 'assertion', why } : { kind: 'mistake', name: 'mistake', why }
}
