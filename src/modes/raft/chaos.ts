/** Raft's profile for `chaos`. */
import type { Settings } from '../../protocol/mode.ts'
import type { ChaosProfile } from '../../protocol/mode-chaos.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'

/** The defaults take a snapshot only after minutes of a round's load. Small chunks spread one over several messages. */
export const SNAPSHOT_VARIATIONS: readonly Settings[] = [
  { 'snapshot-after': '10', 'keep-tail': '2', 'batch-size': '256b' },
  { 'snapshot-after': '30', 'keep-tail': '5' },
  {},
]

export const RAFT_MOMENTS: readonly string[] = ['snapshot-taken', 'snapshot-sent', 'snapshot-installed']

export function raftChaos(settings: Settings, nodes: number): ChaosProfile {
  return {
    survivesWipe: nodes >= 3,
    // A lease is safe while the drift stays within the part of the election timeout that it leaves unused.
    driftPercent: Math.floor(0.75 * (100 - Number(settings['lease-percent']))),
    checks: [INVARIANTS_CHECK],
    moments: [...RAFT_MOMENTS, 'election-started', 'members-changed', 'transfer-began'],
    maintenance: nodes > 1 ? [{ command: 'transfer follower timeout=3s' }] : [],
    variations: [
      SNAPSHOT_VARIATIONS,
      // Similar timeouts make candidates compete.
      [{}, { election: '300ms-360ms' }],
      // The extensions of the dissertation only improve availability.
      [{}, { 'pre-vote': 'off', 'check-quorum': 'off', 'lease-refusal': 'off' }],
    ],
  }
}
