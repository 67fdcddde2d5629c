/** The picture for `panel=positions`: what each server has at each position of the log, and what it has answered to the latest reader. */

import type { PictureSource } from '../../protocol/mode-picture.ts'
import type { Picture, PictureArrow, PictureItem, PictureNode, PicturePanel, PictureRow } from '../../protocol/public/picture-types.ts'
import { picturedViews } from '../shared/pictured-views.ts'
import type { PrimaryNodeStatus } from './status-queries.ts'
import { asPrimaryNodeStatus, nodesWithFreshStatus, type PrimaryNodeView, primaryOf } from './view.ts'

const MAX_POSITIONS = 6

export function replicaPicture(source: PictureSource): Picture {
  const views = picturedViews(source)
  const servers = nodesWithFreshStatus(views)
  const committed = primaryOf(views)?.status.settled ?? 0
  const replicas = servers.filter(({ status }) => status.role === 'replica')
  return {
    nodes: Object.fromEntries(replicas.map(({ id, status }) => [id, replicaNodeOf(status.last < committed)])),
    arrows: servers.flatMap((server) => answerArrows(server, source)),
    panels: [positionPanel(source)],
  }
}

function replicaNodeOf(isBehind: boolean): PictureNode {
  return isBehind ? { label: 'replica, behind', style: 'warn' } : { label: 'read replica' }
}

function answerArrows({ id, status: { latestRead } }: PrimaryNodeView, { request }: PictureSource): readonly PictureArrow[] {
  if (request?.f !== 'get' || latestRead?.client !== request.client || latestRead.key !== request.key) return []
  const { client, value } = latestRead
  return [
    value === undefined
      ? { from: id, to: client, label: 'refused', style: 'bad' }
      : { from: id, to: client, label: value ?? 'none', style: 'strong' },
  ]
}

/** Each position is a row, since a phone is too narrow for a row of entries with their values. */
function positionPanel({ processes }: PictureSource): PicturePanel {
  const servers = processes.flatMap(({ id, status }) => {
    const known = asPrimaryNodeStatus(status)
    return known === null ? [] : { id, status: known }
  })
  const logs = servers.map(({ status }) => status)
  const newest = Math.max(0, ...logs.map(({ last }) => last))
  const positions = Array.from({ length: Math.min(MAX_POSITIONS, newest) }, (_, back) => newest - back).reverse()
  return {
    title: 'Who has which log position',
    columns: servers.map(({ id }) => id),
    rows: positions.map((position) => rowOf(position, logs)),
  }
}

/** The row names the entry of the newest epoch. After a failover, a server can have another entry there, which its cell then names. */
function rowOf(position: number, logs: readonly PrimaryNodeStatus[]): PictureRow {
  const [entry = ''] = logs.toSorted((a, b) => b.lastEpoch - a.lastEpoch).flatMap((log) => labelAt(position, log) ?? [])
  const items = logs.map((log): PictureItem => {
    if (position > log.last) return { text: '–', tentative: true }
    const own = labelAt(position, log) ?? entry
    return own === entry ? { text: '✓', colour: 0 } : { text: own, style: 'warn' }
  })
  return { label: `${position}: ${entry}`, items }
}

/** A server has no label for an entry that it lacks, or that it got in a snapshot. */
function labelAt(position: number, { last, labels }: PrimaryNodeStatus): string | undefined {
  return labels[labels.length - 1 - (last - position)]
}
