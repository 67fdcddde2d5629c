/** The picture of primary mode: an arrow from each primary to the servers that it ships its log to, and one for its lease. */

import { abbreviateIds } from '../../protocol/endpoint-ids.ts'
import type { NodeView } from '../../protocol/mode.ts'
import type { PictureSource } from '../../protocol/mode-picture.ts'
import type { Picture, PictureArrow } from '../../protocol/public/types.ts'
import { plural } from '../../util/plural.ts'
import { formatEntryCount } from '../shared/node-status-readers.ts'
import { picturedViews } from '../shared/pictured-views.ts'
import { leasePicture } from './lease-picture.ts'
import { replicaPicture } from './replica-picture.ts'
import { activeMonitor, nodesWithFreshStatus, type PrimaryNodeView } from './view.ts'

/** What each value of the setting `panel` adds to the picture. Its arrows replace that of the lease. */
const SUBJECTS: Readonly<Record<string, (source: PictureSource) => Picture>> = { lease: leasePicture, positions: replicaPicture }

export function primaryPicture(source: PictureSource): Picture {
  const views = picturedViews(source)
  const servers = nodesWithFreshStatus(views)
  const primaries = servers.filter(({ status }) => status.role === 'primary')
  const backups = servers.filter(({ status }) => status.role === 'backup')
  const menus = backups.map(({ id }) => [id, { commands: { 'Promote to primary': `promote ${id}` } }])
  const subject = SUBJECTS[source.settings.panel ?? '']?.(source) ?? {}
  return {
    caption: captionOf(primaries, servers),
    ...subject,
    arrows: [...primaries.flatMap(shipments), ...(subject.arrows ?? leaseArrows(primaries, views))],
    nodes: { ...Object.fromEntries(menus), ...subject.nodes },
  }
}

function shipments({ id: from, status: { followers, map } }: PrimaryNodeView): readonly PictureArrow[] {
  return followers.map(({ id, isHeard }) => ({ from, to: id, style: isHeard && map.backups.includes(id) ? undefined : 'dim' }))
}

function leaseArrows(primaries: readonly PrimaryNodeView[], views: readonly NodeView[]): readonly PictureArrow[] {
  const active = activeMonitor(views)
  const monitor = views.find(({ status }) => status === active)
  const holder = primaries.find(({ id, status }) => id === active?.map.primary && (status.leaseMs ?? 0) > 0)
  return monitor === undefined || holder === undefined ? [] : [{ from: monitor.id, to: holder.id, label: 'lease', style: 'strong' }]
}

function captionOf(primaries: readonly PrimaryNodeView[], servers: readonly PrimaryNodeView[]): string {
  const [primary, rival] = primaries
  if (primary === undefined) return 'No primary is running. Only a monitor can appoint one.'
  if (rival !== undefined) return `${abbreviateIds(primaries.map(({ id }) => id))} each believe that they are the primary.`
  const { followers, map, leaseMs } = primary.status
  if (leaseMs === 0) return `The primary ${primary.id} has no lease from the monitor.`
  const lagging = servers.find(({ status }) => status.role === 'replica' && status.last < primary.status.settled)
  if (lagging !== undefined)
    return `The read replica ${lagging.id} lags ${formatEntryCount(primary.status.settled - lagging.status.last)} behind the primary.`
  const silent = followers.filter(({ isHeard }) => !isHeard).map(({ id }) => id)
  if (silent.length > 0) return `The primary ${primary.id} gets no answer from ${abbreviateIds(silent)}.`
  return `The primary ${primary.id} ships its log to ${plural(map.backups.length, 'backup')}.`
}
