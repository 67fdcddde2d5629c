/** The subject `anomaly`: the anomalies among the history's transactions, whichever isolation level allows them. */

import type { Verdict } from '../../checkers/checker.ts'
import { STRICTEST_CHECK } from '../../checkers/transactions/recorded/check-specs.ts'
import type { CheckPolicy } from '../run/check-policy.ts'
import type { Run } from '../run/run.ts'
import { judgeUnrecorded } from './check-runner.ts'

export interface AnomalyReading {
  readonly names: readonly string[]
  /** Explains the worst anomaly, or why there is none. */
  readonly why: string
  /** Whether `names` can be relied on. It cannot if the check gave up, or found a wrong total but not its cause. */
  readonly isKnown: boolean
}

/** The verdict is not recorded as a check of the run, since the lab did not claim that its transactions are strictly serializable. */
export async function readAnomalies(run: Run, policy: CheckPolicy): Promise<AnomalyReading> {
  const { verdict, why, anomalies: names = [] }: Verdict = await judgeUnrecorded(run, STRICTEST_CHECK, policy)
  return { names, why: why.replace(`not ${STRICTEST_CHECK}: `, ''), isKnown: verdict === 'valid' || names.length > 0 }
}
