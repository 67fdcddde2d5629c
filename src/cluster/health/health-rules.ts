/** Pure rules that derive the cluster's health from probe results and active faults. */

import type { LinkRules } from '../../network/types.ts'
import { isAppCopy } from '../../protocol/application/app-spec.ts'
import { abbreviateIds } from '../../protocol/endpoint-ids.ts'
import { helperKindOf } from '../../protocol/helper-process-kinds.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { FaultView, HealthConcern, HealthState, Mode, NodeView, PredictedHealth, Settings } from '../../protocol/mode.ts'
import type { DiskFault } from '../../runtime/process/ipc-messages.ts'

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
  /** Those unproven nodes whose silence a cut link explains, so that it counts before the answer window has passed. */
  readonly cutOff?: readonly EndpointId[]
  /** The result of `describeLostHelpers`. */
  readonly lostHelpers?: string | null
  /** Problems that the nodes report themselves, from `ModeHealth.summarize`. */
  readonly concern: HealthConcern
  readonly previous: HealthState
  /** Whether the active faults certainly allow no service. */
  readonly expectsOutage?: boolean
}

export interface HelperView {
  readonly id: EndpointId
  readonly up: boolean
  /** The nodes that this proxy's links reach in time. Default: all. */
  readonly reaches?: readonly EndpointId[]
}

export interface ObservedHealth {
  readonly state: HealthState
  /** The reason for this health state, in at most ten words. */
  readonly why: string
}

export function answerWindowMs(nodes: number): number {
  return Math.max(ANSWER_WINDOW_MS, WINDOW_ROUNDS * MIN_PROBE_INTERVAL_MS * nodes)
}

export function classifyHealth(view: ProbeView): ObservedHealth {
  const { nowMs, members, helpers, down = [], answeredMs, unproven = [], concern, previous } = view
  if (members.every((id) => down.includes(id))) return { state: 'unhealthy', why: 'no node is up' }
  if (helpers.length > 0 && !helpers.some(({ up }) => up))
    return { state: 'unhealthy', why: `${helpers[0]?.id} is down: no node is reachable` }
  const windowMs = answerWindowMs(members.length)
  const silenceMs = (id: EndpointId): number => nowMs - (answeredMs.get(id) ?? Number.NEGATIVE_INFINITY)
  const silent = members.filter((id) => silenceMs(id) > windowMs || view.cutOff?.includes(id))
  if (answeredMs.size === 0) return { state: 'unhealthy', why: 'no answer through any node yet' }
  if (silent.length === members.length) return { state: 'unhealthy', why: `no answer through any node in ${Math.round(windowMs / 1000)} s` }
  if (view.expectsOutage === true && members.every((id) => silenceMs(id) > EXPECTED_OUTAGE_MS))
    return { state: 'unhealthy', why: `no answer through any node in ${EXPECTED_OUTAGE_MS / 1000} s` }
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
  if (silent.length > 0) return { state: 'degraded', why: explainSilence(silent, concern) }
  if (concern.kind === 'degraded') return { state: 'degraded', why: concern.why }
  if (view.lostHelpers != null) return { state: 'degraded', why: view.lostHelpers }
  // While the nodes' state is unclear, as during an election, recent replies do not prove that the cluster has recovered. So do not upgrade
  // it to healthy.
  if (concern.kind === 'unclear' && previous !== 'healthy') return { state: 'degraded', why: concern.why }
  // A new leader may not have noticed yet that the old one is down. Require a fresh reply from every node before upgrading to healthy.
  if (previous === 'degraded' && unproven.length > 0) return { state: 'degraded', why: explainSilence(unproven, concern, 'no answer yet') }
  return { state: 'healthy', why: members.length === 1 ? 'the only node answers' : `all ${members.length} nodes answer` }
}

