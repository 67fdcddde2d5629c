/**
 * The `Machine` interface that every protocol implements: a deterministic state machine without I/O.
 *
 * A host (a real process or the simulator) passes all ready inputs to one `step`, so that the machine can batch its output. A machine never
 * reads a clock, uses a global random source or blocks: time, seed and completed disk writes are inputs; messages, records and the next
 * deadline are outputs.
 */

import type { Json, JsonObject } from '../util/exact-json.ts'
import type { NodeProgress } from './node-progress.ts'

/** An endpoint of the network: `n1` a node, `c0` a client, `l1` a load client, `p0` the health probe. */
export type EndpointId = string

/**
 * The two append-only streams of a node's write-ahead log. Large writes such as snapshots and data transfers go to `bulk`, so that they
 * never delay an urgent write to `log`, such as a vote.
 */
export type Stream = 'log' | 'bulk'
export const STREAMS: readonly Stream[] = ['log', 'bulk']

/** A protocol message: plain data that the codec can encode. `type` names it in metrics and traces. */
export interface Message {
  readonly type: string
}

/** The operation with which a spare client of a load prepares for its first request. See `ModeLoad.opensSessions`. */
export const OPEN_SESSION = 'open-session'

/** A request to change or read the store, given to a client machine. */
export interface Operation {
  /** The operation's id, which is unique within its client and is repeated in the result. */
  readonly id: number
  /** The operation's name: `get`, `put`, `del`, `cas`, `add`, `mul`, `append`, or one that the mode adds, such as `join` or `lock`. */
  readonly f: string
  readonly key: string
  /**
   * The operation's argument. put, append: a text. add, mul: a decimal number as text. cas: `[old, new]`, where null means absent. join:
   * the seed node (the key is the joining node). resolve: the text that replaces the concurrent values, or null for their union. get, del,
   * leave: null.
   */
  readonly value: string | readonly [string | null, string | null] | null
  /** A structured argument, for operations that `value` cannot express. */
  readonly data?: Json
  /** Set on an operation of a workload's final phase. */
  readonly final?: true
  /** Mode-specific options as the user entered them, such as `r`, `w` or `context`. A flag such as `blind` has the value `on`. */
  readonly options?: Readonly<Record<string, string>>
  /** How long the client retries. It then reports `info` (outcome unknown), or `fail` if every attempt was rejected. */
  readonly timeoutUs: number
  /** The only node to contact. Redirects to other nodes are not followed. */
  readonly via?: EndpointId
}

/**
 * The versions that an operation wrote, superseded or read, for the checkers of multi-version stores. A version is named after the write
 * that created it (client and serial number, `c1.4`). It is never named by a node's version clock, because those clocks are what the
 * checkers test.
 */
export interface VersionLineage {
  /** The version that this write created, or may have created. */
  readonly made?: string
  /** The versions in this write's causal context, which it supersedes. */
  readonly over?: readonly string[]
  /** The versions that this read returned, including tombstones. */
  readonly seen?: readonly string[]
}

/** The result of a mode-specific operation as plain data, such as a lock's fencing token and the end of its lease. */
export type ResultFacts = Readonly<Record<string, string | number>>

/** An operation's result. As in Jepsen, the outcome `fail` means that it certainly had no effect, and `info` that its effect is unknown. */
export interface OperationResult {
  readonly id: number
  readonly outcome: 'ok' | 'fail' | 'info'
  /** The error code if the outcome is not `ok`, such as `no-leader`, `timeout`, `conflict`, `too-large` or `expired`. */
  readonly code?: string
  /** A one-sentence explanation for the user if the outcome is not `ok`. */
  readonly why?: string
  /** The error in the words of a real server, its client library or a user's client program. The history records it. */
  readonly errorText?: string
  /** What a request was waiting for when it timed out, such as a lock. */
  readonly waitsFor?: string
  /** The result: for get, the value or null; for add, mul and append, the new value. Concurrent values are sorted and joined: `a | b`. */
  readonly value?: string | null
  /** A structured result. The history records it in place of `value`, whatever the outcome. */
  readonly data?: Json
  /** All concurrent values of the key, sorted, if a get found more than one. */
  readonly siblings?: readonly string[]
  readonly lineage?: VersionLineage
  readonly facts?: ResultFacts
  /** What `note` or `why` says, as data for the mode's own checks. It is recorded in the history, and left out of the trace hash. */
  readonly details?: ResultFacts
  /** The client's opaque causal context for the key, which can be passed on as the option `context`. */
  readonly context?: string
  /** Details to display next to the result, such as which replicas answered. In `2 of 3, n4 for n2`, n4 was a fallback for n2. */
  readonly note?: string
  /** The actual value that a failed cas found, which the checkers use as evidence. */
  readonly was?: string | null
  /** The node that answered. */
  readonly node?: EndpointId
  /** How many attempts were sent. */
  readonly attempts: number
}

