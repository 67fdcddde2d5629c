/** Runs a mode's own checks of the history before `save`, since only they know whether the session's requests give them anything to judge. */

import { ownChecksOf } from '../../protocol/mode-checks.ts'
import { checkRetryAdvice } from '../checks/mode-checks.ts'
import { type CommandScope, policyOfScope } from '../context/command-context.ts'
import { judgeUnrecorded } from '../expect/check-runner.ts'

export interface ChecksBeforeSave {
  readonly idle: readonly string[]
  /** The violations that the user has not seen. The saved lab does not state them, and so fails. */
  readonly violated: readonly string[]
}

export async function runChecksBeforeSave(scope: CommandScope): Promise<ChecksBeforeSave> {
  const { run } = scope
  const [idle, violated]: [string[], string[]] = [[], []]
  for (const { name, reads } of ownChecksOf(run.mode)) {
    if (reads === 'states' || run.record.checked.get(name)?.verdict.verdict === 'invalid') continue
    const { verdict } = await judgeUnrecorded(run, name, run.clock.speed < 1 ? 'history-only' : policyOfScope(scope))
    if (verdict === 'invalid') violated.push(name)
    // Under a fault, a check may be undecided although the lab's end would decide it.
    if (verdict === 'unknown' && checkRetryAdvice(run) === null) idle.push(name)
  }
  return { idle, violated }
}
