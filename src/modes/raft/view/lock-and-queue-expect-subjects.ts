/** The lock and queue values that `expect` can test (`holder`, `token`, `jobs`), read directly from the leader's local store. */

import type { ResultFacts } from '../../../protocol/machine.ts'
import type { ClusterInspector, SubjectSpec } from '../../../protocol/mode.ts'
import { keySubject } from '../../../protocol/mode-subjects.ts'
import { lockSubjects, NOBODY_LEADS } from '../../shared/lock-subjects.ts'
import { findRaftLeader } from './cluster-view.ts'

async function inspectLeader(port: ClusterInspector, about: 'locks' | 'queues', key: string): Promise<ResultFacts | null> {
  const leader = findRaftLeader(port.nodes())
  const facts = leader === null ? null : await port.inspect(leader.id, { what: 'mode', about, args: { key } })
  return facts === null ? null : (facts as ResultFacts)
}

export const lockQueueSubjects: readonly SubjectSpec[] = [
  ...lockSubjects((port, key) => inspectLeader(port, 'locks', key)),
  keySubject(
    'jobs',
    'how many unfinished jobs a queue has',
    async (port, key) => (await inspectLeader(port, 'queues', key))?.jobs ?? NOBODY_LEADS,
  ),
]