/** An event that a machine reports for display. `type` is stable; the other fields are plain data. */
export interface MachineEvent {
  readonly type: string
  readonly [field: string]: unknown
}

/**
 * Work that a state machine cannot do itself, such as file I/O. The host process runs it asynchronously, and returns the result in a
 * `chore-done` input.
 */
export interface HostTask {
  /** Unique within this incarnation of the machine. */
  readonly id: number
  readonly what: string
  readonly about: object
}

export type Control =
  /** Makes a client machine start an operation. */
  | { readonly type: 'invoke'; readonly operation: Operation }
  /** Restricts a client machine to these nodes, such as its own side of a partition. Null allows all. */
  | { readonly type: 'reach'; readonly nodes: readonly EndpointId[] | null }
  /**
   * Tells a client which nodes are running, including new ones that are not yet members. Helper processes get it too if their kind sets
   * `tracksNodes`.
   */
  | { readonly type: 'nodes'; readonly nodes: readonly EndpointId[] }
  /** Makes a client machine end its in-flight operation with the outcome known so far. A machine may ignore this. */
  | { readonly type: 'give-up' }
  /** Announces that a setting was changed at run time. A machine ignores settings that it does not use. */
  | { readonly type: 'set'; readonly name: string; readonly value: string }
  /** Runs one of a protocol's actions in this process. `id` names the call, so that its result can be fetched. */
  | { readonly type: 'act'; readonly id: number; readonly name: string; readonly args: JsonObject }
  /** Delivers the result of work that the machine asked its process to do (a `HostTask`). */
  | { readonly type: 'chore-done'; readonly id: number; readonly answer: unknown }

export type Input =
  /** The first input after every start or restart. It carries the records recovered from the write-ahead log, in stored order. */
  | {
      readonly kind: 'start'
      readonly log: readonly Uint8Array[]
      readonly bulk: readonly Uint8Array[]
      /** Whether the node ran before and has since lost its disk. */
      readonly lostDisk: boolean
      /** The number of times that this endpoint has started, from 1. */
      readonly incarnation: number
    }
  | { readonly kind: 'message'; readonly from: EndpointId; readonly message: unknown; readonly queue?: QueueState }
  /** Records up to and including position `upTo` of this stream are durable. Positions count from 1 and include recovered records. */
  | { readonly kind: 'stored'; readonly stream: Stream; readonly upTo: number }
  | { readonly kind: 'tick' }
  | { readonly kind: 'control'; readonly control: Control }

/**
 * Set on a message that a node with a capacity cannot handle now. The machine must refuse a `refused` request. With `doneInUs`, the message
 * waits in the queue and will come again, so the machine only keeps its sender from repeating it.
 */
export type QueueState = 'refused' | { readonly doneInUs: number }

/** What a message costs a node with a capacity. */
export interface Work {
  /**
   * A client's `request` and a `peer-request` may be refused. An `ordered` message only waits for its turn. A `background` message is
   * handled when its turn begins, so that a large batch does not outlast its sender's timeout.
   */
  readonly kind: 'request' | 'peer-request' | 'ordered' | 'background'
  readonly operations: number
}

export interface StepInput {
  /** Monotonic time in integer microseconds. A clock drift fault affects this time, but a clock jump fault does not. */
  readonly nowUs: number
  /** Wall-clock time in milliseconds. It can jump, so a protocol's safety must never depend on it. */
  readonly wallMs: number
  readonly inputs: readonly Input[]
}

export interface Send {
  readonly to: EndpointId
  readonly message: Message
}

/** A message that is held back until record `upTo` of the given write-ahead log stream is durable. */
export interface DurableSend extends Send {
  readonly stream: Stream
  readonly upTo: number
}

export interface StoreRecord {
  readonly stream: Stream
  readonly bytes: Uint8Array
}

