/** Goes on watching a claim for which the lab could not wait. If the change then refutes it, the lab does not pass. */

import type { Expectation } from '../../language/command-ast.ts'
import { abortableDelay, type CommandScope } from '../context/command-context.ts'
import type { ClaimEvaluation, ClaimEvaluator } from './claim-evaluation.ts'
import type { EffectWatch } from './effect-watch.ts'
import { warnOfStaleEvidence } from './warnings/stale-evidence.ts'

export interface WatchedClaim {
  readonly scope: CommandScope
  readonly expectation: Expectation
  readonly evaluate: ClaimEvaluator
  readonly pollMs: number
  /** The time in which a claim that has stopped holding may become true again. */
  readonly withinMs: number
}

/** `heldBefore` is null if the claim may itself be a passing effect of the change. Its end then costs the verdict, but is no failure. */
export function continueWatch(claim: WatchedClaim, watch: EffectWatch, heldBefore: true | null): void {
  const { scope, expectation } = claim
  const { session, line } = scope
  if (!session.isTest || !watch.mayContinue) return
  const { text } = expectation
  session.continuedWatches.start(async (signal) => {
    // A claim cannot be evaluated once the cluster has closed.
    const refutation = await findRefutation(claim, watch, AbortSignal.any([signal, scope.run.ending])).catch(() => null)
    if (refutation === null) return
    const why = `held only until "${watch.change.text}" had its effect, and then ${refutation.actual}. To claim just the moment before, add "for 10ms"`
    if (heldBefore === null) warnOfStaleEvidence(scope, `"${text}" ${why}`)
    else session.refutedClaims.push({ text, line, why })
  })
}

/** Returns the last evaluation, if the claim is false when its time is over or the lab turns to something else. */
async function findRefutation(claim: WatchedClaim, watch: EffectWatch, signal: AbortSignal): Promise<ClaimEvaluation | null> {
  const { scope, expectation, evaluate, pollMs, withinMs } = claim
  const { run, session } = scope
  const markNs = session.mark.ns
  const isOver = (): boolean => signal.aborted || watch.isOvertaken || (session.mark.ns !== markNs && countsFromMark(expectation))
  let broken: { readonly evaluation: ClaimEvaluation; readonly sinceMs: number } | null = null
  while (broken === null ? watch.mayContinue : run.clock.speed >= 1 && run.clock.nowMs() - broken.sinceMs < withinMs) {
    await abortableDelay(pollMs, signal)
    if (isOver()) break
    const evaluation = await evaluate()
    if (isOver()) break
    const sinceMs: number = broken?.sinceMs ?? run.clock.nowMs()
    broken = evaluation.holds || evaluation.undecided ? null : { evaluation, sinceMs }
  }
  return broken?.evaluation ?? null
}

function countsFromMark({ claim }: Expectation): boolean {
  return claim.kind === 'comparison' && claim.fact.kind !== 'mode' && claim.fact.kind !== 'local'
}
