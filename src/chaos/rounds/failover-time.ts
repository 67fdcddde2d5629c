/** Settles the failover time before the rounds, and tells the user how long a round will take. */
import { formatDuration, formatRoughDuration } from '../../util/units.ts'
import { type ChaosPlan, ownClusterOptions, type Print, withChoices } from '../plan.ts'
import type { Reaction } from './failover-measurement.ts'
import { knowsLeaders, roundAsGiven } from './round.ts'
import { plannedRoundMs } from './round-lab.ts'
import { LONG_TURNS_MS, lacksLongFaults, longFaults } from './timed-parts.ts'

const REACTIONS: Readonly<Record<Reaction['kind'], string>> = {
  leader: 'another node had taken over',
  service: 'the other nodes served again',
  probe: 'a probe changed its answer',
  outage: 'the servers had stopped serving',
}

/** Resolves to the plan, with the failover time if that had to be measured. Throws UsageError for an invalid round. */
export async function withFailoverTime(plan: ChaosPlan, print: Print, signal: AbortSignal): Promise<ChaosPlan | 'interrupted'> {
  if (plan.rounds === 0) return plan
  const given = roundAsGiven(plan.spec)
  if (lacksLongFaults(given)) print(['None of the chosen kinds of fault can outlast the failover time, so a round can fail, but not pass.'])
  if (longFaults(given).length === 0) return plan
  let { spec } = plan
  if (given.holdMs === undefined) {
    if (given.limits.profile.needsFailoverTime !== true) return plan
    const failoverMs = await measure(plan, print, signal)
    if (failoverMs === 'interrupted') return failoverMs
    spec = withChoices(spec, { failoverMs })
  }
  const { holdMs = 0, mode, nodes } = roundAsGiven(spec)
  const least = formatRoughDuration(plannedRoundMs(spec) / 1000)
  print([`The long faults last ${formatDuration(holdMs)}. A round takes at least ${least}, and longer if the nodes recover slowly.`])
  if (!knowsLeaders(mode) && holdMs * nodes > LONG_TURNS_MS)
    print(['Without a leader probe, the long faults of one round may miss the leader. Each round takes other nodes.'])
  return { ...plan, spec }
}

async function measure(plan: ChaosPlan, print: Print, signal: AbortSignal): Promise<number | 'interrupted'> {
  const { MEASUREMENT_LIMIT_MS, measureFailover } = await import('./failover-measurement.ts')
  const { clusterProblem } = await import('../own-cluster.ts')
  const options = ownClusterOptions(plan)
  const limit = formatDuration(MEASUREMENT_LIMIT_MS)
  print([`Measuring the failover time: one node is cut off until something reacts, for up to ${limit}.`])
  const reaction = await measureFailover(options, roundAsGiven(plan.spec), signal).catch((error: unknown) =>
    signal.aborted ? null : clusterProblem(error),
  )
  if (signal.aborted) return 'interrupted'
  if (reaction !== null && 'why' in reaction) {
    print([`The rounds assume ${limit}, since ${reaction.why}.`])
    return MEASUREMENT_LIMIT_MS
  }
  if (reaction === null) {
    print([`Nothing reacted, so the rounds assume ${limit}. To skip this step, put the service's longest timeout in its file, as in:`])
    print([`  failover-time: ${limit}`])
    return MEASUREMENT_LIMIT_MS
  }
  const { kind, victim, afterMs } = reaction
  const failoverMs = Math.max(1, Math.ceil(afterMs / 1000)) * 1000
  print([`${(afterMs / 1000).toFixed(1)} s after ${victim} was cut off, ${REACTIONS[kind]}. To skip this step, add to the service file:`])
  print([`  failover-time: ${formatDuration(failoverMs)}`])
  print(['This is its first reaction. If it has a longer timeout too, test that with --extra-fault, or in a hunt with --for.'])
  return failoverMs
}