/**
 * Declares a log stream's records up to and including `upTo` obsolete. Whatever replaces them must already be durable. They are deleted
 * lazily, oldest first, so after a restart the recovered log may still begin with some of them.
 */
export interface Compaction {
  readonly stream: Stream
  readonly upTo: number
}

export interface Output {
  readonly send: Send[]
  /** Messages that are sent only after an fsync. Their `upTo` may refer to a record that this same output stores. */
  readonly sendAfter: DurableSend[]
  readonly store: StoreRecord[]
  readonly compact: Compaction[]
  /** When the machine next wants to be stepped, on the monotonic clock (`nowUs`); Infinity if it has no timer. */
  deadlineUs: number
  readonly events: MachineEvent[]
  /** Completed operations. Only client machines produce them. */
  readonly results: OperationResult[]
  /** Work such as file I/O that the machine asks its process to do. The simulator, which has no files, does not run it. */
  readonly hostTasks: HostTask[]
}

/**
 * A read-only query from a view, the health check or an invariant checker. The response is plain data of at most 64 KB (1 MB for a
 * mode-specific query).
 */
export type InspectQuery =
  /** With `brief`, a machine may leave out what its invariants do not read. The simulator asks for that after every step. */
  | { readonly what: 'status'; readonly brief?: true }
  /** Asks for the replicated log's entries from index `from` on, oldest first, as many as fit in a response. */
  | { readonly what: 'log'; readonly from?: number; readonly limit?: number }
  /** Asks for the node's local copy of a key, bypassing the replication protocol. */
  | { readonly what: 'peek'; readonly key: string }
  /** A mode-specific query: `ring`, `hints`, `merkle`. */
  | { readonly what: 'mode'; readonly about: string; readonly args: Readonly<Record<string, string>> }

/** A query to a node process, answered either by the protocol's state machine or by the runtime around it. */
export type ProcessQuery =
  | InspectQuery
  /** Measures the clock offset of the endpoint `of` once more. If `fresh` is true, earlier measurements are discarded. */
  | { readonly what: 'offset'; readonly of: EndpointId; readonly fresh: boolean }
  /** Lets a real process do all that is due in stopped time. It then answers with its `NextWork`. */
  | { readonly what: 'next-work' }

export interface NextWork {
  /** Whether the process still has work that needs no lab time, such as an fsync. */
  readonly isBusy: boolean
  /** The lab time of its next deadline, and the name of that timer; null if it has none. */
  readonly dueMs: number | null
  readonly timer: string | null
  /** How many events it has reported so far. */
  readonly events: number
}

export interface Machine {
  /** Processes a batch of inputs and returns the output. Throws AssertionFailed if an invariant is violated, which halts the node. */
  step(input: StepInput): Output
  /** Answers a query without changing any state. */
  inspect(query: InspectQuery): unknown
  /** Returns the state that the steps of a simulated run show, without counters and clock readings. Default: the status. */
  shownState?(): object
  /** Returns the timers that make up the machine's deadline, in any order. A timer that is not set may be listed as due at Infinity. */
  pendingTimers?(): readonly MachineTimer[]
  /** Returns what the machine is waiting for at `nowUs`, which may be later than its last input. */
  progress?(nowUs: number): NodeProgress
  /** Returns null for a message that passes the queue, such as a heartbeat. Changes no state. Default: each message is one operation. */
  workOf?(from: EndpointId, message: unknown): Work | null
  /** How many inputs the machine has ignored, by reason. */
  readonly dropped?: ReadonlyMap<string, number>
}

export interface MachineTimer {
  readonly name: string
  /** When the timer is due, on the monotonic clock. */
  readonly atUs: number
}

export function emptyOutput(): Output {
  return { send: [], sendAfter: [], store: [], compact: [], deadlineUs: Number.POSITIVE_INFINITY, events: [], results: [], hostTasks: [] }
}

/** The event type for a line printed by a user-written protocol. Its `text` starts with the source location: `mine.ts:12: …`. */
export const PRINT_EVENT = '$print'
/** The event type by which a process tells the run's observer about its unsynced steps. It ticks no logical clock, and is not shown. */
export const JOURNAL_EVENT = '$journal'
/** The event type by which a load client that ends gives the run's observer its last `state`, which is its answer to STATE_QUERY. */
export const CLIENT_END_EVENT = '$ended'
export const STATE_QUERY: InspectQuery = { what: 'mode', about: 'state', args: {} }
