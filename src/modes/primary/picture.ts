/** The picture of primary mode: an arrow from each primary to the servers that it ships its log to. */
import { abbreviateIds } from '../../protocol/endpoint-ids.ts'
import type { PictureSource } from '../../protocol/mode-picture.ts'
import type { Picture, PictureArrow } from '../../protocol/public/types.ts'
import { plural } from '../../util/plural.ts'
import { picturedViews } from '../shared/pictured-views.ts'
import { nodesWithFreshStatus, type PrimaryNodeView } from './view.ts'

export function primaryPicture(source: PictureSource): Picture {
  const servers = nodesWithFreshStatus(picturedViews(source))
  const primaries = servers.filter(({ status }) => status.role === 'primary')
  const backups = servers.filter(({ status }) => status.role === 'backup')
  return {
    caption: captionOf(primaries),
    arrows: primaries.flatMap(shipments),
    nodes: Object.fromEntries(backups.map(({ id }) => [id, { commands: { 'Promote to primary': `promote ${id}` } }])),
  }
}

function shipments({ id: from, status: { followers, map } }: PrimaryNodeView): readonly PictureArrow[] {
  return followers.map(({ id, isHeard }) => ({ from, to: id, style: isHeard && map.backups.includes(id) ? undefined : 'dim' }))
}

function captionOf(primaries: readonly PrimaryNodeView[]): string {
  const [primary, rival] = primaries
  if (primary === undefined) return 'No primary is running. Only a monitor can appoint one.'
  if (rival !== undefined) return `${abbreviateIds(primaries.map(({ id }) => id))} each believe that they are the primary.`
  const { followers, map, leaseMs } = primary.status
  if (leaseMs === 0) return `The primary ${primary.id} has no lease from the monitor.`
  const silent = followers.filter(({ isHeard }) => !isHeard).map(({ id }) => id)
  if (silent.length > 0) return `The primary ${primary.id} gets no answer from ${abbreviateIds(silent)}.`
  return `The primary ${primary.id} ships its log to ${plural(map.backups.length, 'backup')}.`
}
