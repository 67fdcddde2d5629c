/** The recovery phase on the fast engine. It makes the simulator's final operations, so that the same rule fails, but it waits less. */
import type { LastingFaults } from '../../sim/liveness/lasting-faults.ts'
import { givesUpAtRecovery } from '../../sim/runner/scenario.ts'
import { TRAILING_LOAD_US } from '../../sim/runner/sim-run.ts'
import type { Packet } from '../engine/types.ts'
import { FinalOperations } from '../final-operations.ts'
import { POLL_US } from '../final-requests.ts'
import { fixedLimits } from '../recovery-wait.ts'
import { EnginePhase } from './engine-phase.ts'
import type { TrialCluster } from './trial-cluster.ts'

/** Returns the rule of liveness that still fails after `waitUs`, or null. The order of the rules is that of `checkRecovery`. */
export function recover(cluster: TrialCluster, inFlight: readonly Packet[], lasting: LastingFaults | null, waitUs: number): string | null {
  const { engine, rules, scenario } = cluster
  const phase = new EnginePhase(cluster, inFlight)
  const final = new FinalOperations(engine.setup.program, phase.workload, phase, scenario, fixedLimits(waitUs))
  const isIdleFirst = scenario.idleRecovery !== undefined
  const { stuckRequest } = scenario
  for (const id of cluster.engine.setup.ids) if (givesUpAtRecovery(scenario, id) && phase.isBusy(id)) phase.giveUp(id)
  final.onFaultsEnd()
  phase.endFaults(lasting)
  phase.advance(TRAILING_LOAD_US)
  if (stuckRequest?.rule === 'progress') return lasting !== null && final.staysStuck(phase, stuckRequest) ? stuckRequest.rule : null
  const lacksProgress = lasting !== null && scenario.idleRecovery !== 'only' && final.checkProgress(phase, lasting) !== null
  if (lasting !== null) phase.endFaults(null)
  if (stuckRequest !== undefined) return final.staysStuck(phase, stuckRequest) ? stuckRequest.rule : null
  const unmetWhenIdle = isIdleFirst ? awaitEndRules(cluster, phase, waitUs) : undefined
  if (scenario.idleRecovery === 'only') return unmetWhenIdle ?? null
  const isStalled = scenario.clients.length > 0 && final.check(phase) !== null
  const hasSucceeded = phase.workload.entries.some(({ outcome }) => outcome === 'ok')
  const awaitEndRulesAgain = (): string | null => (unmetWhenIdle === null ? null : awaitEndRules(cluster, phase, waitUs))
  const unmet = isStalled && hasSucceeded ? rules.brokenGuarantee('liveness') : awaitEndRulesAgain()
  if (unmet !== null) return unmet
  // The simulator confirms each candidate, so the control runs for a refusal are left to it.
  if (isStalled || (scenario.clients.length > 0 && final.checkEach(phase, () => false) !== null)) return 'recovers'
  return lacksProgress ? 'progress' : null
}

function awaitEndRules({ engine, rules }: TrialCluster, phase: EnginePhase, waitUs: number): string | null {
  const deadlineUs = phase.nowUs + waitUs
  for (let pollUs = POLL_US; ; pollUs *= 2) {
    const broken = engine.rules.brokenEndRule() ?? rules.brokenGuarantee('liveness')
    if (broken === null || phase.nowUs >= deadlineUs) return broken
    phase.advance(Math.min(pollUs, deadlineUs - phase.nowUs))
  }
}
