/** What servers report about transactions, to the screen and to the simulator's invariants. */
import type { CommitStop } from '../../../models/transactions.ts'
import type { InspectQuery } from '../../../protocol/machine.ts'
import type { BufferedWrite, CommitPlan, Outcome, TransactionRef } from './messages.ts'

/** The field `transactions` in the status of a group's server and of t0. */
export interface TransactionCounts {
  /** Transactions that hold locks here, including the prepared ones. */
  readonly open: number
  readonly prepared: number
  readonly locks: number
  /** Requests that wait for a lock or a prepared write. Only a leader has any. */
  readonly waiting: number
  /** Decisions that some participant has not confirmed. */
  readonly decisions: number
  /** Overwritten versions that are kept for reads at a timestamp. */
  readonly versions: number
}

/** A transaction that holds locks in a group. */
export interface LockHolder extends TransactionRef {
  readonly shared: readonly string[]
  readonly exclusive: readonly string[]
  /** Set once the group has voted yes. */
  readonly prepared: { readonly timestamp: number; readonly plan: CommitPlan } | null
}

/** A transaction whose locks a group has released. */
export interface FinishedHolder extends Pick<LockHolder, 'id' | 'age' | 'prepared'> {
  readonly outcome: Outcome
}

export interface LockWaiter {
  /** A transaction's id or, for a plain read or write, its client. */
  readonly id: string
  readonly key: string
  readonly access: 'read' | 'write'
  /** The ids of the transactions that it waits for. */
  readonly holders: readonly string[]
}

/** A commit that a coordinator is working on. */
export interface CommitProgress {
  readonly id: string
  readonly participants: readonly string[]
  /** Null while votes are collected. */
  readonly outcome: Outcome | null
  /** The participants whose vote is missing or, after the decision, whose confirmation is. */
  readonly missing: readonly string[]
  readonly held: CommitStop | null
  /** What is left of the commit wait. More than twice the uncertainty means that some clock is, or was, ahead of the coordinator's. */
  readonly commitWaitUs: number
}

/** The answer to `TRANSACTIONS_QUERY`. Only a leader knows waiters and votes. Each list is cut off at `MAX_REPORTED` items. */
export interface TransactionReport {
  /** The group's name, or t0. */
  readonly site: string
  /** Whether the server leads and has applied all entries of earlier terms. */
  readonly isLeader: boolean
  readonly counts: TransactionCounts
  readonly floor: number
  /** How far the timestamp floor is ahead of the latest time that this server's clock allows; 0 if it is not. */
  readonly floorAheadUs: number
  readonly holders: readonly LockHolder[]
  readonly waiters: readonly LockWaiter[]
  readonly commits: readonly CommitProgress[]
}

export const MAX_REPORTED = 30
export const TRANSACTIONS_QUERY: InspectQuery = { what: 'mode', about: 'transactions', args: {} }

/**
 * A change of a group's replicated transaction state, reported while its log entry is applied. The simulator listens with
 * `ShardStateMachine.transactions.observe`, and reads `holders`, `floor` and `decisions` there.
 */
export type TransactionChange =
  | {
      readonly kind: 'prepared'
      readonly id: string
      readonly timestamp: number
      readonly plan: CommitPlan
      readonly writes: readonly BufferedWrite[]
    }
  /** The group logged a decision as the coordinator. t0 reports its decisions in the event `txn-decided`, once they are durable. */
  | { readonly kind: 'decided'; readonly id: string; readonly outcome: Outcome }
  /** The group released the transaction's locks and, if it committed, stored its writes. */
  | { readonly kind: 'finished'; readonly id: string; readonly outcome: Outcome; readonly wasPrepared: boolean }
  /** A transaction or a plain write made a version. */
  | { readonly kind: 'written'; readonly key: string; readonly value: string | null; readonly timestamp: number; readonly writer: string }

/** The events that leaders and t0 emit for the screen, at most a few per second of each type. t0 emits every `txn-decided`. */
export type TransactionEvent =
  | { readonly type: 'txn-wounded'; readonly id: string; readonly by: string; readonly key: string }
  | { readonly type: 'txn-expired'; readonly id: string }
  | { readonly type: 'txn-held'; readonly id: string; readonly step: CommitStop }
  /** A prepared participant has had no outcome for a second. */
  | { readonly type: 'txn-blocked'; readonly id: string; readonly coordinator: string }
  /** A commit wait is much longer than twice the uncertainty, because some clock is, or was, ahead. */
  | { readonly type: 'txn-long-wait'; readonly id: string; readonly waitUs: number }
  | { readonly type: 'txn-decided'; readonly id: string; readonly outcome: Outcome }
