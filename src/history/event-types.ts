/** The record types of history.jsonl, which follows Jepsen's format. */

import type { EndpointId, ResultFacts, VersionLineage } from '../protocol/machine.ts'
import type { Json } from '../util/exact-json.ts'

/** An operation for a client to perform. */
export interface OperationRequest {
  readonly f: string
  /** In a request with `data`, the empty key means that the operation has none, and is recorded as null. */
  readonly key: string
  readonly value: string | readonly [string | null, string | null] | null
  /** A structured argument. The history records it in place of `value`. */
  readonly data?: Json
  /** Marks an operation of a test's final phase, which runs after all faults have ended. */
  readonly final?: true
  readonly timeoutMs: number
  readonly via?: EndpointId
  /** Mode-specific options as the user entered them, such as the quorum sizes `r` and `w`. */
  readonly options?: Readonly<Record<string, string>>
  /**
   * Set if the request is not a built-in data operation. `cluster`: an administrative request, whose `key` is a node, shard or internal
   * key. `own`: an operation that the protocol defines.
   */
  readonly about?: 'cluster' | 'own'
}

/** One line of history.jsonl. Lines are ordered by `time`; at equal times, invocations come before completions. */
export interface HistoryEvent {
  /** Jepsen's logical process. After an `info` completion, the client continues under a new number. */
  readonly process: number
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  /** The operation's name: `get put del cas add mul append`. Other tools also use `read`, `write` and more. */
  readonly f: string
  readonly key: string | null
  /** An invocation's argument (null for a get), or an `ok` completion's result. Concurrent values (siblings) are a sorted array. */
  readonly value: unknown
  /** Nanoseconds since the run began, on a monotonic clock. */
  readonly time: number
  readonly client?: string
  readonly node?: string
  readonly error?: string
  /** The error in the words of a real server or its client: one line, without secrets. */
  readonly errorText?: string
  /** The request or the answer in the prompt's words, where the protocol has its own. It is only for display. */
  readonly shownAs?: string
  /** Marks a `fail` whose error the protocol has declared to be an answer. */
  readonly served?: true
  /** Marks a cluster administration event such as `promote n2`, or a protocol's own operation. Data checkers ignore both. */
  readonly about?: 'cluster' | 'own'
  /** Marks an operation of a test's final phase, which runs after all faults have ended. */
  readonly final?: true
  /** Marks the invocation with which a load retries the previous operation of this client. */
  readonly retry?: true
  /** The value that a failed cas found. */
  readonly was?: string | null
  /** The versions that the operation read or wrote. Set only on completions, and only in modes that version their values. */
  readonly lineage?: VersionLineage
  /** The structured result of a mode-specific operation. */
  readonly facts?: ResultFacts
  /**
   * The number of the interactive transaction that the operation belongs to, unique in the run. A write with this field takes effect only
   * if the transaction commits. A `commit` whose result has `facts.held` is not the transaction's outcome; the later `go` or `abort` is.
   */
  readonly txn?: number
}

/** An injected fault, its undoing, or a change in the set of processes. */
export interface Fault {
  /** The fault command's name, such as `kill` or `heal`. For a process that appeared or ended: `added`, `retired` or `exit`. A graceful stop begins with `signal`. */
  readonly kind: string
  /** The processes (nodes, helpers or clients) that the fault names. */
  readonly nodes: readonly EndpointId[]
  /** The same processes by side, for a fault of the network. The history's file leaves this out. */
  readonly sides?: readonly (readonly EndpointId[])[]
  /** A description of the fault, for display only. */
  readonly text: string
}

/** A fault or note, timestamped on the same clock as the history so that explanations and reports can place it. */
export interface FaultEvent extends Fault {
  readonly type: 'fault'
  readonly time: number
}
