/** The values of a lock that `expect` can test: `holder` and `token`. */
import type { ResultFacts } from '../../protocol/machine.ts'
import type { ClusterInspector, SubjectSpec } from '../../protocol/mode.ts'
import { keySubject } from '../../protocol/mode-subjects.ts'

/** The answer when there is no leader. It differs from `none`, which would mean that the lock is free. */
export const NOBODY_LEADS = 'unknown: no leader'

/** `read` returns the lock's `token` and `holder`, and its `untilMs` and `atMs` if the store keeps a holder beyond its lease. */
export function lockSubjects(read: (cluster: ClusterInspector, lock: string) => Promise<ResultFacts | null>): readonly SubjectSpec[] {
  return [
    keySubject('holder', 'the client that holds a lock; none if it was released or its lease expired', async (cluster, lock) => {
      const facts = await read(cluster, lock)
      if (facts === null) return NOBODY_LEADS
      return Number(facts.untilMs) <= Number(facts.atMs) ? null : (facts.holder ?? null)
    }),
    keySubject(
      'token',
      'the newest fencing token issued for a lock; 0 if none',
      async (cluster, lock) => (await read(cluster, lock))?.token ?? NOBODY_LEADS,
    ),
  ]
}
