/** The liveness check at the end of every checked lab: once all faults are undone, the store must serve again. */
import { isWorse } from '../cluster/health/health-rules.ts'
import { outageExcuseOf } from '../lab/commands/faults/recover-command.ts'
import type { Lab } from '../lab/lab.ts'
import { recoveryTimeOf } from '../protocol/recovery-time.ts'
import type { CheckResult } from '../report/result.ts'

/** The codes of a `recover` that has waited in vain. After any other failure, more time would not help. */
const TIMEOUT_CODES: readonly unknown[] = ['degraded', 'unhealthy']

/**
 * Undoes all faults and waits for the cluster to become healthy. If it does not, the check passes only if damage that the lab injected
 * explains that.
 */
export async function checkTermination(lab: Lab, hasExcusedBug: boolean): Promise<CheckResult> {
  const recovered = await lab.typeAs('lab', 'recover')
  lab.run.record.recovery.noteFinalRecover(recovered.ok)
  const result: CheckResult = {
    name: 'termination',
    verdict: recovered.ok ? 'valid' : 'invalid',
    why: recovered.text,
    evidence: { observations: 1, lastNs: lab.run.clock.nowNs() },
    witness: [],
    operations: 0,
    open: 0,
    passed: recovered.ok,
  }
  const excuse = recovered.ok ? null : excuseOfFailedRecovery(lab, hasExcusedBug)
  if (excuse === null && recovered.isUnknown) return { ...result, verdict: 'unknown' }
  if (excuse === null) return TIMEOUT_CODES.includes(recovered.code) ? { ...result, why: describeTimeout(lab, recovered.text) } : result
  const why = `${recovered.text}; ${excuse.why}`
  return excuse.isCertain ? { ...result, why, passed: true, excused: true } : { ...result, why, verdict: 'unknown' }
}

function describeTimeout({ run: { mode, settings, cluster } }: Lab, text: string): string {
  return `the cluster did not recover: ${text}. ${recoveryTimeOf(mode, settings, cluster.ids.length).advice}`
}

interface Excuse {
  readonly why: string
  readonly isCertain: boolean
}

/**
 * Returns the injected bug or damage that excuses a failed recovery, or null. If the health is worse than predicted, damaged nodes are no
 * excuse, or only a possible one if the prediction is uncertain.
 */
function excuseOfFailedRecovery({ run, exercised }: Lab, hasExcusedBug: boolean): Excuse | null {
  const { health, options } = run
  const { damaged } = run.injected
  if (hasExcusedBug) return { why: `the deliberate bug "${options.bug}" is enabled in this run, and can prevent recovery`, isCertain: true }
  const outageExcuse = outageExcuseOf(run)
  if (outageExcuse !== null) return { why: outageExcuse, isCertain: true }
  const views = run.processViews()
  // `faults=auto` wipes a disk only if the system is meant to survive that.
  const wipes = run.history.recorder.faults().filter(({ kind }) => kind === 'wipe').length
  const excusesDiskLoss = wipes !== exercised.chaos?.struck.wipe
  const damagedIds = views.flatMap(({ id }) => (damaged.has(id) || (excusesDiskLoss && run.lostForGood(id)) ? [id] : []))
  const dead = views.filter(({ state }) => state !== 'live')
  if (damagedIds.length === 0 || dead.some(({ id }) => !damagedIds.includes(id))) return null
  const damage = `an injected fault damaged ${damagedIds.join(' ')}`
  if (!isWorse(health.observed.state, health.predicted.state))
    return { why: `recovery is not expected, because ${damage}`, isCertain: true }
  return health.predicted.uncertain
    ? { why: `${damage}, and the lab cannot tell whether the system must survive that`, isCertain: false }
    : null
}
