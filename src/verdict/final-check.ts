/** Decides whether the verdict of a final check passes, from what the lab has said and done. */
import type { Verdict } from '../checkers/checker.ts'

export interface CheckCircumstances {
  /** The lab has an `expect not` for this check. */
  readonly expectsViolation: boolean
  /** The lab has shown a violation of this check. A later write can hide it. */
  readonly hasShownViolation: boolean
  /** The check judges the invariants of a deliberate bug whose effect the lab states. Whether it catches the bug depends on timing. */
  readonly judgesBug: boolean
  /** The lab did not ask for the check, and gave it no data. */
  readonly isIdle: boolean
  /** The lab has destroyed the cluster, and expects it not to recover, so nobody can read its data. */
  readonly isUnreadable: boolean
}

/** An excused violation passes. An omitted check is not in the result. */
export type CheckJudgement = 'passed' | 'failed' | 'excused' | 'omitted'

export function judgeCheck(verdict: Verdict['verdict'], circumstances: CheckCircumstances): CheckJudgement {
  const { expectsViolation, hasShownViolation, judgesBug, isIdle, isUnreadable } = circumstances
  const isExcused = judgesBug && !expectsViolation
  switch (verdict) {
    case 'unknown':
      if (isIdle || isUnreadable) return 'omitted'
      return isExcused ? 'passed' : 'failed'
    case 'invalid':
      if (isExcused) return 'excused'
      return expectsViolation || hasShownViolation ? 'passed' : 'failed'
    case 'valid':
      return !expectsViolation || hasShownViolation ? 'passed' : 'failed'
  }
}
