import type { EndpointId } from '../../../../protocol/machine.ts'

/** The ids of the MapReduce coordinators: a single process, or a Raft group of three that tolerates one failure. */
export function coordinatorIds(deployment: 'one' | 'raft'): readonly EndpointId[] {
  return deployment === 'raft' ? ['q0', 'q1', 'q2'] : ['q0']
}
