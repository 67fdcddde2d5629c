/** The client interface, and the plans and reports of the load generator. */

import type { HistoryEvent, OperationRequest } from '../history/event-types.ts'
import type { EndpointId, InspectQuery, OperationResult } from '../protocol/machine.ts'
import type { RunObserver, Settings } from '../protocol/mode.ts'
import type { UnsentRequests } from './load/due-requests.ts'

/** A client that runs one operation at a time and queues the rest. */
export type ClientEventListener = RunObserver['onEvent']

export type TimedResult = OperationResult & { readonly startNs: number; readonly endNs: number }

export interface Client {
  readonly id: EndpointId
  /**
   * Runs an operation. Never rejects: a failure is a result too. `startNs` and `endNs` count from the start of the run. With `recorded:
   * false` the operation is left out of the history. Aborting `until` ends the operation with the outcome known so far.
   */
  invoke(request: OperationRequest, options?: { readonly recorded?: boolean; readonly until?: AbortSignal }): Promise<TimedResult>
  /** Restricts the nodes that the client may contact; null allows all. */
  setReachable(nodes: readonly EndpointId[] | null): void
  /** Ends the in-flight operation now, without further retries. Its result is whatever is known about it so far. */
  giveUp(): void
  /** Queries the client's state machine. Returns null if it has none. */
  inspect?(query: InspectQuery): unknown
  set(name: string, value: string): void
  /** Ends the in-flight operation with an unknown outcome (`info stopped`) and closes the socket. */
  close(): Promise<void>
}

/** How the load picks keys. `hot` is the fraction of operations on the first key. With `zipf`, key n is picked 1/n as often as key 1. */
export interface KeyDistribution {
  readonly hot: number
  readonly zipf: boolean
}

/** A load's retries of a request that got no answer. */
export interface RetryPolicy {
  /** The most retries of one request. */
  readonly count: number
  /** The retries that each request earns, such as 0.1. Absent without a budget. */
  readonly budget?: number | undefined
  /** The codes of failures that the protocol has declared to be answers. */
  readonly answerCodes?: readonly string[] | undefined
}

/** The parameters of `load start keys=10 rate=200/s mix=put:40,get:50,cas:10`. */
export interface LoadPlan {
  /** The load's endpoints in the network, each of which is a client. Further clients share them: see `endpointOf`. */
  readonly clients: readonly EndpointId[]
  /** The most clients at once. Default: only `clients`. */
  readonly maxClients?: number
  /** Set if the user chose no number of clients. At `rate=max`, such a load uses only `clients`. */
  readonly isOpen?: boolean
  /** Set if further clients must perform `OPEN_SESSION` before they are as fast as the others. */
  readonly opensSessions?: boolean
  /** The zone of each endpoint. Absent without zones. */
  readonly zones?: Readonly<Record<EndpointId, string>>
  /** The round trip between the furthest zones. Absent without zones. */
  readonly roundTripMs?: number
  readonly keys: number
  /** The number of the first key. Default 1. */
  readonly firstKey?: number
  /** Operations per second over all clients, in equal shares for their zones; 0 means that each client sends as soon as it is answered. */
  readonly rate: number
  readonly mix: Readonly<Record<string, number>>
  /** The key distribution. Default: uniform. */
  readonly spread?: KeyDistribution
  /** Set if `pay`, `total` or `txn` in the mix are the transactions of `models/transactions.ts`. The level defaults to the mode's. */
  readonly transactions?: { readonly isolation?: string }
  /** A number above the integers that earlier operations used, for a driver that generates the operations. Default 0. */
  readonly firstValue?: number
  /** Whether some writes go to keys that are written only once. */
  readonly hasOnceKeys?: boolean
  /** The length to which written values are padded. */
  readonly valueBytes?: number | undefined
  readonly retries?: RetryPolicy | undefined
  /** The time from when a request is due in which its answer counts as service. */
  readonly deadlineMs: number
  readonly timeoutMs: number
  readonly seed: string
}

/** What `load set` changes. */
export interface LoadChange {
  readonly rate?: number | undefined
  readonly clients?: number | undefined
}

/** A progress report that the load generator's worker thread sends a few times a second. */
export interface LoadReport {
  /** The history events since the last report. The report's counts, however, cover the whole load. */
  readonly events: readonly HistoryEvent[]
  readonly ok: number
  readonly fail: number
  /** How many of the failed operations lost to another one, as a `cas` can without any fault. */
  readonly conflicts: number
  readonly info: number
  /** How many of the operations were retries. */
  readonly retries: number
  /** The requests since the last report that were not sent when they were due. */
  readonly late: readonly { readonly dueNs: number; readonly startNs: number }[]
  /** The requests that the load has given up since the last report. */
  readonly unsent: readonly UnsentRequests[]
  /** The overdue requests that the load may still send. */
  readonly queued: readonly UnsentRequests[]
  /** Requests have been due up to this time. */
  readonly dueUntilNs: number
  /** The present rate, and when it was set. */
  readonly rate: number
  readonly rateSinceNs: number
  /** No later report will hold an event older than this time, so the history may be written out up to here. */
  readonly upToNs: number
}

/** An operation that a load client is about to run. */
export type GeneratedOperation = Omit<OperationRequest, 'timeoutMs'> & { readonly timeoutMs?: number }

/** Chooses the operations of the clients on one endpoint. */
export interface OperationSource {
  /** Returns the next operation, or null if this client has none now. Its `timeoutMs` overrides the plan's. */
  next(client: EndpointId): GeneratedOperation | null
  /** Returns the operation that retries an earlier one. Default: the same again. */
  retryOf?(client: EndpointId, operation: GeneratedOperation): GeneratedOperation
  recordResult(client: EndpointId, operation: GeneratedOperation, result: OperationResult): void
}

export interface LoadOptions {
  readonly settings: Settings
  readonly nodes: readonly EndpointId[]
  /** The number of this load within the run: 1 for the first `load start`. It keeps the values written by different loads distinct. */
  readonly epoch: number
  readonly onReport: (report: LoadReport) => void
  /** Receives the events that the clients' state machines emit. */
  readonly onEvent?: ClientEventListener | undefined
  /** Called if the load fails while it runs. No further reports follow. */
  readonly onFailure: (error: Error) => void
}

/** A longer wait for the operations that are in flight when a load stops. */
export interface Drain {
  readonly ms: number
  readonly signal: AbortSignal
}

export interface LoadGenerator {
  /** Restricts the nodes that the clients on this endpoint may contact; null allows all. */
  setReachable(endpoint: EndpointId, nodes: readonly EndpointId[] | null): void
  set(name: string, value: string): void
  change(change: LoadChange): void
  /** Stops sending requests, gives those in flight the time of the deadline, and resolves to the final report. */
  stop(drain?: Drain): Promise<LoadReport>
}
