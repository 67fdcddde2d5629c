/** Finds a failure that the lab knows of without asking anyone, because it has injected it or has seen a process end. */
import { isAppCopy } from '../../application/app-spec.ts'
import { abbreviateIds, isHelper } from '../../protocol/endpoint-ids.ts'
import { describeLiars } from '../../protocol/lying-nodes.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import type { SyncMode } from '../../runtime/process/ipc-messages.ts'
import { formatDuration } from '../../util/units.ts'
import { canExchange, type MonitoredCluster, type NetworkFaults } from './fault-view.ts'

export interface FaultSources {
  readonly mode: Mode
  readonly settings: Settings
  readonly cluster: MonitoredCluster
  readonly network: NetworkFaults
  readonly sync: SyncMode
}

export interface KnownFailure {
  readonly why: string
  /** The processes that `why` names as failed. */
  readonly ids: readonly EndpointId[]
  /** Set if a node is cut off or has a blocked disk. The other nodes, and so the probe, notice that only later. */
  readonly isNoticedLater?: true
}

export function knownFailureOf(sources: FaultSources): KnownFailure | null {
  const { mode, cluster } = sources
  const members = cluster.ids
  // The user's application is a client of the cluster.
  const helpers = cluster.helperViews().filter(({ id }) => mode.driver === undefined || !isAppCopy(id))
  const processes = [...cluster.views().filter(({ id }) => members.includes(id)), ...helpers]
  const down = processes.flatMap(({ id, state }) => (state === 'live' ? [] : [id]))
  if (down.length > 0) return { why: `${subjectOf(down)} down`, ids: down }
  const liars = describeLiars(processes)
  if (liars !== null) return { why: liars, ids: processes.flatMap(({ id, lie }) => (lie === undefined ? [] : id)) }
  const ids = processes.map(({ id }) => id)
  const disks = blockedDisksOf(sources, ids)
  return findCut(sources, ids) ?? (disks === null ? null : { ...disks, isNoticedLater: true })
}

function subjectOf(ids: readonly EndpointId[]): string {
  return `${abbreviateIds(ids)} ${ids.length === 1 ? 'is' : 'are'}`
}

/** Names the process that has lost most of the links that it needs, with those that have lost the same links. */
function findCut({ mode, settings, cluster, network }: FaultSources, ids: readonly EndpointId[]): KnownFailure | null {
  if (network.describe().length === 0) return null
  const { needsLink, summarize } = mode.health
  const leader = needsLink === undefined ? null : summarize(cluster.views(), settings, cluster.helperViews()).leader
  const isLost = (a: EndpointId, b: EndpointId): boolean => a !== b && needsLink?.(a, b, leader) !== false && !canExchange(network, a, b)
  const lost = ids.map((a) => ids.filter((b) => isLost(a, b))).reduce((most, peers) => (peers.length > most.length ? peers : most), [])
  if (lost.length === 0) return null
  const cutOff = ids.filter((id) => lost.every((peer) => isLost(id, peer)))
  const isTotal = cluster.ids.every((id) => lost.includes(id) || cutOff.includes(id))
  const others = ids.filter((id) => !cutOff.includes(id))
  const more = others.some((a) => others.some((b) => isLost(a, b))) ? ', and more links are cut' : ''
  const why = `${subjectOf(cutOff)} cut off${isTotal && cutOff.length === 1 ? '' : ` from ${abbreviateIds(lost)}`}${more}`
  return { why, ids: cutOff, ...(!(isTotal && cutOff.every(isHelper)) && { isNoticedLater: true }) }
}

/** Whether writes wait for the syncs of a disk at all. */
export function awaitsSyncs({ mode, settings, sync }: FaultSources): boolean {
  return sync !== 'never' && mode.health.awaitedSyncs?.(settings) !== 'none'
}

/** Returns those of the processes whose disks take no write within a client's default timeout; null if there are none. */
export function blockedDisksOf(sources: FaultSources, among: readonly EndpointId[]): KnownFailure | null {
  if (!sources.cluster.isImpaired) return null
  const faultOf = (id: EndpointId): string | null => {
    const { full, fail, slowMs } = sources.cluster.diskOf(id)
    if (full || fail) return full ? 'full' : 'failing'
    const isTooSlow = slowMs >= DEFAULT_OPERATION_TIMEOUT_MS && awaitsSyncs(sources)
    return isTooSlow ? `slower than timeout=${formatDuration(DEFAULT_OPERATION_TIMEOUT_MS)}` : null
  }
  const ids = among.filter((id) => faultOf(id) !== null)
  if (ids.length === 0) return null
  const faults = [...new Set(ids.map(faultOf))].join(' or ')
  return { ids, why: `the ${ids.length === 1 ? 'disk' : 'disks'} of ${subjectOf(ids)} ${faults}` }
}
