/** The profile of primary-backup replication for `chaos`. */
import type { Settings } from '../../protocol/mode.ts'
import type { ChaosProfile } from '../../protocol/mode-chaos.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'

const PROMOTE = 'promote backup timeout=5s'

export function primaryChaos({ failover }: Settings, nodes: number): ChaosProfile {
  return {
    // A lease tolerates a drift of 10 %.
    driftPercent: 5,
    checks: [INVARIANTS_CHECK],
    moments: ['appoints', 'compares-logs', 'was-replaced'],
    maintenance: nodes > 1 ? [{ command: PROMOTE }] : [],
    manualFailover: failover === 'manual' ? { promote: PROMOTE } : undefined,
    variations: [
      [{}, { 'keep-tail': '5' }],
      // Shorter timeouts fit more failovers into a round.
      [{}, { lease: '500ms', silence: '300ms', ping: '50ms' }, { lease: '1s', silence: '500ms' }],
    ],
  }
}
