/** Decides whether the goal of a challenge is met. */

import { formatCycle, witnessTable } from '../../checkers/explain/verdict-format.ts'
import type { CommandScope } from '../../lab/context/command-context.ts'
import type { ClaimEvaluation } from '../../lab/expect/claim-evaluation.ts'
import { executeExpect } from '../../lab/expect/claim-wait.ts'
import { createEvaluator } from '../../lab/expect/expectation-evaluator.ts'
import { Refusal } from '../../lab/run/command-outcome.ts'
import type { Expectation } from '../../language/command-ast.ts'
import type { LabBlock } from '../../language/lab-file/lab-file-types.ts'
import type { Condition, Goal } from './result-types.ts'

export async function judgeGoal(scope: CommandScope, { steps }: LabBlock): Promise<Goal> {
  const conditions: Condition[] = []
  for (const { command, says, line } of steps) {
    if (command.name !== 'expect') continue
    const mayWait = conditions.every(({ holds }) => holds === true)
    const { holds, undecided, isVacant, actual, wanted, violated } = await evaluate({ ...scope, line }, command.expectation, mayWait)
    const verdict = violated === undefined ? undefined : scope.run.record.checked.get(violated)?.verdict
    const { claim, text } = command.expectation
    // The observation names only the first node of a set, although the claim holds on all.
    const holdsOnSet = holds && claim.kind === 'comparison' && 'nodes' in claim.fact && claim.fact.nodes !== null
    conditions.push({
      text: says ?? text,
      holds: undecided && !isVacant ? null : holds,
      actual: holdsOnSet ? text : (wanted ?? actual),
      isSelfEvident: holds && says !== undefined && claim.kind === 'comparison',
      witness: verdict === undefined ? [] : verdict.cycle === undefined ? witnessTable(verdict.witness) : formatCycle(verdict),
    })
  }
  const results = conditions.map(({ holds }) => holds)
  return { status: results.includes(false) ? 'unmet' : results.includes(null) ? 'unknown' : 'met', conditions }
}

/** A claim must hold now, so `within` has no effect. Only `for` lets time pass, and only if the claim holds and `mayWait` is set. */
async function evaluate(scope: CommandScope, expectation: Expectation, mayWait: boolean): Promise<ClaimEvaluation> {
  const { time } = expectation
  const forMs = time?.kind === 'for' ? time.ms : time?.steadyMs
  try {
    const now = await (await createEvaluator(scope, expectation))()
    if (!now.holds || forMs === undefined) return now
    if (!mayWait) return { ...now, holds: false, undecided: true }
    const { status, text = '' } = await executeExpect(scope, { ...expectation, time: { kind: 'for', ms: forMs } })
    return status === 'ok' ? now : { holds: false, undecided: status === 'unknown', actual: text }
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
    return { holds: false, undecided: true, actual: error.message }
  }
}

/** Names the first condition that keeps the goal from being met. */
export function whyUnmet({ conditions }: Goal): string {
  const open = conditions.find(({ holds }) => holds === false) ?? conditions.find(({ holds }) => holds === null)
  return open === undefined ? '' : `the goal needs "${open.text}", but ${open.actual}`
}
