/** The options and the result of a check of transactions. Anomalies and consistency models have the names that Elle gives them. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { CheckLimits, DependencyCycle, Verdict } from '../checker.ts'

export type TransactionKind = 'list-append' | 'rw-register'

export interface TransactionCheckOptions {
  readonly kind: TransactionKind
  /** The consistency models that the history must satisfy. An empty list means `strict-serializable`. */
  readonly models: readonly string[]
  /**
   * Assumptions about the order of a register's versions: `wfr-keys`, `sequential-keys`, `linearizable-keys`. If omitted, those that the
   * models justify are used.
   */
  readonly assume?: readonly string[]
  /** Lets pass what Elle does: a register value that nobody wrote, a history without reads, and the anomalies in `partial-views.ts`. */
  readonly matchesElle?: boolean
  readonly limits: CheckLimits
}

export interface Anomaly {
  /** Elle's name, such as `G1a` or `G-single-item-realtime`. */
  readonly type: string
  /** One sentence that names the transactions, the key and the values. */
  readonly explanation: string
  readonly witness: readonly HistoryEvent[]
  readonly cycle?: DependencyCycle
}

export interface TransactionResult {
  readonly verdict: Verdict
  /** The sorted names of the anomalies found that the requested models forbid. */
  readonly anomalyTypes: readonly string[]
  /** A few examples for each of `anomalyTypes`. */
  readonly anomalies: Readonly<Record<string, readonly Anomaly[]>>
  /** The weakest models that these anomalies rule out. */
  readonly not: readonly string[]
  /** The stronger models that they rule out as well. */
  readonly alsoNot: readonly string[]
}
