/** The cluster and its faults as the health monitor reads them. */
import type { LinkRules } from '../../network/types.ts'
import { helperKindOf } from '../../protocol/helper-process-kinds.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { FaultView, Mode, NodeView, Settings } from '../../protocol/mode.ts'
import type { DiskFault } from '../../runtime/process/ipc-messages.ts'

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
