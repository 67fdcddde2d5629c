/**
 * The messages between a transaction's client and the servers. Any of them may be lost, duplicated, delayed or reordered.
 *
 * Every request is idempotent. A client sends it to the leader of a group (or to the process t0), and sends it again about every 100 ms
 * until it has the final answer. A server sends that answer as soon as it has one. It forgets a waiting request that has not been repeated
 * for a second. `txn-not-leader` and `txn-waiting` are never final. After silence, the client tries the group's next server.
 *
 * Plain operations keep using Raft's client messages. The version that a plain write makes is named by its operation id (`op`).
 */
import { COMMIT_STOPS, type CommitStop, ISOLATION_LEVELS, type IsolationLevel, MAX_TRANSACTION_KEYS } from '../../../models/transactions.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import {
  boolean,
  fields,
  isCount,
  list,
  type MessageSchema,
  messageParser,
  nullable,
  oneOf,
  optional,
  type TypePredicate,
  tuple,
} from '../../../util/schema.ts'
import { nameField, textField } from '../../shared/message-field-schemas.ts'

/** One attempt of a transaction. */
export interface TransactionRef {
  /**
   * `CLIENT.TOKEN.SEQUENCE`, such as `c1.1x7f3k.12`. The token differs for each incarnation of the client, also after `--resume`. The
   * sequence number grows with every attempt. Once a server has seen an attempt, it may abort all earlier ones that are not yet decided.
   * The id also names the versions that the attempt writes (`facts.version`).
   */
  readonly id: string
  /** The client's wall clock in microseconds when the first attempt began. In wound-wait, the smaller age wins. */
  readonly age: number
}

/** A key and its new value. Null deletes the key. */
export type BufferedWrite = readonly [key: string, value: string | null]

/**
 * Why an attempt was aborted. `wounded`: an older transaction needed its lock. `conflict`: at snapshot isolation, a written key has a newer
 * version. `expired`: its client was silent for too long. `moved`: one of its keys is not in that group, or its shard began to move; the
 * client needs a newer map. `aborted`: its client asked for it, or began a later attempt.
 */
export const ABORT_REASONS = ['wounded', 'conflict', 'expired', 'moved', 'aborted', 'too-large'] as const
export type AbortReason = (typeof ABORT_REASONS)[number]

/** What all participants of one commit are told alike. */
export interface CommitPlan {
  /** One of the participants (`g1`), or `t0`. A transaction whose only participant is its coordinator commits with one log entry. */
  readonly coordinator: string
  /** Every group in which the attempt holds a lock or writes. */
  readonly participants: readonly string[]
  /** At `strict`, the coordinator does the commit wait. */
  readonly isolation: IsolationLevel
  readonly stop?: CommitStop
}

/**
 * Reads a key. The final answer is `txn-value` or `txn-refused`, with the same `request`.
 * - With `lock`, it takes that lock by wound-wait, and returns the newest version. `shared` is for reads at `serializable` and `strict`.
 *   `exclusive` is for writes at `read-committed`. The group is then a participant, even if no answer arrives, unless it answers `moved`.
 * - With `at`, it takes no lock, and returns the newest version at or below that timestamp. It leaves nothing to release.
 * - With neither, it takes no lock, and returns the newest committed version.
 * A read without a lock waits for a prepared write of the key. The scan key of a table fragment returns the fragment's rows, as in a plain
 * read; it is never locked, and its version is `initial`. Under directory placement a key needs its directory entry before it can be
 * locked, so the client looks it up as for a write.
 */
export interface ReadRequest {
  readonly type: 'txn-read'
  /** Unique for the client, and the same in every repetition. A client has at most one read of a key in flight. */
  readonly request: string
  /** A `get at=` outside a transaction uses a new id of its own. */
  readonly txn: TransactionRef
  readonly key: string
  readonly lock?: 'shared' | 'exclusive'
  /** A snapshot's timestamp: `trueTime(…).latest` on the client's clock when the transaction began, or a later `txn-floor`. */
  readonly at?: number
  /** Set if the user chose `at`. A timestamp in the group's future is then refused, because it would delay all later strict commits. */
  readonly chosen?: boolean
}

