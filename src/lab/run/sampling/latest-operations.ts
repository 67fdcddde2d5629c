/** Tracks when the latest operation of each kind ended, so that a verdict's coverage is known without a scan of the history. */
import type { CheckSpec } from '../../../checkers/checker.ts'
import { operationsJudgedBy } from '../../../checkers/subhistory-check.ts'
import { TRANSACTIONS } from '../../../checkers/transactions/recorded/check-specs.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { isFinalRead } from '../../../history/final-reads.ts'

export class LatestOperations {
  /** By the operation's name. */
  readonly #builtInNs = new Map<string, number>()
  #inTransactionNs: number | null = null
  /** Unlike the others, this includes a protocol's own operations. */
  #anyNs: number | null = null

  /** Returns whether the event counts. Only a client's operation with a known outcome can turn a valid history into an invalid one. */
  record(event: HistoryEvent): boolean {
    const { type, about, f, txn, time } = event
    if ((type !== 'ok' && type !== 'fail') || about === 'cluster' || isFinalRead(event)) return false
    this.#anyNs = Math.max(this.#anyNs ?? 0, time)
    if (txn !== undefined) this.#inTransactionNs = Math.max(this.#inTransactionNs ?? 0, time)
    else if (about === undefined) this.#builtInNs.set(f, Math.max(this.#builtInNs.get(f) ?? 0, time))
    return true
  }

  /** Returns when the latest operation that this check judges ended, or null if there was none. A mode's own check has no `spec`, and judges all. */
  endNsFor(spec: CheckSpec | undefined): number | null {
    if (spec?.of === undefined) return this.#anyNs
    const times = operationsJudgedBy(spec).flatMap((f) => this.#builtInNs.get(f) ?? [])
    if (spec.of !== TRANSACTIONS) return times.length === 0 ? null : Math.max(...times)
    // Once there are transactions, their checks judge the single operations too.
    return times.length === 0 && this.#inTransactionNs === null ? null : this.#anyNs
  }
}
