import type { EndpointId } from '../../../../protocol/machine.ts'

export function coordinatorIds(deployment: 'one' | 'raft'): readonly EndpointId[] {
  return deployment === 'raft' ? ['q0', 'q1', 'q2'] : ['q0']
}