export interface ServiceView {
  /** Which nodes lie, as `describeLiars` words it. */
  readonly liars?: string | null
  readonly nodes: readonly EndpointId[]
  /** The processes that are not running normally: nodes, and auxiliary processes such as proxies. */
  readonly down: readonly EndpointId[]
  readonly isCut: boolean
  /** Whether the probe was answered recently; null if the mode has no probe. */
  readonly isServed: boolean | null
  /** Whether the last reply was to a probe sent after the latest fault or repair. */
  readonly isProven: boolean
  /** Whether a running helper may still answer the first probe after the latest fault. */
  readonly awaitsHelper?: boolean
  /** Whether the clients' own operations have succeeded since then. */
  readonly areClientsServed?: boolean
  readonly refusal: string | null
  readonly previous: HealthState
}

/** Classifies a cluster that is probed as a whole (`ModeHealth.serviceProbe`). */
export function classifyService(view: ServiceView): ObservedHealth {
  const { nodes, down, liars, isCut, isServed, isProven, refusal, previous } = view
  // If all nodes are down, the cluster is unhealthy unless a probe was answered since the fault. A client's cache or a proxy can still
  // answer.
  if (nodes.every((id) => down.includes(id)) && !(isServed === true && (isProven || view.awaitsHelper === true)))
    return { state: 'unhealthy', why: 'no node is up' }
  if (isServed === false) {
    const why = refusal === null ? `no answer to the probe in ${ANSWER_WINDOW_MS / 1000} s` : `the probe fails with ${refusal}`
    return { state: 'unhealthy', why }
  }
  // Under a fault, the probe's request may succeed while the others fail.
  const isWhole = down.length === 0 && liars == null && !isCut
  const served = isWhole || view.areClientsServed === true ? '; clients are served' : '; the probe is answered'
  const service = isServed === null ? '; there is no probe' : isProven ? served : ''
  if (down.length > 0) return { state: 'degraded', why: `${abbreviateIds(down)} ${down.length === 1 ? 'is' : 'are'} down${service}` }
  if (liars != null) return { state: 'degraded', why: `${liars}${service}` }
  if (isCut) return { state: 'degraded', why: `links are cut${service}` }
  if (previous !== 'healthy' && !isProven) return { state: 'degraded', why: 'no answer to the probe yet' }
  return { state: 'healthy', why: `all processes are up${service}` }
}

/** Whether the network link between any two of the cluster's processes is blocked, or loses every message. */
export function hasCutLink(cluster: MonitoredCluster, network: NetworkFaults): boolean {
  const ids = [...cluster.ids, ...cluster.helperViews().map(({ id }) => id)]
  return ids.some((a, at) => ids.slice(at + 1).some((b) => !canExchange(network, a, b)))
}

/** Whether messages can pass in both directions. A link that loses or corrupts every message is as good as cut. */
export function canExchange(network: NetworkFaults, a: EndpointId, b: EndpointId): boolean {
  return network.isLinked(a, b) && delivers(network, a, b) && delivers(network, b, a)
}

function delivers(network: NetworkFaults, from: EndpointId, to: EndpointId): boolean {
  return !network.isImpaired || deliveryRate(network.rules(from, to)) > 0
}

/** Names the helpers that are down, or else those that reach no node; null if there are none. The user's application is a client. */
export function describeLostHelpers({ driver }: Pick<Mode, 'driver'>, cluster: MonitoredCluster, network: NetworkFaults): string | null {
  const helpers = cluster.helperViews().filter(({ id }) => driver === undefined || !isAppCopy(id))
  const down = helpers.filter(({ state }) => state !== 'live')
  const lost = down.length > 0 ? down : helpers.filter(({ id }) => !cluster.ids.some((node) => canExchange(network, id, node)))
  if (lost.length === 0) return null
  return `${abbreviateIds(lost.map(({ id }) => id))} ${lost.length === 1 ? 'is' : 'are'} ${down.length > 0 ? 'down' : 'cut off'}`
}

/**
 * Explains why nodes do not answer, normally by naming them. If the mode reports a cause that lies elsewhere, such as an election, returns
 * that instead.
 */
function explainSilence(silent: readonly EndpointId[], concern: HealthConcern, prefix = 'no answer'): string {
  const message = `${prefix} through ${abbreviateIds(silent)}`
  if (concern.kind === 'none') return concern.settling ?? message
  if (concern.kind === 'unclear') return concern.why
  const { nodes, why } = concern
  return nodes === undefined || silent.every((id) => nodes.includes(id)) ? message : why
}

