/** The final check `recovers`: what served before a fault serves again after it. It has a result only if it fails. */
import { hasRecoveryTimeSetting } from '../../../protocol/recovery-time.ts'
import type { CheckResult } from '../../../report/result.ts'
import type { Run } from '../../run/run.ts'
import { type Demand, keyDemands, nodeDemands } from './demands.ts'
import { hasFirstSettings } from './earlier-service.ts'
import { awaitRecovery, hasHadFault } from './recovery-wait.ts'

export const RECOVERS_CHECK = 'recovers'

/**
 * Call it when `termination` is valid, and after all other checks: it writes without recording that, and a write could also hide a loss.
 * The final reads have already waited for the keys that they could not read.
 */
export async function checkRecovers(run: Run, isChaos: boolean): Promise<CheckResult[]> {
  if (run.record.recovery.failure === null) await awaitRecovery(run, demandsOf(run, isChaos), run.clock.nowNs())
  const { failure } = run.record.recovery
  if (failure === null) return []
  return [{ name: RECOVERS_CHECK, ...failure, passed: false }]
}

function demandsOf(run: Run, isChaos: boolean): readonly Demand[] {
  const { mode, options } = run
  // The simulator tests the built-in protocols, and their lessons show the last state.
  const isTested = hasRecoveryTimeSetting(mode) || (mode.driver === undefined && (mode.source !== undefined || isChaos))
  const isExempt = (mode.health.excuseOutage?.(false) ?? null) !== null
  if (!hasHadFault(run) || !isTested || isExempt || options.isChallenge) return []
  return [...(hasFirstSettings(run) ? nodeDemands(run, ['read', 'write']) : []), ...keyDemands(run, isChaos)]
}
