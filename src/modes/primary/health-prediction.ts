/** Predicts the health of a primary-backup cluster from the active faults. */
import { abbreviateIds } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { FaultView, PredictedHealth } from '../../protocol/mode.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import { formatFaultTolerance } from '../../util/fault-tolerance-label.ts'
import { monitorIds } from './failover/monitor-ids.ts'
import { EMPTY_ROLE_MAP, type RoleMap, readReplicasAmong } from './role-map.ts'
import { type PrimaryOptions, parsePrimaryOptions } from './settings.ts'
import { activeMonitor, asPrimaryNodeStatus } from './view.ts'

export function predictPrimaryHealth(view: FaultView): PredictedHealth {
  const predicted = predictFromRoleMap(view)
  const wait = predicted.state === 'degraded' ? describeLongWait(view) : null
  if (wait !== null) return { ...unhealthy(view, wait), uncertain: true, writes: 'none' }
  return dependsOnLeadingMonitor(view) ? { ...predicted, uncertain: true } : predicted
}

/** Says what the writes wait for until the monitor changes the role map, if that takes longer than a client waits. Otherwise null. */
function describeLongWait(view: FaultView): string | null {
  const { silenceUs, leaseUs, replication } = parsePrimaryOptions(view.settings)
  const { primary, backups } = newestMap(view)
  const isLong = (us: number): boolean => Number.isFinite(us) && us > DEFAULT_OPERATION_TIMEOUT_MS * 1_000
  if (primary === null) return null
  const lost = replication === 'sync' ? backups.filter((id) => !view.isUp(id) || !view.isLinked(id, primary)) : []
  const isPrimaryLost = !view.isUp(primary) || (lost.length > 0 && !hasMonitor(view, primary))
  if (isPrimaryLost) return isLong(silenceUs) || isLong(leaseUs) ? `the monitor has not replaced ${primary} yet` : null
  return lost.length > 0 && isLong(silenceUs) ? `the monitor has not removed ${abbreviateIds(lost)} yet` : null
}

/** Whether a running server is linked with only some of the monitors. Only the one that leads counts, and that can change. */
function dependsOnLeadingMonitor(view: FaultView): boolean {
  const monitors = monitorsUp(view)
  const isPartlyLinked = (id: EndpointId): boolean => new Set(monitors.map((monitor) => view.isLinked(id, monitor))).size > 1
  return view.members.some((id) => view.isUp(id) && isPartlyLinked(id))
}

function predictFromRoleMap(view: FaultView): PredictedHealth {
  const options = parsePrimaryOptions(view.settings)
  const map = newestMap(view)
  const replicas = readReplicasAmong(view.members, options.replicas)
  const isEligible = (id: EndpointId): boolean => view.isUp(id) && hasMonitor(view, id)
  const { primary } = map
  if (primary === null) {
    const candidates = view.members.filter((id) => !replicas.includes(id) && isEligible(id))
    if (candidates.length === 0) return unhealthy(view, 'no server can become the primary')
    const unavailable = view.members.filter((id) => !isEligible(id))
    const next = { ...healthy(view, candidates.length - 1), uncertain: true }
    return unavailable.length === 0
      ? next
      : {
          ...next,
          state: 'degraded',
          why: `${abbreviateIds(unavailable)} cut off or down; ${formatFaultTolerance(candidates.length - 1, 'broken')}`,
        }
  }
  // A monitor without a role map grants no lease and removes no backup until it has heard every server.
  const unheard = activeMonitor(view.helpers ?? [])?.epoch === 0 ? view.members.filter((id) => !isEligible(id)) : []
  if (unheard.length > 0) {
    const why = `the monitor lost its disk, and must hear ${abbreviateIds(unheard)}`
    return { state: Number.isFinite(options.leaseUs) ? 'unhealthy' : 'degraded', uncertain: true, spare: 0, why }
  }
  const backups = map.backups.filter(isEligible)
  if (!canKeepServing(view, primary, map, options)) {
    if (options.failover === 'manual') return withoutFailover(view, primary, options, `${primary} cannot serve, and failover=manual`)
    if (backups.length === 0) return withoutFailover(view, primary, options, `${primary} cannot serve; no backup is usable`)
    // Only a backup in the in-sync set is appointed. The monitor's report may be out of date, so this is not certain.
    const inSync = activeMonitor(view.helpers ?? [])?.whole
    if (inSync !== undefined && !backups.some((id) => inSync.includes(id)))
      return { ...unhealthy(view, `${primary} cannot serve, and no backup has caught up`), uncertain: true }
    // A monitor replaces only a primary that is silent. With several monitors, that depends on which one leads.
    if (view.isUp(primary) && monitorsUp(view).some((monitor) => view.isOpen(primary, monitor)))
      return { ...unhealthy(view, `${primary} cannot serve, but still pings, so no failover`), uncertain: true }
    return {
      state: 'degraded',
      uncertain: view.isImpaired,
      spare: backups.length - 1,
      why: `${primary} cannot serve; ${formatFaultTolerance(backups.length - 1, 'broken')}`,
    }
  }
  // The monitor may yet remove the backups, and reads wait only behind a write.
  if (awaitsLostBackups(view, primary, map, options))
    return { ...unhealthy(view, `${primary} waits for a backup, for semi-wait=${view.settings['semi-wait']}`), uncertain: true }
  const missing = view.members.filter((id) => id !== primary && (!isEligible(id) || !view.isLinked(id, primary)))
  if (!canAppoint(view)) return { state: 'degraded', uncertain: view.isImpaired, spare: 0, why: 'no failover without the monitor' }
  if (missing.length === 0) return healthy(view, backups.length)
  const spare = backups.filter((id) => view.isLinked(id, primary)).length
  return {
    state: 'degraded',
    uncertain: view.isImpaired,
    spare,
    why: `${abbreviateIds(missing)} cut off or down; ${formatFaultTolerance(spare, 'broken')}`,
  }
}