/**
 * Starts the commit. The client sends one to each participant at the same time, and repeats them all unchanged until it has the outcome.
 * The participant votes to the coordinator, which sends `txn-outcome` or `txn-held` to the client unasked. The participant itself answers
 * only a repetition, with `txn-waiting`. With each repetition the client also sends `txn-ask` to the coordinator. Once a prepare is sent,
 * only `txn-outcome` tells the result. An attempt without locks and writes needs no commit.
 */
export interface PrepareRequest {
  readonly type: 'txn-prepare'
  readonly txn: TransactionRef
  readonly plan: CommitPlan
  /** The keys that the attempt has locked in this group. The group votes no unless it still holds all these locks. */
  readonly locked: readonly string[]
  /** The attempt's writes in this group. */
  readonly writes: readonly BufferedWrite[]
  /** At `snapshot` only: the timestamp of the reads. The group votes no if a written key has a newer version (first committer wins). */
  readonly snapshot?: number
}

export type TransactionRequest =
  | ReadRequest
  | PrepareRequest
  /**
   * Asks the coordinator for the outcome. The answer is `txn-outcome`, `txn-held` or `txn-waiting`. The action `go` ends a hold. The action
   * `abort` logs an abort unless there is a decision already, so its outcome may still be a commit. It turns a commit that waits too long
   * into a definite result. An outcome stays available until the client's next attempt ends at this coordinator.
   */
  | { readonly type: 'txn-ask'; readonly id: string; readonly action?: 'go' | 'abort' }
  /**
   * Releases the attempt's locks in one group, and refuses its later requests there. It changes nothing where the attempt is prepared. The
   * final answer is `txn-released`. If the client gives up before that, the locks expire.
   */
  | { readonly type: 'txn-release'; readonly id: string }
  /**
   * Keeps an open attempt's locks, or its hold, from expiring. The client sends it several times per `txn-timeout` to all servers of each
   * participant, and during a hold to all servers of the coordinator. It has no answer. Every other request has the same effect.
   */
  | { readonly type: 'txn-heartbeat'; readonly id: string }

export type RowVersion = readonly [primaryKey: string, version: string]

/** The result of two-phase commit: the commit timestamp, or the reason for the abort. */
export type Outcome = number | AbortReason

export type TransactionReply =
  /** `version` names the writer: a transaction's id, a plain write's operation id, or `initial`. */
  | {
      readonly type: 'txn-value'
      readonly request: string
      readonly value: string | null
      readonly version: string
      /** For a scan key: the version of each stored row, also of a tombstone. */
      readonly rowVersions?: readonly RowVersion[]
    }
  /**
   * A read failed. After `moved` the attempt is intact, and the client sends the read again, with a new `request`, by a newer map.
   * `too-old`, `future` and `too-many-rows` concern only this read. Any other code means that the group has aborted the attempt; there,
   * `conflict` says that a shard in which it held a lock has moved.
   */
  | { readonly type: 'txn-refused'; readonly request: string; readonly code: ReadRefusal; readonly why: string }
  /** The decision is logged, and any commit wait is over. The participants learn it from the coordinator, so nothing is left to release. */
  | { readonly type: 'txn-outcome'; readonly id: string; readonly outcome: Outcome }
  /** The commit has reached the step of `plan.stop`. If the client falls silent, `prepared` ends in an abort and `decided` in the commit. */
  | { readonly type: 'txn-held'; readonly id: string; readonly step: CommitStop }
  | { readonly type: 'txn-released'; readonly id: string }
  /**
   * Accompanies a `conflict` vote or a `too-old` refusal, and is never final. The group has assigned timestamps up to `floor`, which is in
   * the client's future if a clock was ahead. A retry with an earlier snapshot could fail in the same way.
   */
  | { readonly type: 'txn-floor'; readonly id: string; readonly floor: number }
  /** The sender is the leader and has the request. `why` says what it waits for, for the user; it is empty if there is nothing to tell. */
  | { readonly type: 'txn-waiting'; readonly id: string; readonly why: string }
  /** The sender is not its group's leader. It names the leader if it knows one. */
  | { readonly type: 'txn-not-leader'; readonly id: string; readonly leader: EndpointId | null; readonly term: number }

