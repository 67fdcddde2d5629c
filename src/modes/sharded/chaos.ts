/** The profile of sharded mode for `chaos`. */
import type { Settings } from '../../protocol/mode.ts'
import type { ChaosProfile } from '../../protocol/mode-chaos.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import { RAFT_MOMENTS, SNAPSHOT_VARIATIONS } from '../raft/chaos.ts'

export function shardedChaos({ groups, replicas, isolation }: Settings): ChaosProfile {
  const names = Array.from({ length: Number(groups) }, (_, index) => `g${index + 1}`)
  return {
    ...(isolation === 'strict' && { excluded: { clock: 'isolation=strict needs clocks within the setting "uncertainty"' } }),
    survivesWipe: Number(replicas) >= 3,
    checks: [INVARIANTS_CHECK],
    moments: [...RAFT_MOMENTS, 'moves', 'txn-wounded'],
    maintenance: names.length < 2 ? [] : names.map((name) => ({ command: `drain ${name} timeout=10s`, undo: `add ${name} timeout=10s` })),
    variations: [SNAPSHOT_VARIATIONS],
    mixes: ['get:45,put:20,append:20,cas:5,del:2', 'txn', 'pay:60,txn:20,get:10,append:10'],
  }
}
