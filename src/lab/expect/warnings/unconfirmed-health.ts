/** Follows the claims on health that have held only by what the lab derives from the faults, and tests them with a write. */

import type { Assumption } from '../../../cluster/health/limit-evidence.ts'
import { FLICKER_NS } from '../../../events/health-intervals.ts'
import { finalReadClients } from '../../../history/final-read-clients.ts'
import type { Expectation } from '../../../language/command-ast.ts'
import { HEALTH_STATES } from '../../../protocol/cluster-view.ts'
import { isOwnOperation } from '../../../protocol/mode-commands.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../../protocol/time.ts'
import { periodsNeededByState, periodsNeededByTimeline } from '../../../verdict/assumed-health.ts'
import { abortableDelay, type CommandScope, noteAddedWait } from '../../context/command-context.ts'
import { activeTimers } from '../../run/active-faults.ts'
import { mayAddWait } from '../../run/lab-timers.ts'
import type { AssumedClaim } from '../../session/session.ts'
import { holdsIn } from '../health-expectation.ts'

type Scope = Pick<CommandScope, 'run' | 'session'>

const POLL_MS = 20
const [LAB_CLIENT = ''] = finalReadClients
/** The write is not in the history, so it needs a key that no client uses. */
const WRITE_PROBE_KEY = 'splitbrain-health'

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
  session.warn({ code: 'stale-evidence', message, ...(line !== undefined && { line }) })
}

/** Call with each evaluation of an `always` rule. */
export function noteAssumptions(scope: CommandScope, expectation: Expectation): void {
  if (!mayProbeConfirm(scope, expectation)) awaitConfirmation(scope, expectation)
}

/** A request of the lab's own text may still confirm the claim, so the lab sends none yet. */
function awaitConfirmation(scope: CommandScope, expectation: Expectation): void {
  const { session, line } = scope
  const { text } = expectation
  for (const assumption of assumptionsOf(scope, expectation).filter(({ isPrediction }) => isPrediction))
    session.assumedClaims.set(`${line} ${text} ${assumption.fromNs}`, { assumption, text, line })
}

/**
 * Sends a write if a claim still rests on the prediction that writes fail. Call it before the fault ends. A write halts a node whose disk
 * is full or failing, so such a disk is tried only if the repair restarts nodes.
 */
export async function testAssumedClaims({ run, session }: Scope, { restartsNodes }: { readonly restartsNodes: boolean }): Promise<void> {
  await session.trialWrite
  const claims = testableClaims({ run, session }, restartsNodes)
  if (claims.length === 0) return
  const hasSucceeded = await tryWrite(run)
  for (const { assumption } of claims) assumption.isConfirmed = true
  for (const { text, line, assumption } of hasSucceeded ? claims : []) {
    const why = `held only by the lab's prediction (${assumption.why}), but a write succeeded under the same faults`
    session.refutedClaims.push({ text, line, why })
  }
}

/**
 * Call it before a command that waits. An outage that ends by a failover or by `for=` would be over before the next repair. So the write
 * is sent beside that command. Its success refutes nothing, since the outage may have just ended.
 */
export function testTemporaryOutage({ run, session }: Scope): void {
  if (session.trialWrite !== null || session.assumedClaims.size === 0) return
  const mayEnd = run.health.predicted.uncertain || activeTimers(run.injected.timedFaults).length > 0
  if (!mayEnd) return
  const claims = testableClaims({ run, session }, false)
  if (claims.length === 0) return
  const confirm = (hasSucceeded: boolean): void => {
    for (const { assumption } of claims) assumption.isConfirmed ||= !hasSucceeded
  }
  session.trialWrite = tryWrite(run)
    // The write is rejected only if the cluster closes, and the claims then stay unconfirmed.
    .then(confirm, () => {})
    .finally(() => {
      session.trialWrite = null
    })
}

function testableClaims({ run, session }: Scope, restartsNodes: boolean): readonly AssumedClaim[] {
  const claims = [...session.assumedClaims.values()].filter(({ assumption }) => !assumption.isConfirmed && assumption.toNs === null)
  const canWrite = run.mode.operations.includes('put') && !isOwnOperation(run.mode, 'put') && run.clock.speed > 0
  if (claims.length === 0 || !canWrite) return []
  const mayHalt = run.processViews().some(({ id }) => run.cluster.diskOf(id).full || run.cluster.diskOf(id).fail)
  return mayHalt && !restartsNodes ? [] : claims
}

async function tryWrite(run: Scope['run']): Promise<boolean> {
  const client = await run.client(LAB_CLIENT)
  const write = { f: 'put', key: WRITE_PROBE_KEY, value: '1', timeoutMs: DEFAULT_OPERATION_TIMEOUT_MS }
  const { outcome } = await client.invoke(write, { recorded: false })
  return outcome === 'ok'
}

/** Returns the unconfirmed assumptions without which the expectation would not hold. */
function assumptionsOf({ run, session }: CommandScope, expectation: Expectation): readonly Assumption[] {
  const { claim, not } = expectation
  const { health } = run
  if (claim.kind !== 'comparison') {
    const states = HEALTH_STATES.filter((state) => holdsIn(expectation, state))
    return periodsNeededByState(health.assumptions, states, health.seenState)
  }
  const { operand, op } = claim
  if (operand.kind !== 'ribbon' || health.assumptions.every(({ isConfirmed }) => isConfirmed)) return []
  const timeline = { fromNs: session.markNs, toNs: run.clock.nowNs(), shortestNs: FLICKER_NS }
  return periodsNeededByTimeline(health.assumptions, { states: operand.states, isDenial: (op === '=') === not }, timeline)
}

function mayProbeConfirm(scope: CommandScope, expectation: Expectation): boolean {
  return scope.run.health.pendingProbeStates.some((state) => holdsIn(expectation, state)) && assumptionsOf(scope, expectation).length > 0
}
