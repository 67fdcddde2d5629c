/** Types for one handler call of a user's protocol: the state that it reads and changes, and the effects that it produces. */

import type { ActionResult } from '../protocol/mode-commands.ts'
import type { Arguments, Data, EmittedEvent, Id, Message, Op, Random, Result, Role, Settings } from '../protocol/public/types.ts'
import type { RecordedReason } from '../protocol/recorded-reason.ts'
import type { Signatures } from '../protocol/signatures.ts'
import type { RuntimeMessage } from './default-client.ts'
import type { Lie } from './lies.ts'
import { copyPlain } from './plain-data.ts'
import type { StepRefusal } from './protocol-errors.ts'
import { RESEND_TIMER } from './resend-timer.ts'

export interface Timer {
  /** The deadline on the process's monotonic clock. */
  readonly atMs: number
  readonly ms: number
  readonly repeats: boolean
  readonly data: Data
}

/** A node's record of a client's newest write and of its answer, if any, used to filter repeated requests. */
export interface Session {
  readonly id: string
  readonly seq: number
  readonly attempt: number
  answer: RuntimeMessage | null
}

/** All state of a process, as plain data. `durable` survives a crash. */
export interface ProcessState {
  readonly durable: { readonly disk: object; readonly sessions: Record<Id, Session> }
  readonly memory: object
  readonly timers: Record<string, Timer>
  /** A client's operation in flight. */
  op: Op | null
}

export type ProcessEvent =
  | { readonly kind: 'start' }
  | { readonly kind: 'message'; readonly from: Id; readonly message: Message }
  | { readonly kind: 'timer'; readonly name: string }
  | { readonly kind: 'invoke'; readonly op: Op }
  | { readonly kind: 'action'; readonly name: string; readonly args: Arguments }

export interface Environment {
  /** Gets each refusal that the step of an object role met, also if the step then throws. */
  readonly onRefusal?: ((refusal: StepRefusal) => void) | undefined
  readonly id: Id
  readonly nodes: readonly Id[]
  readonly incarnation: number
  readonly lostDisk: boolean
  readonly nowMs: number
  readonly wallMs: number
  readonly random: Random
  /** Draws a float on which a search does not branch, such as a part of a unique id. Default: `random.next`. */
  sampleRandom?(): number
  readonly settings: Settings
  readonly bug: string
  readonly lie?: Lie | null | undefined
  /** Default: the simulator's stand-in. */
  readonly signatures?: Signatures | undefined
  /** Called when a handler reads `me.now` or `me.wall`. */
  readonly onClockRead?: (() => void) | undefined
  /** Called when a handler calls `me.assert`. */
  readonly onAssertion?: (() => void) | undefined
  /** Absent in the searches, which have no `why`. */
  readonly onReason?: (reason: RecordedReason) => void
  /** See `RoleMachineOptions`. */
  readonly travelMs?: number | undefined
  /** The nodes that a client may use. Default: all. */
  readonly reachable?: readonly Id[] | null
}

export interface Effects {
  /** The outgoing messages. One with `waits` set may leave only when all earlier changes to durable state are on disk. */
  readonly sends: { readonly to: Id; readonly message: Message; readonly waits: boolean }[]
  readonly events: EmittedEvent[]
  /** What the action returned, if this step ran one. */
  actionResult?: ActionResult
  /** Set if a client's operation ended in this step. */
  ended: { readonly op: Op; readonly result: Result } | null
}

export function initialState({ state }: Role): ProcessState {
  const durable = { disk: copyPlain(state.disk ?? {}, 'disk'), sessions: {} }
  return { durable, memory: copyPlain(state.memory ?? {}, 'memory'), timers: {}, op: null }
}

/** Ends a client's operation without a result. */
export function abandonOperation(state: ProcessState): void {
  state.op = null
  delete state.timers[RESEND_TIMER]
}
