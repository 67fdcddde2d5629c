/** A history of transactions, stored in columns of integers. Transactions are numbered in the order of their invocations. */
import { IntColumn, NONE } from '../int-column.ts'
import type { TransactionKind } from './types.ts'
import { VersionTable } from './version-table.ts'

export const OUTCOMES = ['ok', 'fail', 'info'] as const
export const [OK, FAIL, INFO] = [0, 1, 2]
/** The role of a step. An intermediate write is followed by another write of the same transaction to the same key. */
export const [READ, FINAL_WRITE, INTERMEDIATE_WRITE] = [0, 1, 2]

/** How explanations name a table's transactions, their clients, its keys and its values. */
export interface Wording {
  name(transaction: number): string
  client(transaction: number): string
  key(key: unknown): string
  value(value: unknown): string
}

export class TransactionTable {
  readonly kind: TransactionKind
  readonly versions = new VersionTable()

  /** By transaction. */
  readonly outcome = new IntColumn()
  readonly process: number[] = []
  readonly line = new IntColumn()
  readonly firstStep = new IntColumn()
  readonly endStep = new IntColumn()
  /** By transaction: the 0-based positions of its events in the history (NONE without a completion), and their times in nanoseconds. */
  readonly invokePosition = new IntColumn()
  readonly completionPosition = new IntColumn()
  readonly invokeTime: number[] = []
  readonly completionTime: number[] = []

  /** By step. Only the reads of committed transactions have a result; other reads have the initial version. */
  readonly transactionOf = new IntColumn()
  readonly role = new IntColumn()
  readonly version = new IntColumn()
  /** By step: the list that it read, or NONE. */
  readonly list = new IntColumn()
  /** By step: the same transaction's previous and next step on the same key, and its final write to that key. Each may be NONE. */
  readonly previousStep = new IntColumn()
  readonly nextStep = new IntColumn()
  readonly finalWrite = new IntColumn()

  /** Whether real-time order comes from the timestamps, because they contradict the order of the events. */
  isOrderedByTime = false
  /** By position: the place of each event in real time. Set for a file with equal times. */
  ranks: Uint32Array | null = null
  /** Whether several transactions begin on one line of the file, so that line numbers cannot name them. */
  sharesLines = false
  /** Null for a history file, whose transactions are named by their lines and whose values are shown as they are written there. */
  wording: Wording | null = null

  constructor(kind: TransactionKind) {
    this.kind = kind
  }

  get size(): number {
    return this.outcome.length
  }

  /** Returns the transaction that wrote a version, or NONE. */
  writerOf(version: number): number {
    return this.transactionOf.get(this.versions.writeStep.get(version))
  }

  /** Returns the transaction that wrote a version, unless it failed: a failed transaction has no dependencies. */
  liveWriterOf(version: number): number {
    const writer = this.writerOf(version)
    return this.outcome.get(writer) === FAIL ? NONE : writer
  }

  isCommittedRead(step: number): boolean {
    return this.role.get(step) === READ && this.outcome.get(this.transactionOf.get(step)) === OK
  }

  /** Whether a step is a committed read, and its transaction's first step on that key, so that it shows what others wrote. */
  isExternalRead(step: number): boolean {
    return this.previousStep.get(step) === NONE && this.isCommittedRead(step)
  }

  /** Calls `onBegin` for each transaction that did not fail and `onCommit` for each that committed, in real-time order. */
  replay(onBegin: (transaction: number) => void, onCommit: (transaction: number) => void): void {
    const all = Array.from({ length: this.size }, (_, transaction) => transaction)
    const begins = all.filter((one) => this.outcome.get(one) !== FAIL).sort((a, b) => this.beginOf(a) - this.beginOf(b))
    const commits = all.filter((one) => this.outcome.get(one) === OK).sort((a, b) => this.endOf(a) - this.endOf(b))
    let next = 0
    for (const transaction of begins) {
      for (; next < commits.length && this.endOf(commits[next] ?? NONE) < this.beginOf(transaction); next++) onCommit(commits[next] ?? NONE)
      onBegin(transaction)
    }
  }

  /** One transaction precedes another in real time if its `endOf` is less than the other's `beginOf`. */
  beginOf(transaction: number): number {
    if (this.ranks !== null) return this.ranks[this.invokePosition.get(transaction)] ?? NONE
    return this.isOrderedByTime ? (this.invokeTime[transaction] ?? 0) : this.invokePosition.get(transaction)
  }

  endOf(transaction: number): number {
    if (this.ranks !== null) return this.ranks[this.completionPosition.get(transaction)] ?? NONE
    return this.isOrderedByTime ? (this.completionTime[transaction] ?? 0) : this.completionPosition.get(transaction)
  }
}
