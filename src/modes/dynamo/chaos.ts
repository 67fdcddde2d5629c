/** Dynamo's profile for `chaos`. */
import type { Settings } from '../../protocol/mode.ts'
import type { ChaosProfile } from '../../protocol/mode-chaos.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'

export function dynamoChaos({ w, durability }: Settings): ChaosProfile {
  return {
    survivesWipe: Number(w) >= 2 && durability === 'all',
    driftPercent: 10,
    checks: [INVARIANTS_CHECK],
    moments: ['hints-kept', 'hints-delivered', 'handed-over', 'arrived', 'map'],
    variations: [
      [{}, { 'clean-at': '4kb' }],
      [{}, { 'anti-entropy-every': '1s' }],
      [{}, {}, { detector: 'swim' }],
    ],
  }
}
