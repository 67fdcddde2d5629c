/** The panels of primary mode that a lab can choose in place of the logs. */

import type { PictureSource } from '../../protocol/mode-picture.ts'
import type { PictureItem, PicturePanel, PictureRow } from '../../protocol/public/picture-types.ts'
import { parseDuration } from '../../util/units.ts'
import { picturedViews } from '../shared/pictured-views.ts'
import { activeMonitor, asPrimaryNodeStatus } from './view.ts'

const MAX_POSITIONS = 6
/** The share of a bar below which its text would not fit. */
const MIN_SHARE = 0.25

export function leasePanels(source: PictureSource): PicturePanel[] {
  const fullMs = parseDuration(source.settings.lease ?? '')
  if (fullMs === null) return []
  const barOf = (label: string, leftMs: number): PictureRow => {
    if (leftMs === 0) return { label, items: [{ text: 'has run out', style: 'bad', size: 1 }] }
    const size = Math.min(1, Math.max(MIN_SHARE, leftMs / fullMs))
    const used: PictureItem[] = size < 1 ? [{ text: ' ', tentative: true, size: 1 - size }] : []
    return { label, items: [{ text: `${(leftMs / 1000).toFixed(1)} s left`, size, colour: 0 }, ...used] }
  }
  const holders = source.processes.flatMap(({ id, state, status }) => {
    const { role, leaseMs } = asPrimaryNodeStatus(status) ?? {}
    return role === 'primary' && state !== 'dead' ? barOf(id, leaseMs ?? 0) : []
  })
  const monitor = activeMonitor(picturedViews(source))
  const granted = monitor ? [barOf(`monitor, for ${monitor.map.primary}`, monitor.leaseMs ?? 0)] : []
  return [{ title: 'The lease, as each last saw it on its own clock', rows: [...holders, ...granted] }]
}

export function positionPanels({ processes }: PictureSource): PicturePanel[] {
  const servers = processes.flatMap(({ id, status }) => {
    const known = asPrimaryNodeStatus(status)
    return known === null ? [] : { id, last: known.last }
  })
  const newest = Math.max(0, ...servers.map(({ last }) => last))
  const positions = Array.from({ length: Math.min(MAX_POSITIONS, newest) }, (_, back) => newest - back).reverse()
  const rows = servers.map(({ id, last }) => ({
    label: id,
    items: positions.map((at): PictureItem => (at <= last ? { text: String(at), colour: 0 } : { text: '–', tentative: true })),
    note: last === newest ? `at ${last}` : `at ${last}, ${newest - last} behind`,
  }))
  return [{ title: 'Position of each server in the log', rows }]
}
