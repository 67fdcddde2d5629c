/** Evaluates `expect recovered`: the load's clients are served again, steadily and through every copy of the application. */

import { appSpecOf } from '../../application/app-spec.ts'
import type { Expectation } from '../../language/command-ast.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { CommandScope } from '../context/command-context.ts'
import { hasCrashed } from '../run/application/app-supervisor.ts'
import { type CommandOutcome, fail, ok, Refusal, unknown } from '../run/command-outcome.ts'
import { firstIndexSince } from '../run/history-queries.ts'
import { httpServersOf } from '../run/http-servers.ts'
import type { Run } from '../run/run.ts'
import { changeAheadOf, EffectWatch } from './effect-watch.ts'
import { RecoveryWatch } from './recovery-watch.ts'
import { warnOfScheduledChange } from './warnings/stale-evidence.ts'

const POLL_MS = 50
/** How long no request may fail after the recovery. */
const STEADY_MS = 1_000

/** The time counts from this command, or from when the deployed copies are ready. With `not`, the expectation holds if the recovery does not come in that time. */
export async function expectRecovered(scope: CommandScope, expectation: Expectation): Promise<CommandOutcome> {
  const { run, session, signal } = scope
  const { not, time, text } = expectation
  const effect = EffectWatch.of(scope, expectation)
  const scheduled = changeAheadOf(scope, expectation, effect)
  const clients = await run.load.clients()
  if (clients.length === 0) throw new Refusal('the condition "recovered" needs a running load. Type "load start" before the fault')
  const ms = time?.ms ?? 0
  const isUninterrupted = time?.kind === 'for' && !not
  const startNs = run.clock.nowNs()
  const allowedNs = ms * (not ? 1 : session.patience) * 1e6
  const readyByNs = startNs + (appSpecOf(run.settings)?.withinMs ?? 0) * 1e6
  let deadlineNs = startNs + allowedNs
  const steadyNs = (isUninterrupted ? ms : (time?.steadyMs ?? STEADY_MS)) * 1e6
  const watch = new RecoveryWatch(clients, run.mode.data?.http?.write)
  let at: number | undefined
  let hasWaitedForEffect = false
  while (!signal.aborted && run.load.running && !run.history.recorder.full) {
    const history = run.history.events()
    const knownNs = run.history.recorder.completeUpToNs
    if (knownNs >= startNs) {
      if (at === undefined) {
        at = firstIndexSince(history, startNs)
        watch.addOpenRequests(history, at)
      }
      for (; at < history.length; at++) watch.add(history.eventAt(at))
    }
    if (!isUninterrupted && awaitsDeployedCopy(run)) deadlineNs = Math.min(run.clock.nowNs(), readyByNs) + allowedNs
    const servers = serversInService(run)
    const recoveredNs = watch.recoveredNs(servers)
    // `for` sets no deadline for an answer: each request that began in its time has its own timeout.
    const isUnserved = isUninterrupted ? !Number.isFinite(recoveredNs) && !watch.hasOpenRequest(deadlineNs) : recoveredNs > deadlineNs
    if ((isUnserved && knownNs > deadlineNs) || (isUninterrupted && watch.hasFailed)) {
      const exited = run.processViews().filter(({ id, state }) => state === 'dead' && servers.includes(id))
      if (exited.length === 0 && watch.doubt !== null) return unknown('expected', `${text}, but ${watch.doubt}`)
      const { reason, request } = (isUninterrupted ? watch.explainFailure() : null) ?? watch.explain(servers, knownNs)
      const why = [...exited.map(({ id }) => `${id} has exited`), reason].join('; ')
      run.application.state.areWritesUnserved = true
      if (not) return { ...ok(), note: `as expected: ${why}` }
      return { ...fail('expected', `${text}, but ${why}`), ...(request !== undefined && { facts: request }) }
    }
    const isSteady = watch.isSteady(servers, recoveredNs + steadyNs)
    // Without a failure, the outage may still lie ahead.
    if (isSteady && !watch.hasFailed && effect !== null && (effect.isOpen || (hasWaitedForEffect && watch.hasOpenRequest(effect.endNs)))) {
      hasWaitedForEffect = true
      watch.noteOverdueRequests(knownNs)
    } else if (isSteady) {
      run.application.state.areWritesUnserved = false
      const after = `after ${((recoveredNs - startNs) / 1e9).toFixed(1)}s`
      if (not) return fail('expected', `${text}, but it recovered ${after}`)
      if (scheduled !== null && run.record.changes.scheduled.includes(scheduled)) warnOfScheduledChange(scope, expectation, scheduled)
      const outcome = { ...ok(), note: `recovered ${after}` }
      return hasWaitedForEffect && effect !== null ? effect.explain(outcome) : outcome
    }
    await run.clock.delay(POLL_MS, signal)
  }
  const why = signal.aborted
    ? 'the wait was cancelled'
    : run.load.running
      ? 'the history is full, so no more operations are recorded'
      : 'the load was stopped'
  return unknown('interrupted', `${text}: ${why}`)
}

function awaitsDeployedCopy(run: Run): boolean {
  return run.processViews().some(({ id, state }) => state !== 'live' && run.application.supervisor.isDeploying(id))
}

/** Returns the copies of the application that must answer: all but those that the user has taken out. One that crashed or is being deployed counts. */
function serversInService(run: Run): readonly EndpointId[] {
  const workload = run.mode.data?.http
  if (workload?.isApplication !== true) return []
  return httpServersOf(run, workload).flatMap(({ id, state }) =>
    state === 'live' || hasCrashed(run, id) || run.application.supervisor.isDeploying(id) ? [id] : [],
  )
}
