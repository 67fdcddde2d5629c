/** Chooses the violation that a bug report leads with. */

import type { Verdict } from '../../../checkers/checker.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import type { Violation } from '../violation.ts'
import type { ReportedLab } from './reported-lab.ts'

export interface Finding {
  readonly check: string
  readonly why: string
  readonly cause: string | undefined
  readonly witness: readonly HistoryEvent[]
  /** Absent for a crash. */
  readonly verdict: Verdict | undefined
}

/** The first read that misses a lost write looks stale. If another check has found a loss in that key, the finding is the loss. */
export function findingOf({
  result: { checks },
  violation,
}: {
  readonly result: Pick<ReportedLab['result'], 'checks'>
  readonly violation: Violation
}): Finding {
  const verdict = checks.find(({ name }) => name === violation.check)
  const cause = verdict?.responsible?.effect
  const loss = checks.find((other) => other.verdict === 'invalid' && other.kind === 'lost' && other.key === verdict?.key)
  if (violation.kind !== 'stale' || loss === undefined) return { ...violation, cause, verdict }
  return { check: loss.name, why: loss.why, witness: loss.witness, cause, verdict: loss }
}
