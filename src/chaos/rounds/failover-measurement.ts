/** Finds out how long a service takes to react to a silent node, on a cluster of its own. */

import { leadersOf, waitUntil } from '../../lab/context/cluster-roles.ts'
import { OtherSideWatch } from '../../lab/nemesis/auto/other-side-watch.ts'
import type { Run } from '../../lab/run/run.ts'
import type { RunOptions } from '../../lab/run/run-options.ts'
import { commandParts, printCommand } from '../../language/command-parts.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { onOwnCluster } from '../own-cluster.ts'
import { knowsLeaders, type Round } from './round.ts'
import { requestTimeoutMs } from './round-distance.ts'
import { measurementLoad } from './round-load.ts'
import { labSubject, waitSeconds } from './round-recovery.ts'

/** Longer than the slowest common default, which is Erlang's failure detector with up to 75 s. */
export const MEASUREMENT_LIMIT_MS = 90_000
/** Distances between zones may raise it. */
export const CLIENT_TIMEOUT_MS = 2_000
/** In this many of its timeouts a blocked client gives up twice. A state of the clients or of a probe counts once it has lasted as long. */
const STEADY_TIMEOUTS = 2.5
const FIRST_SUCCESSES = 20

export interface Reaction {
  readonly kind: 'leader' | 'service' | 'probe' | 'outage'
  readonly victim: EndpointId
  readonly afterMs: number
}

/** Resolves to null if nothing has reacted within the limit. Rejects as `onOwnCluster` does. */
export async function measureFailover(options: RunOptions, round: Round, signal: AbortSignal): Promise<Reaction | null> {
  const timeoutMs = requestTimeoutMs(round, CLIENT_TIMEOUT_MS)
  const waitMs = waitSeconds(round) * 1000
  return onOwnCluster(options, signal, async ({ run }, execute) => {
    await execute(measurementLoad(round, timeoutMs))
    await execute(`expect ${labSubject(run.mode, 'acked')} >= ${FIRST_SUCCESSES} within ${waitSeconds(round)}s`)
    const [leader] = await steadyLeaders(run, timeoutMs, waitMs, signal)
    const victims = leader === undefined ? run.cluster.ids : [leader]
    for (const victim of victims) {
      const others = run.plan.endpoints.filter((id) => id !== victim && !run.cluster.helperIds.includes(id))
      await execute(printCommand(commandParts('partition', { sides: [[victim], others] })))
      const reaction = await awaitReaction(run, victim, victim === victims.at(-1), timeoutMs, signal)
      if (reaction !== 'unneeded') return reaction
      await execute('heal')
      // A probe that recovers from this cut would pass for a reaction to the next.
      await run.clock.delay(timeoutMs, signal)
      await waitUntil(run, () => run.health.healthy, waitMs, signal)
    }
    return null
  })
}

/** A leader that the lab learns of only after the cut would pass for a successor. */
async function steadyLeaders(run: Run, steadyMs: number, waitMs: number, signal: AbortSignal): Promise<EndpointId[]> {
  let last = { leaders: '', sinceMs: 0 }
  const isSteady = (): boolean => {
    const leaders = leadersOf(run).join()
    if (leaders !== last.leaders) last = { leaders, sinceMs: run.clock.nowMs() }
    return leaders !== '' && run.clock.nowMs() - last.sinceMs >= steadyMs
  }
  if (knowsLeaders(run.mode)) await waitUntil(run, isSteady, waitMs, signal)
  return leadersOf(run)
}

/**
 * A probe that needs a quorum may fail long before the service reacts, and a new leader may serve only long after its election, as
 * MongoDB's does. So the wait goes on while a later reaction is due. Unless the victim is the last candidate, it is `unneeded` if the
 * others serve without it.
 */
export async function awaitReaction(
  run: Run,
  victim: EndpointId,
  isLast: boolean,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Reaction | 'unneeded' | null> {
  const steadyMs = STEADY_TIMEOUTS * timeoutMs
  const beganMs = run.clock.nowMs()
  const elapsedMs = (): number => run.clock.nowMs() - beganMs
  const leaders = leadersOf(run)
  const probes = (): string => `${leadersOf(run)}/${run.health.answering}`
  const probesBefore = probes()
  const otherSide = new OtherSideWatch(run, victim)
  let probeChangeMs: number | null = null
  let lastChange = { probes: probesBefore, ms: 0 }
  let successorMs: number | null = null
  const isSteadySince = (ms: number | null): boolean => ms !== null && elapsedMs() - ms >= steadyMs && !otherSide.isDisturbed
  const isSettled = (): boolean => {
    probeChangeMs = probes() === probesBefore ? null : (probeChangeMs ?? elapsedMs())
    if (probes() !== lastChange.probes) lastChange = { probes: probes(), ms: elapsedMs() }
    if (leadersOf(run).some((id) => !leaders.includes(id))) successorMs ??= elapsedMs()
    if (otherSide.returnedAfterMs(steadyMs) !== null) return true
    if (!isLast) return isSteadySince(0)
    return isSteadySince(leaders.length > 0 ? successorMs : probeChangeMs)
  }
  await waitUntil(run, isSettled, MEASUREMENT_LIMIT_MS, signal)
  otherSide.close()
  const returnedMs = otherSide.returnedAfterMs(steadyMs)
  if (successorMs !== null) return { kind: 'leader', victim, afterMs: Math.max(successorMs, returnedMs ?? 0) }
  if (returnedMs !== null) return { kind: 'service', victim, afterMs: returnedMs }
  if (!isLast && !otherSide.isDisturbed) return 'unneeded'
  if (isSteadySince(probeChangeMs)) return { kind: 'probe', victim, afterMs: probeChangeMs ?? 0 }
  // A probe that fails from the cut on only needs the victim, and shows no timeout of the service.
  const hasStopped = probeChangeMs !== null && lastChange.ms >= steadyMs
  return hasStopped ? { kind: 'outage', victim, afterMs: lastChange.ms } : null
}
