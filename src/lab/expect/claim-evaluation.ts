import type { ClusterInspector } from '../../protocol/mode.ts'
import type { ValueRange } from '../run/ranges.ts'

/** `earlier` is as in `FactReader`. */
export type ClaimEvaluator = (earlier?: ClusterInspector) => Promise<ClaimEvaluation>

/** The result of evaluating a claim once. `actual` describes the observed state. */
export interface ClaimEvaluation {
  readonly holds: boolean
  /** Whether the claim could not be decided, as with an `unknown` verdict or a dead node. This fails both the claim and its negation. */
  readonly undecided: boolean
  /** Set if it is too early to decide the condition, because the observations predate the last change, or there is no leader yet. */
  readonly early?: boolean
  /** Set in the second case. The time without a leader counts against a deadline. */
  readonly isVacant?: true
  /** Set if the claim holds only through a failure that the nodes have yet to notice. Labs use such a claim to wait until they have. */
  readonly isFailureUnnoticed?: boolean
  readonly actual: string
  /** Set if the claim is undecided because it holds for only a part of this range. */
  readonly range?: ValueRange
  /** The violation that a check found. It is shown to the user when `expect not …` asked for a violation. */
  readonly wanted?: string
  /** The check that found it. */
  readonly violated?: string
}
