/** Opens the cluster of a run, and adapts it for the health probe and the health prediction. */
import { Cluster } from '../../cluster/cluster.ts'
import type { ClusterOptions } from '../../cluster/cluster-types.ts'
import type { MonitoredCluster } from '../../cluster/health/health-rules.ts'
import { PROBE } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Mode, NodeView } from '../../protocol/mode.ts'
import { FIRST_CLIENT, type RunOptions } from './run-options.ts'

type ClusterEnvironment = Pick<ClusterOptions, 'runDir' | 'runId' | 'clock' | 'shim' | 'onEvent'>

export function openCluster(options: RunOptions, environment: ClusterEnvironment): Promise<Cluster> {
  const { mode, nodes, seed, settings, bug, bugNodes, sync, command, resumeFrom: goesOnFrom } = options
  return Cluster.open({
    ...(command === undefined ? {} : { command }),
    mode,
    nodes,
    settings,
    bug,
    ...(bugNodes.length > 0 ? { bugNodes } : {}),
    ...(goesOnFrom === undefined ? {} : { before: goesOnFrom.members }),
    sync,
    seed: String(seed),
    endpoints: [FIRST_CLIENT, PROBE],
    ...environment,
  })
}

/** Adapts the cluster for the health monitor, leaving out nodes that have not joined yet or are leaving: they serve no requests. */
export function healthSubjectOf(cluster: Cluster, mode: Mode, lostForGood: (id: EndpointId) => boolean): MonitoredCluster {
  const isLeaving = ({ state, status }: NodeView): boolean => state === 'live' && (mode.leaveProgress?.(status) ?? null) !== null
  return {
    get ids() {
      if (mode.leaveProgress === undefined && mode.membership === undefined) return cluster.ids
      const views = cluster.views()
      const members = mode.membership?.(views)?.members ?? cluster.ids
      const serving = views.filter((view) => members.includes(view.id) && !isLeaving(view))
      return serving.length === 0 ? cluster.ids : serving.map(({ id }) => id)
    },
    views: () => cluster.views(),
    helperViews: () => cluster.helperViews(),
    lostDisk: lostForGood,
    get bent() {
      return cluster.bent
    },
  }
}
