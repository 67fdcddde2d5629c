/** The record types of history.jsonl, which follows Jepsen's format. */
import type { EndpointId, ResultFacts, VersionLineage } from '../protocol/machine.ts'

/** An operation for a client to perform. */
export interface OperationRequest {
  readonly f: string
  readonly key: string
  readonly value: string | readonly [string | null, string | null] | null
  readonly timeoutMs: number
  readonly via?: EndpointId
  /** Mode-specific options as the user typed them: `r w quorum blind context`. */
  readonly options?: Readonly<Record<string, string>>
  /** `cluster`: an administration request, whose `key` is a node, a shard or a mode-internal key. `own`: a protocol's own operation. */
  readonly about?: 'cluster' | 'own'
}

/** One line of history.jsonl. Lines are ordered by `time`, with invocations first at a tie. */
export interface HistoryEvent {
  /** Jepsen's logical process. After an `info` completion, the client continues under a new number. */
  readonly process: number
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  /** The operation's name: `get put del cas add mul append`. Other tools also use `read`, `write` and more. */
  readonly f: string
  readonly key: string | null
  /** The argument of an invocation (null for a get), or the result of an `ok`. Siblings are a sorted array of two or more strings. */
  readonly value: unknown
  /** Nanoseconds since the run began, on a monotonic clock. */
  readonly time: number
  readonly client?: string
  readonly node?: string
  readonly error?: string
  /** Marks a cluster administration event such as `promote n2`, or a protocol's own operation. Data checkers ignore both. */
  readonly about?: 'cluster' | 'own'
  /** The value that a failed cas found. */
  readonly was?: string | null
  /** The versions read or written, on completions in modes that keep versions. */
  readonly lineage?: VersionLineage
  /** The structured result of a mode-specific operation. */
  readonly facts?: ResultFacts
}

/** An injected fault, its undoing, or a change in the set of processes. */
export interface Fault {
  /** The command's name, such as `kill` or `heal`; or `added`, `retired` or `exit` for a process that came or went. */
  readonly kind: string
  /** The nodes, helpers and clients that it names. */
  readonly nodes: readonly EndpointId[]
  /** For display only. */
  readonly text: string
}

/** A fault or note on the history's clock, for explanations and reports. */
export interface FaultEvent extends Fault {
  readonly type: 'fault'
  readonly time: number
}
