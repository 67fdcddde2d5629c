/**
 * The `Machine` interface that every protocol implements: a deterministic state machine without I/O.
 *
 * A host (a real process or the simulator) passes all ready inputs to one `step`, so that the machine can batch its output. A machine never
 * reads a clock, uses a global random source or blocks: time, seed and completed disk writes are inputs; messages, records and the next
 * deadline are outputs.
 */

/** An endpoint of the network: `n1` a node, `c0` a client, `l1` a load client, `p0` the health probe. */
export type EndpointId = string

/** A node's write-ahead log has two append-only streams, so that a snapshot or transfer (`bulk`) never delays a vote (`log`). */
export type Stream = 'log' | 'bulk'
export const STREAMS: readonly Stream[] = ['log', 'bulk']

/** A protocol message: plain data that the codec can encode. `type` names it in metrics and traces. */
export interface Message {
  readonly type: string
}

/** A request to change or read the store, given to a client machine. */
export interface Operation {
  /** Unique within the client machine, and repeated in the result. */
  readonly id: number
  /** The operation's name: `get put del cas add mul append`, or one that the mode adds (`resolve join leave lock push take`). */
  readonly f: string
  readonly key: string
  /**
   * put, append: text. add, mul: a decimal as text. cas: `[old, new]`, with null for an absent key. get, del, leave: null. resolve: text,
   * or null for the union. join (the key is the node): the seed node.
   */
  readonly value: string | readonly [string | null, string | null] | null
  /** Mode-specific options as typed: `r w quorum context`. A flag such as `blind` has the value `on`. */
  readonly options?: Readonly<Record<string, string>>
  /** How long the client retries before it reports `info`, or `fail` if every attempt was rejected. */
  readonly timeoutUs: number
  /** The only node to contact. Redirects to other nodes are not followed. */
  readonly via?: EndpointId
}

/**
 * The versions that an operation wrote, superseded or read, for the checkers of multi-version stores. A version is named by its write
 * (client and serial, `c1.4`), never by a node's clock, because these records are used to check the clocks.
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

/** As in Jepsen, `fail` means certainly no effect (every attempt was rejected), and `info` means it may have or still take effect. */
export interface OperationResult {
  readonly id: number
  readonly outcome: 'ok' | 'fail' | 'info'
  /** The error code of `fail` and `info`: `no-leader timeout conflict too-large overloaded stopped not-a-number expired`. */
  readonly code?: string
  /** A one-sentence explanation of `fail` or `info`, for the user. */
  readonly why?: string
  /** The result: for get, the value or null; for add, mul and append, the new value. Concurrent values are sorted and joined: `a | b`. */
  readonly value?: string | null
  /** All concurrent values of the key, sorted, if a get found more than one. */
  readonly siblings?: readonly string[]
  readonly lineage?: VersionLineage
  readonly facts?: ResultFacts
  /** The client's opaque causal context for the key, which can be passed on as the option `context`. */
  readonly context?: string
  /** Details for display next to the result, such as the quorum that answered: `2 of 3, n4 for n2`. */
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

/** Work that a machine cannot do itself, such as file I/O. The host runs it asynchronously and replies with a `chore-done` control. */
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
  /** Lists the running nodes for a client machine, or a helper with `tracksNodes`. Some may be new, or not yet members. */
  | { readonly type: 'nodes'; readonly nodes: readonly EndpointId[] }
  /** Makes a client machine end its in-flight operation with the outcome known so far. A machine may ignore this. */
  | { readonly type: 'give-up' }
  /** Announces a changed live setting. A machine ignores settings that it does not use. */
  | { readonly type: 'set'; readonly name: string; readonly value: string }
  /** Delivers the result of a host task. */
  | { readonly type: 'chore-done'; readonly id: number; readonly answer: unknown }

export type Input =
  /** The first input of every incarnation: the recovered records of each stream, in the order they were stored. */
  | {
      readonly kind: 'start'
      readonly log: readonly Uint8Array[]
      readonly bulk: readonly Uint8Array[]
      /** Whether the node ran before and has since lost its disk. */
      readonly lostDisk: boolean
      /** The number of times that this endpoint has started, from 1. */
      readonly incarnation: number
    }
  | { readonly kind: 'message'; readonly from: EndpointId; readonly message: unknown }
  /** Records up to and including position `upTo` of this stream are durable. Positions count from 1 and include recovered records. */
  | { readonly kind: 'stored'; readonly stream: Stream; readonly upTo: number }
  | { readonly kind: 'tick' }
  | { readonly kind: 'control'; readonly control: Control }

export interface StepInput {
  /** Monotonic time in integer microseconds. Injected clock drift affects it; clock jumps do not. */
  readonly nowUs: number
  /** Wall clock in milliseconds; may jump. Safety may never depend on it. */
  readonly wallMs: number
  readonly inputs: readonly Input[]
}

export interface Send {
  readonly to: EndpointId
  readonly message: Message
}

/** A message that the host holds back until record `upTo` of the stream is durable. */
export interface DurableSend extends Send {
  readonly stream: Stream
  readonly upTo: number
}

export interface StoreRecord {
  readonly stream: Stream
  readonly bytes: Uint8Array
}

/**
 * Declares the records up to and including `upTo` obsolete. Their replacement must already be durable. The host deletes lazily, so a
 * restart may still recover the newest obsolete records, without gaps.
 */
export interface Compaction {
  readonly stream: Stream
  readonly upTo: number
}

export interface Output {
  readonly send: Send[]
  /** Messages that wait for an fsync. `upTo` may refer to a record stored by this same output. */
  readonly sendAfter: DurableSend[]
  readonly store: StoreRecord[]
  readonly compact: Compaction[]
  /** The absolute time of the next tick, on the `nowUs` clock; Infinity for none. */
  deadlineUs: number
  readonly events: MachineEvent[]
  /** Completed operations. Only client machines produce them. */
  readonly results: OperationResult[]
  /** Tasks for the host. Only a real process runs them; the simulator has no files. */
  readonly hostTasks: HostTask[]
}

/**
 * A read-only query from a view, the health check or an invariant checker. The response is plain data of at most 64 KB (1 MB for a
 * mode-specific query).
 */
export type InspectQuery =
  | { readonly what: 'status' }
  /** Entries of the replicated log from this index on, oldest first, as many as fit. */
  | { readonly what: 'log'; readonly from?: number; readonly limit?: number }
  /** The node's local copy of a key, bypassing the protocol. */
  | { readonly what: 'peek'; readonly key: string }
  /** A mode-specific query: `ring`, `hints`, `merkle`. */
  | { readonly what: 'mode'; readonly about: string; readonly args: Readonly<Record<string, string>> }

/** A query to a node process, answered by its machine or by its runtime. */
export type ProcessQuery =
  | InspectQuery
  /** Takes one more sample of another endpoint's clock offset. `fresh` discards the earlier samples. */
  | { readonly what: 'offset'; readonly of: EndpointId; readonly fresh: boolean }

export interface Machine {
  /** Processes a batch of inputs. Throws AssertionFailed if an invariant is violated; the host then halts the node. */
  step(input: StepInput): Output
  /** Answers a query without changing any state. */
  inspect(query: InspectQuery): unknown
}

export function emptyOutput(): Output {
  return { send: [], sendAfter: [], store: [], compact: [], deadlineUs: Number.POSITIVE_INFINITY, events: [], results: [], hostTasks: [] }
}

/** The event type for a line printed by a user's protocol. The event's `text` looks like `mine.ts:12: …`. */
export const PRINT_EVENT = '$print'
