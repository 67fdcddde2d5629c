/** Runs the checks of one `check` command, and tells the user while one of them has to wait. */

import type { Verdict } from '../../checkers/checker.ts'
import { withStallCheck } from '../application/stalled-work.ts'
import { announceWait } from '../checks/final-reads.ts'
import { checkRetryAdvice, judgeLiveCheck } from '../checks/mode-checks.ts'
import type { CheckPolicy } from '../run/check-policy.ts'
import type { Run } from '../run/run.ts'
import { runCheck } from './check-runner.ts'

export interface NamedVerdict {
  readonly name: string
  readonly verdict: Verdict
}

/**
 * Returns the verdicts in the order of `names`, which has the live checks first: the final reads of the others would trigger read repair.
 * Once the replicas are equal nothing is left to repair, so a live check that only awaits its quiet period runs last.
 */
export async function runChecks(run: Run, names: readonly string[], policy: CheckPolicy): Promise<readonly NamedVerdict[]> {
  const verdicts: NamedVerdict[] = []
  const deferred: { readonly name: string; readonly why: string }[] = []
  for (const name of withStallCheck(run, names)) {
    const now = checkRetryAdvice(run) === null ? await judgeLiveCheck(run, name) : undefined
    if (now?.equalNow === true) deferred.push({ name, why: now.why })
    else {
      if (now?.holds === false) announceWait(run, `${name}: ${now.why}`)
      verdicts.push({ name, verdict: await runCheck(run, name, policy) })
    }
  }
  if (deferred.length > 0 && verdicts.length > 0)
    run.events.emit('note', `so far: ${verdicts.map(({ name, verdict }) => `${name} is ${verdict.verdict}`).join(', ')}`)
  for (const { name, why } of deferred) {
    announceWait(run, `${name}: the replicas are equal, but ${why}`)
    verdicts.push({ name, verdict: await runCheck(run, name, policy) })
  }
  return verdicts.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name))
}
