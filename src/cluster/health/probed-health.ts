/** Says what the probe and the nodes' own reports show. The probe only reads, so no reason here speaks of clients. */
import { abbreviateIds } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { HealthConcern } from '../../protocol/mode.ts'
import type { ProbedHealth } from './health-rules.ts'

/** How long a probe reply counts as recent. It is longer than an election, so that a leader change is not an outage. */
export const ANSWER_WINDOW_MS = 2_000
/** If the faults explain it, this much silence of all nodes is an outage. The health timeline omits only shorter states. */
const EXPECTED_OUTAGE_MS = 1_000
/** Minimum interval between probes. Each costs about a dozen datagrams, which can overload many nodes on few cores. */
export const MIN_PROBE_INTERVAL_MS = 40
/** A reply counts as recent for at least this multiple of the time it takes to probe every node once. */
const WINDOW_ROUNDS = 4 / 3

export interface ProbeView {
  readonly nowMs: number
  readonly members: readonly EndpointId[]
  readonly helpers: readonly HelperView[]
  /** The processes that are dead, paused or restarting. */
  readonly down?: readonly EndpointId[]
  /** The time of the last probe reply through each node or proxy. Those that have not replied since they started are absent. */
  readonly answeredMs: ReadonlyMap<EndpointId, number>
  /** Nodes whose last reply was to a probe sent before the latest fault or repair. */
  readonly unproven?: readonly EndpointId[]
  /** The nodes of `unproven` that are behind a cut link. They count as silent before the answer window has passed. */
  readonly cutOff?: readonly EndpointId[]
  /** Problems that the nodes report themselves, from `ModeHealth.summarize`. */
  readonly concern: HealthConcern
  /** Whether the active faults certainly allow no service. */
  readonly expectsOutage?: boolean
}

export interface HelperView {
  readonly id: EndpointId
  readonly up: boolean
  /** The nodes that this proxy's links reach in time. Default: all. */
  readonly reaches?: readonly EndpointId[]
}

export function answerWindowMs(nodes: number): number {
  return Math.max(ANSWER_WINDOW_MS, WINDOW_ROUNDS * MIN_PROBE_INTERVAL_MS * nodes)
}

export function classifyNodes(view: ProbeView): ProbedHealth {
  const { nowMs, members, helpers, down = [], answeredMs, unproven = [], concern } = view
  if (members.every((id) => down.includes(id))) return { state: 'unhealthy', why: 'no node is up' }
  if (helpers.length > 0 && !helpers.some(({ up }) => up))
    return { state: 'unhealthy', why: `${helpers[0]?.id} is down: no node is reachable` }
  const windowMs = answerWindowMs(members.length)
  const silenceMs = (id: EndpointId): number => nowMs - (answeredMs.get(id) ?? Number.NEGATIVE_INFINITY)
  const silent = members.filter((id) => silenceMs(id) > windowMs || view.cutOff?.includes(id))
  if (answeredMs.size === 0) return { state: 'unhealthy', why: "no answer to the lab's reads yet" }
  if (silent.length === members.length)
    return { state: 'unhealthy', why: `no answer to the lab's reads in ${Math.round(windowMs / 1000)} s` }
  if (view.expectsOutage === true && members.every((id) => silenceMs(id) > EXPECTED_OUTAGE_MS))
    return { state: 'unhealthy', why: `no answer to the lab's reads in ${EXPECTED_OUTAGE_MS / 1000} s` }
  // A proxy can lose many probes in a row to the nodes behind it, and still serve clients through those that answer.
  const isHindered = (silent.length > 0 || concern.kind === 'degraded') && view.expectsOutage !== true
  const mayServe = ({ reaches = members }: HelperView): boolean => isHindered && reaches.some((id) => !silent.includes(id))
  const unreachable = helpers.filter((helper) => !helper.up || (silenceMs(helper.id) > windowMs && !mayServe(helper)))
  const [first] = unreachable
  if (first !== undefined) {
    const why = `${first.id} ${first.up ? 'does not answer' : 'is down'}`
    // As long as one proxy is reachable, the cluster is degraded rather than unhealthy, because clients can fail over to that proxy.
    if (unreachable.length < helpers.length) return { state: 'degraded', why }
    return { state: 'unhealthy', why: `${why}: no node is reachable` }
  }
  if (concern.kind === 'degraded' && concern.isSuspicion) return { state: 'degraded', why: concern.why, silent }
  if (silent.length > 0) {
    const cause = causeOfSilence(silent, concern)
    return cause === undefined
      ? { state: 'degraded', why: `the lab cannot read through ${abbreviateIds(silent)}`, silent }
      : { state: 'degraded', why: cause }
  }
  if (concern.kind === 'degraded') return { state: 'degraded', why: concern.why }
  // While the nodes' state is unclear, as during an election, recent replies do not prove that the cluster has recovered.
  const isInDoubt = concern.kind === 'unclear' || unproven.length > 0
  const doubt = isInDoubt ? (causeOfSilence(unproven, concern) ?? `the lab's reads wait for ${abbreviateIds(unproven)}`) : undefined
  return { state: 'healthy', why: members.length === 1 ? 'the only node answers' : `all ${members.length} nodes answer`, doubt }
}

export interface ServiceView {
  readonly areAllNodesDown: boolean
  /** Whether the probe was answered recently; null if the mode has no probe. */
  readonly isServed: boolean | null
  /** Whether the last reply was to a probe sent after the latest fault or repair. */
  readonly isProven: boolean
  /** Whether a running helper may still answer the first probe after the latest fault. */
  readonly awaitsHelper: boolean
  readonly refusal: string | null
  readonly concern: HealthConcern
}

/** Classifies a cluster that is probed as a whole (`ModeHealth.serviceProbe`). */
export function classifyService({ areAllNodesDown, isServed, isProven, awaitsHelper, refusal, concern }: ServiceView): ProbedHealth {
  // A client's cache or a proxy can answer while all nodes are down.
  if (areAllNodesDown && !(isServed === true && (isProven || awaitsHelper))) return { state: 'unhealthy', why: 'no node is up' }
  if (isServed === false) {
    const why = refusal === null ? `no answer to the probe in ${ANSWER_WINDOW_MS / 1000} s` : `the probe fails with ${refusal}`
    return { state: 'unhealthy', why }
  }
  if (concern.kind === 'degraded') return { state: 'degraded', why: concern.why, isSelfReport: true }
  if (!isProven) return { state: 'healthy', why: 'all processes are up', doubt: 'no answer to the probe yet' }
  const note = isServed === null ? 'there is no probe' : 'the probe is answered'
  return { state: 'healthy', why: `all processes are up; ${note}`, note }
}

/** Returns what the mode reports, if that lies elsewhere than in the silent nodes, as an election does. */
function causeOfSilence(silent: readonly EndpointId[], concern: HealthConcern): string | undefined {
  if (concern.kind === 'none') return concern.settling
  if (concern.kind === 'unclear') return concern.why
  const { nodes, why } = concern
  return nodes === undefined || silent.every((id) => nodes.includes(id)) ? undefined : why
}
