/** Warns about a claim on health that has held only by what the lab derives from the faults, and by nothing that the cluster did. */

import type { Assumption } from '../../cluster/health/limit-evidence.ts'
import { FLICKER_NS } from '../../events/health-intervals.ts'
import { abortableDelay, type CommandScope, noteAddedWait } from '../commands/command-context.ts'
import { holdsIn } from '../expect/health-expectation.ts'
import type { Expectation } from '../language/command-ast.ts'
import { mayAddWait } from '../run/lab-timers.ts'

const POLL_MS = 20

/** Call after the expectation has passed. Waits while the probe may still confirm it, since the next command may end the fault. */
export async function warnIfOnlyPredicted(scope: CommandScope, expectation: Expectation): Promise<void> {
  const { run, signal } = scope
  const startNs = run.clock.nowNs()
  const isInTime = (): boolean => run.clock.speed > 0 && run.clock.nowNs() - startNs < run.health.detectionMs * 1e6
  while (!signal.aborted && mayProbeConfirm(scope, expectation) && isInTime() && mayAddWait(run)) await abortableDelay(POLL_MS, signal)
  noteAddedWait(scope, startNs)
  awaitConfirmation(scope, expectation)
  warnIfUnprobed(scope, expectation)
}

/** Without a probe, only the clients' operations can show that a cluster serves under a fault. */
function warnIfUnprobed({ run: { mode, health }, session, line }: CommandScope, expectation: Expectation): void {
  const deniesOutage = expectation.not && holdsIn(expectation, 'degraded') && holdsIn(expectation, 'healthy')
  if (!deniesOutage || mode.health.serviceProbe !== 'none' || health.observed.state === 'healthy' || health.areClientsServed) return
  const message = `"${expectation.text}" is not confirmed, because there is no probe. Put a request before it that succeeds under this fault`
  session.warn({ code: 'unconfirmed-health', message, ...(line !== undefined && { line }) })
}

/** Call with each evaluation of an `always` rule. */
export function noteAssumptions(scope: CommandScope, expectation: Expectation): void {
  if (!mayProbeConfirm(scope, expectation)) awaitConfirmation(scope, expectation)
}

/** The warning is given at the end, so that an operation after the claim can still confirm it. */
function awaitConfirmation(scope: CommandScope, expectation: Expectation): void {
  const { session, line } = scope
  for (const assumption of assumptionsOf(scope, expectation)) {
    const message =
      `"${expectation.text}" holds only by the lab's prediction (${assumption.why}), and no operation has confirmed it. ` +
      'Add one that fails under this fault, without via=, options or a timeout under 1s'
    session.unusedNames.await({ assumption }, { code: 'unconfirmed-health', message, ...(line !== undefined && { line }) })
  }
}

/** Returns the unconfirmed assumptions without which the expectation would not hold. */
function assumptionsOf({ run, session }: CommandScope, expectation: Expectation): readonly Assumption[] {
  const { claim, not } = expectation
  const { health } = run
  if (claim.kind === 'comparison') {
    const { operand, op } = claim
    if (operand.kind !== 'ribbon') return []
    const isShown = ({ fromNs, toNs }: Assumption): boolean => (toNs ?? run.clock.nowNs()) - Math.max(fromNs, session.markNs) >= FLICKER_NS
    const isNeeded = ({ state }: Assumption): boolean => operand.states.includes(state) === ((op === '=') !== not)
    return health.assumptions.filter((assumption) => !assumption.isConfirmed && isShown(assumption) && isNeeded(assumption))
  }
  const current = health.assumptions.at(-1)
  if (current === undefined || current.toNs !== null || current.isConfirmed) return []
  return holdsIn(expectation, current.state) && !holdsIn(expectation, health.seenState) ? [current] : []
}

function mayProbeConfirm(scope: CommandScope, expectation: Expectation): boolean {
  return scope.run.health.pendingProbeStates.some((state) => holdsIn(expectation, state)) && assumptionsOf(scope, expectation).length > 0
}
