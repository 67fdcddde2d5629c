/** Evaluates `healthy`, `degraded` and `unhealthy` in `expect` and `always`. */

import type { Expectation } from '../../language/command-ast.ts'
import type { HealthState } from '../../protocol/mode.ts'
import type { CommandScope } from '../context/command-context.ts'
import { effectTimeMs } from '../run/effect-time.ts'
import type { ClaimEvaluation } from './claim-evaluation.ts'

const NOT_KNOWN_YET: ClaimEvaluation = {
  holds: false,
  undecided: true,
  early: true,
  actual: 'the health is not known yet, because some nodes have not answered since the last fault',
}

/** The result is that of the claim without its `not`. A claim holds only if it is true of every state that the cluster may be in. */
export function evaluateHealth(run: CommandScope['run'], wanted: HealthState, { not }: Pick<Expectation, 'not'>): ClaimEvaluation {
  const { health } = run
  const { state, why } = health.observed
  if (state === 'healthy' && !health.healthy) return NOT_KNOWN_YET
  const satisfies = (candidate: HealthState): boolean => (candidate === wanted) !== not
  if (satisfies(state) && !health.possibleStates.every(satisfies)) return NOT_KNOWN_YET
  const holds = state === wanted
  // An outage that a lab has waited for belongs in its timeline, even if the next command ends it at once.
  if (holds && state === 'unhealthy' && health.predicted.state === state) health.timeline.keepCurrent()
  const isFailureUnnoticed = health.isFailureUnnoticed && !satisfies('healthy') && health.sinceChangeMs < effectTimeMs(run)
  return { holds, undecided: false, isFailureUnnoticed, actual: `it is ${state}: ${why}` }
}

/** Whether the expectation is a claim on health that is true in this state. */
export function holdsIn({ claim, not }: Expectation, state: HealthState): boolean {
  return claim.kind === 'statement' && claim.statement.kind === 'health' && (claim.statement.state === state) !== not
}

/** A health state that lasts less than this is ignored, as it is in the health timeline. */
const MIN_HEALTH_STATE_MS = 1_000

/**
 * If the predicted health would decide the claim otherwise than the observed health, marks the result as undecided until that state has lasted
 * `MIN_HEALTH_STATE_MS`. A busy host can cause such a difference briefly.
 */
export function debounceHealth({ run }: CommandScope, expectation: Expectation, evaluation: ClaimEvaluation): ClaimEvaluation {
  const { claim } = expectation
  if (claim.kind !== 'statement' || claim.statement.kind !== 'health' || evaluation.undecided) return evaluation
  const { observed, predicted } = run.health
  if (predicted.uncertain || holdsIn(expectation, predicted.state) === holdsIn(expectation, observed.state)) return evaluation
  if (run.clock.nowNs() - observed.since >= MIN_HEALTH_STATE_MS * 1e6) return evaluation
  return { ...NOT_KNOWN_YET, actual: `${evaluation.actual}, but only briefly; the state expected with these faults is ${predicted.state}` }
}