export interface MonitoredCluster {
  readonly ids: readonly EndpointId[]
  views(): NodeView[]
  helperViews(): NodeView[]
  lostDisk(id: EndpointId): boolean
  diskOf(id: EndpointId): DiskFault
  /** Whether any node has a clock or disk fault. */
  readonly isImpaired: boolean
}

export interface NetworkFaults {
  isOpen(from: EndpointId, to: EndpointId): boolean
  isLinked(a: EndpointId, b: EndpointId): boolean
  rules(from: EndpointId, to: EndpointId): LinkRules
  /** Returns one line for each active fault. */
  describe(): readonly string[]
  readonly isImpaired: boolean
}

/** Returns the helpers through which clients send their requests (proxies). */
export function proxyHelpers(mode: Pick<Mode, 'topology'>, cluster: Pick<MonitoredCluster, 'helperViews'>): readonly NodeView[] {
  return cluster.helperViews().filter(({ id }) => helperKindOf(mode, id)?.inRequestPath === true)
}

/** Returns the probability that a message arrives intact. */
export function deliveryRate({ loss, corrupt }: LinkRules): number {
  return (1 - loss) * (1 - corrupt)
}

export function faultView(cluster: MonitoredCluster, network: NetworkFaults, settings: Settings): FaultView {
  const nodes = cluster.views()
  const helpers = cluster.helperViews()
  const processes = [...nodes, ...helpers]
  const up = new Set(processes.flatMap(({ id, state }) => (state === 'live' && !cluster.lostDisk(id) ? [id] : [])))
  return {
    members: cluster.ids,
    settings,
    nodes,
    helpers,
    helpersDown: helpers.flatMap(({ id, state }) => (state === 'live' ? [] : [id])),
    isUp: (id) => up.has(id),
    isOpen: (from, to) => network.isOpen(from, to) && delivers(network, from, to),
    isLinked: (a, b) => canExchange(network, a, b),
    isImpaired: network.isImpaired || cluster.isImpaired,
  }
}

/** A node that has not read its log after this time no longer explains an outage. */
const MAX_RECOVERY_MS = 30_000

/** Detects an outage that the active faults cannot explain. It is reported once, when it has lasted longer than a time limit. */
export class UnexpectedOutageDetector {
  readonly #boundMs: number
  #sinceMs: number | null = null
  #recoveryEndMs: number | null = null
  #reported = false

  constructor(boundMs: number) {
    this.#boundMs = boundMs
  }

  /** Restarts the outage timer. Called after a server stalled for lack of CPU, since the protocol is not to blame for that. */
  reset(): void {
    this.#sinceMs = null
  }

  /** Leaves a stall of the lab out of the outage's length. */
  discount(stallMs: number): void {
    if (this.#sinceMs !== null) this.#sinceMs += stallMs
  }

  /**
   * Returns a description of the unexpected outage when it first exceeds the time limit, and null otherwise. `isRecovering` says that a
   * restarted node still reads its log. That time depends on the machine, so it does not count.
   */
  check(nowMs: number, observed: ObservedHealth, predicted: PredictedHealth, isRecovering = false): string | null {
    if (observed.state !== 'unhealthy' || predicted.state === 'unhealthy' || predicted.uncertain) {
      this.#sinceMs = null
      this.#recoveryEndMs = null
      this.#reported = false
      return null
    }
    this.#recoveryEndMs ??= nowMs + MAX_RECOVERY_MS
    if (isRecovering && nowMs < this.#recoveryEndMs) this.reset()
    this.#sinceMs ??= nowMs
    const lastedMs = nowMs - this.#sinceMs
    if (this.#reported || lastedMs < this.#boundMs) return null
    this.#reported = true
    return `unhealthy for ${(lastedMs / 1000).toFixed(1)} s, but with the current faults the cluster should be ${predicted.state} (${predicted.why})`
  }
}
