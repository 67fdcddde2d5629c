/** The data of the fast engine. Apart from `ClusterState` itself, nothing changes once a step has ended, so snapshots share it. */
import type { Result } from '../../protocol/public/types.ts'
import type { Choice } from '../../sim/schedule/schedule.ts'
import type { ClientRequest } from '../../sim/sim-test.ts'
import type { SimClock } from '../../sim/world/clock.ts'
import type { InternedState, Patch } from '../../user-protocol/interned/state.ts'
import type { Composite } from '../../user-protocol/interned/values.ts'
import type { ProcessEvent } from '../../user-protocol/process-state.ts'

export const NONE: readonly never[] = []
export const NEVER = Number.POSITIVE_INFINITY

/** An event for one process. Equal inputs are the same object. Processes are numbered: nodes, then helpers, then clients. */
export interface Input {
  readonly kind: ProcessEvent['kind']
  /** The sender of a message; otherwise the process itself. */
  readonly from: number
  readonly to: number
  /** The type of the message, or the name of the timer, operation or action. */
  readonly name: string
  readonly nameHash: number
  /** The message, the timer, the operation or the arguments. */
  readonly content: Composite
  /** The root of the decision tree of the calls with this input. */
  firstCall: Call | undefined
}

/** One call of a handler: what it read, and what it did. */
export interface Call {
  /** Pairs of a source and its value, in the order of the reads. A fork omits the reads that it shares with its parent. */
  readonly reads: readonly unknown[]
  /** For each read, the calls that agree with this one before it, by the value that they read there. A single call needs no map. */
  forks: (Call | Map<unknown, Call> | undefined)[] | null
  /** A hash of the sources read, the timers set and the types sent. It approximates the path through the handler's code. */
  readonly pathHash: number
  readonly patches: readonly Patch[]
  /** `input` is null for a cancelled timer. */
  readonly timerEdits: readonly { readonly name: string; readonly input: Input | null; readonly ms: number }[]
  readonly sends: readonly Input[]
  /** For each message, whether it waits for the disk. Null if all do. */
  readonly waits: readonly boolean[] | null
  readonly events: readonly Composite[]
  /** The result of the client's operation, if it ended. */
  readonly result: Composite | null
  readonly draws: number
  /** The name of the violated rule, if the handler threw. */
  readonly failure: string | null
}

/** An entry of a persistent list, which grows at its end. */
export interface Linked<T> {
  readonly previous: T | null
}

export function toArray<T extends Linked<T>>(last: T | null): T[] {
  const entries: T[] = []
  for (let entry = last; entry !== null; entry = entry.previous) entries.push(entry)
  return entries.reverse()
}

/** A message that was sent. */
export interface Packet extends Linked<Packet> {
  readonly input: Input
  readonly sentIn: number
  readonly sentUs: number
  /** The sender's incarnation. */
  readonly incarnation: number
}

export interface TracedEvent extends Linked<TracedEvent> {
  readonly event: Composite
  readonly atUs: number
  readonly incarnation: number
  /** Whether `world.events` has it: a handler emitted it, and no equal event before. */
  readonly isDistinct: boolean
  /** A hash of the distinct events so far. */
  readonly hash: number
}

export interface Invocation {
  readonly input: Input
  readonly request: ClientRequest
  readonly timeoutUs: number
  readonly step: number
}

export interface HistoryMark extends Linked<HistoryMark> {
  readonly invocation: Invocation
  /** Undefined when the operation begins, and null if it ends with an unknown outcome. */
  readonly result: Result | null | undefined
  readonly atUs: number
  /** A hash of the history so far, without its times. */
  readonly hash: number
}

/** The records of one disk write that is not yet synced. */
export interface Write {
  /** The state after the write. */
  readonly state: InternedState
  /** The messages that wait for it. */
  readonly held: readonly Input[]
  /** The events that a crash undoes with it. */
  readonly events: readonly TracedEvent[]
}

/** What a turn needs of a completed write: the messages to release. */
export type Release = Pick<Write, 'held'>

/** An entry of a batch that only causes a turn. Unlike a completed write, it leaves the write in flight closed to new records. */
export const WAKE: Release = { held: NONE }

/** A step changes only its own copy of a process, and replaces the arrays, because snapshots share them. */
export interface Process {
  readonly index: number
  /** A process that is down has no writes, timers, batch or invocation, and its deadlines are `NEVER`. */
  isUp: boolean
  /** Its durable parts equal those of the newest write, or those of `synced` if there is no write. */
  state: InternedState
  /** The state whose durable parts survive a crash. */
  synced: InternedState
  /** At most two: the write in flight, and the one that waits for it. Only the newest takes records and holds new messages. */
  writes: readonly Write[]
  /** Their names are distinct. Their deadlines are on the process's own clock, as is `giveUpUs`. */
  timers: readonly { readonly input: Input; readonly atUs: number }[]
  /** The open operation of a client, which has one at a time. */
  invocation: Invocation | null
  /** `NEVER` unless a turn has begun the invocation. */
  giveUpUs: number
  /** The simulator's time at which the next timer or `giveUpUs` is due. Whoever changes those or the clock calls `updateDeadline`. */
  deadlineUs: number
  /** What the next turn handles: completed writes, which have left `writes`, and then inputs. It is empty after a turn. */
  batch: readonly (Input | Release)[]
  clock: SimClock
  /** The number of starts so far. */
  incarnation: number
  /** The last incarnation before the newest wipe; 0 if there was no wipe. */
  wipedIncarnation: number
  /** The number of random draws of this incarnation. */
  drawn: number
  seq: number
  lie: string | null
  hasLied: boolean
}

/** The time of a step, and the way in which its process takes its turn. */
export type Manner = Pick<Extract<Choice, { does: 'deliver' }>, 'atUs' | 'batched' | 'unsynced'>

/** The choices other than deliveries that the engine can make. */
export type EngineChoice = Exclude<Choice, { nth: number } | { does: 'recover' | 'set' }>

export interface Step extends Linked<Step> {
  /** The message of a delivery, for which `choice` holds only the manner. */
  readonly packet: Packet | null
  readonly choice: EngineChoice | Manner
}

export interface ClusterState {
  /** Each process is at the position of its `index`. */
  readonly processes: Process[]
  /** No step turns the time back. */
  nowUs: number
  /** The length of the list that ends at `lastStep`. */
  stepCount: number
  lastStep: Step | null
  lastPacket: Packet | null
  lastEvent: TracedEvent | null
  lastMark: HistoryMark | null
  /** The name of the first rule that a step has violated. That step ends early, so the simulator may not reach a later state. */
  violated: string | null
  /** Whether a disk was wiped since the last check of the invariants. */
  hasUncheckedWipe: boolean
}
