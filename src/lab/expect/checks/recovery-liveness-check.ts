/** The liveness check at the end of every checked lab: once all faults are undone, the store must serve again. */
import { isWorse } from '../../../cluster/health/health-rules.ts'
import type { CheckResult } from '../../../report/result.ts'
import { outageExcuseOf } from '../../commands/faults/recover-command.ts'
import type { Lab } from '../../lab.ts'

/**
 * Undoes all faults and waits for the cluster to become healthy. If it does not, the check passes only if damage that the lab injected
 * explains that.
 */
export async function checkTermination(lab: Lab, hasExcusedBug: boolean): Promise<CheckResult> {
  const recovered = await lab.typeAs('lab', 'recover')
  const explanation = recovered.ok ? null : explainFailedRecovery(lab, hasExcusedBug)
  return {
    name: 'termination',
    verdict: recovered.ok ? 'valid' : 'invalid',
    why: explanation === null ? recovered.text : `${recovered.text}; ${explanation}`,
    evidence: { observations: 1, lastNs: lab.run.clock.nowNs() },
    witness: [],
    operations: 0,
    open: 0,
    passed: recovered.ok || explanation !== null,
    ...(explanation !== null && { excused: true }),
  }
}

/**
 * Returns the injected bug or damage that excuses a failed recovery, or null. Damaged nodes are no excuse if the health is worse than a
 * certain prediction.
 */
function explainFailedRecovery({ run, exercised }: Lab, hasExcusedBug: boolean): string | null {
  const { damaged, health, options } = run
  if (hasExcusedBug) return `the deliberate bug "${options.bug}" is enabled in this run, and can prevent recovery`
  const excuse = outageExcuseOf(run)
  if (excuse !== null) return excuse
  const views = run.processViews()
  // `faults=auto` wipes a disk only if the system is meant to survive that.
  const wipes = run.history.recorder.faults().filter(({ kind }) => kind === 'wipe').length
  const excusesDiskLoss = wipes !== exercised.chaos?.struck.wipe
  const damagedIds = views.flatMap(({ id }) => (damaged.has(id) || (excusesDiskLoss && run.lostForGood(id)) ? [id] : []))
  const dead = views.filter(({ state }) => state !== 'live')
  if (damagedIds.length === 0 || dead.some(({ id }) => !damagedIds.includes(id))) return null
  return health.predicted.uncertain || !isWorse(health.observed.state, health.predicted.state)
    ? `recovery is not expected, because an injected fault damaged ${damagedIds.join(' ')}`
    : null
}