/** Reads may outlast the writes: those of a primary that needs no lease, and those of the backups. */
function withoutFailover(view: FaultView, primary: EndpointId, { leaseUs, reads }: PrimaryOptions, why: string): PredictedHealth {
  if (view.isUp(primary) && !Number.isFinite(leaseUs))
    return { ...unhealthy(view, `${primary} waits for a backup that no monitor can remove`), writes: 'none' }
  return { ...unhealthy(view, why), ...(!view.isUp(primary) && reads !== 'primary' && { writes: 'none' }) }
}

/** Whether a semi-synchronous primary reaches none of its backups, and waits for one longer than a client waits for it. */
function awaitsLostBackups(view: FaultView, primary: EndpointId, { backups }: RoleMap, options: PrimaryOptions): boolean {
  if (options.replication !== 'semi' || options.semiWaitUs < DEFAULT_OPERATION_TIMEOUT_MS * 1_000) return false
  const hasStoppedWaiting = asPrimaryNodeStatus(view.nodes.find(({ id }) => id === primary)?.status)?.alone === true
  return !hasStoppedWaiting && backups.length > 0 && !backups.some((id) => view.isUp(id) && view.isLinked(id, primary))
}

function canKeepServing(view: FaultView, primary: EndpointId, { backups }: RoleMap, { leaseUs, replication }: PrimaryOptions): boolean {
  if (!view.isUp(primary)) return false
  if (hasMonitor(view, primary)) return true
  if (Number.isFinite(leaseUs)) return false
  // While the monitor is unavailable, an unreachable backup cannot be removed, so synchronous writes succeed only if the primary reaches
  // every backup.
  return replication !== 'sync' || backups.every((id) => view.isUp(id) && view.isLinked(id, primary))
}

function hasMonitor(view: FaultView, id: EndpointId): boolean {
  return canAppoint(view) && monitorsUp(view).some((monitor) => view.isLinked(id, monitor))
}

function canAppoint(view: FaultView): boolean {
  return 2 * monitorsUp(view).length > monitorIds(view.settings).length
}

function monitorsUp({ settings, helpersDown }: FaultView): readonly EndpointId[] {
  return monitorIds(settings).filter((monitor) => !helpersDown.includes(monitor))
}

function newestMap({ nodes }: FaultView): RoleMap {
  const maps = nodes.flatMap((node) => asPrimaryNodeStatus(node.status)?.map ?? asPrimaryNodeStatus(node.lastStatus)?.map ?? [])
  return maps.reduce((newest, map) => (map.epoch > newest.epoch ? map : newest), EMPTY_ROLE_MAP)
}

function healthy(view: FaultView, spare: number): PredictedHealth {
  return {
    state: 'healthy',
    uncertain: view.isImpaired,
    spare,
    why: `all ${view.members.length} up and linked; ${formatFaultTolerance(spare, 'whole')}`,
  }
}

function unhealthy(view: FaultView, why: string): PredictedHealth {
  return { state: 'unhealthy', uncertain: view.isImpaired, spare: 0, why }
}
