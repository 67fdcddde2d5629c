/** The interface of a Maelstrom workload: the operations that it generates, and how a client turns each into messages. */
import type { EndpointId, ResultFacts } from '../../../protocol/machine.ts'
import type { Random } from '../../../protocol/random.ts'
import type { Json, JsonObject } from '../../../util/exact-json.ts'

/** The options of `maelstrom test` that workloads read. */
export interface WorkloadOptions {
  readonly nodes: readonly EndpointId[]
  /** The number of workers. Worker i sends to node i mod N. */
  readonly concurrency: number
  readonly latencyMs: number
  readonly topology: string
  readonly keyCount: number
  readonly maxTxnLength: number
  readonly maxWritesPerKey: number
  /** Operations per second, for all workers together. Kafka derives from it how often a client crashes. Default: 5. */
  readonly rate?: number
}

/** An operation as the history records its invocation. `key` is set only in a workload that is checked key by key. */
export interface WorkloadOperation {
  readonly f: string
  readonly key?: string
  readonly value: Json
  /** Set on the operations of the final phase. */
  readonly final?: true
}

export interface Completion {
  readonly type: 'ok' | 'fail' | 'info'
  /** The value to record. Default: the invocation's. */
  readonly value?: Json
  /** Maelstrom's name for the error, such as `net-timeout` or `precondition-failed`. */
  readonly error?: string
  /** The error as a sentence for the user, including the node's own `text`. */
  readonly why?: string
  /** Set if the reply had a missing key, an extra key or a wrong type. Maelstrom lists such replies under `exceptions`. */
  readonly isMalformed?: true
  /** Details for the checker that Maelstrom's history has no place for. The history records them as `facts`. */
  readonly facts?: ResultFacts
}

/** Sends a request body to the client's node, adding `msg_id`. Resolves to the reply's body, or to null after the timeout. */
export type Rpc = (body: JsonObject) => Promise<JsonObject | null>

/** The state of one client, such as its Kafka positions. It runs one operation at a time. */
export interface WorkloadClient {
  invoke(operation: WorkloadOperation, rpc: Rpc): Promise<Completion>
}

/** Operations that start at the same moment, by worker. The next round starts when all have ended. */
export type Round = ReadonlyMap<number, WorkloadOperation>

/** A sequence of rounds. `next` is told whether any operation of the previous round succeeded. */
export type Rounds = IterableIterator<Round, void, boolean>

/** What `maelstrom test` sends after the random operations, once all faults have ended. Maelstrom sends no such requests. */
export interface ExtraRounds {
  beforeRecovery(): Rounds
  /** Omitted if the rounds need no wait for the nodes to agree. */
  afterRecovery?(): Rounds
}

export interface Generator {
  readonly extraRounds: ExtraRounds
  /** Returns the next operation for an idle worker, or null if that worker has none now. */
  next(worker: number): WorkloadOperation | null
  /** Tells the generator how an operation ended. */
  onCompletion?(worker: number, operation: WorkloadOperation, completion: Completion): void
  /** Returns a worker's operations for the final phase, in order; a number is a pause in milliseconds. Omitted if there is no such phase. */
  finalPhase?(worker: number): Iterable<WorkloadOperation | number>
}

/** An operation as a command at the prompt, such as `broadcast 7`. */
export interface WorkloadCommand {
  readonly f: string
  readonly help: string
  readonly args: Readonly<Record<string, 'text' | 'number' | 'json'>>
  /** A line that parses, such as `broadcast 7`. */
  readonly example: string
  readonly readOnly?: true
  /** Builds the operation from the command's arguments, or returns a sentence that says what is wrong with them. */
  toOperation(args: JsonObject): WorkloadOperation | string
}

export interface Workload {
  readonly name: string
  readonly help: string
  readonly commands: readonly WorkloadCommand[]
  /** The request with which the health probe tests a node. It must not change what a checker sees; null if the workload has none. */
  readonly probe: JsonObject | null
  /** Whether a worker keeps its client after an `info` completion. If not, it goes on under a new client name. */
  readonly keepsClientAfterInfo: boolean
  /** How long a client waits for a reply. Default: 5 s. */
  timeoutMs?(options: WorkloadOptions): number
  /** Returns the request that a node gets after `init`, such as `topology`. Its reply must have the type `TYPE_ok` and no fields. */
  setUp?(options: WorkloadOptions): JsonObject
  /** Returns the number of workers if the user gives none. Default: one for each node. */
  defaultConcurrency?(nodes: number): number
  /** Returns a sentence if the workload cannot run with these options, or null. */
  validate?(options: WorkloadOptions): string | null
  /** `firstValue` is above every number that earlier generators of the run wrote, so that a second load writes new values. */
  createGenerator(options: WorkloadOptions, random: Random, firstValue: number): Generator
  createClient(): WorkloadClient
}