const READ_REFUSALS = [...ABORT_REASONS, 'too-old', 'future', 'too-many-rows'] as const
export type ReadRefusal = (typeof READ_REFUSALS)[number]

/** One sentence for the user about each reason for an abort. */
export const ABORT_EXPLANATIONS: Readonly<Record<AbortReason, string>> = {
  wounded: 'an older transaction needed a lock that this transaction held',
  conflict: 'another client wrote one of the same keys after this transaction took its snapshot',
  expired: 'the transaction expired, because its client sent nothing for too long',
  moved: 'the shard of one of its keys moved to another group',
  aborted: 'the transaction was aborted',
  'too-large': 'the transaction has too many keys or bytes',
}

/** Timestamps stay below this bound (the year 2112), so that counting up from one is always exact. */
export const MAX_TIMESTAMP = 2 ** 52

export const isTimestamp = (value: unknown): value is number => isCount(value) && value < MAX_TIMESTAMP
const groupField: TypePredicate = (value) => typeof value === 'string' && /^g[1-9]\d{0,3}$/.test(value)
export const idField: TypePredicate = (value) => nameField(value) && /^[^.]+\..+\.\d{1,15}$/.test(String(value))
export const outcomeField: TypePredicate = (value) => isCount(value) || oneOf(...ABORT_REASONS)(value)
const refField = fields<TransactionRef>({ id: idField, age: isCount })
export const planField = fields<CommitPlan>({
  coordinator: (value) => value === 't0' || groupField(value),
  participants: list(groupField, MAX_TRANSACTION_KEYS),
  isolation: oneOf(...ISOLATION_LEVELS),
  stop: optional(oneOf(...COMMIT_STOPS)),
})

const REQUEST_SCHEMAS: Readonly<Record<TransactionRequest['type'], MessageSchema>> = {
  'txn-read': {
    request: nameField,
    txn: refField,
    key: textField,
    lock: optional(oneOf('shared', 'exclusive')),
    at: optional(isTimestamp),
    chosen: optional(boolean),
  },
  'txn-prepare': {
    txn: refField,
    plan: planField,
    locked: list(textField),
    writes: list(tuple(textField, nullable(textField))),
    snapshot: optional(isTimestamp),
  },
  'txn-ask': { id: idField, action: optional(oneOf('go', 'abort')) },
  'txn-release': { id: idField },
  'txn-heartbeat': { id: idField },
}
const REPLY_SCHEMAS: Readonly<Record<TransactionReply['type'], MessageSchema>> = {
  'txn-value': {
    request: nameField,
    value: nullable(textField),
    version: nameField,
    rowVersions: optional(list(tuple(textField, nameField))),
  },
  'txn-refused': { request: nameField, code: oneOf(...READ_REFUSALS), why: textField },
  'txn-outcome': { id: idField, outcome: outcomeField },
  'txn-held': { id: idField, step: oneOf(...COMMIT_STOPS) },
  'txn-released': { id: idField },
  'txn-floor': { id: idField, floor: isTimestamp },
  'txn-waiting': { id: idField, why: textField },
  'txn-not-leader': { id: idField, leader: nullable(nameField), term: isCount },
}

export const parseTransactionRequest = messageParser<TransactionRequest>(REQUEST_SCHEMAS)
export const parseTransactionReply = messageParser<TransactionReply>(REPLY_SCHEMAS)
