/** The panels of Dynamo mode that a lab can choose in place of the ring. */
import { compareIds, isNode } from '../../../protocol/endpoint-ids.ts'
import type { PictureSource } from '../../../protocol/mode-picture.ts'
import type { Picture, PictureItem, PicturePanel, PictureRow, PictureVertex } from '../../../protocol/public/picture-types.ts'
import { plural } from '../../../util/plural.ts'
import { chosenPanels } from '../../shared/panel-setting.ts'
import { picturedViews } from '../../shared/pictured-views.ts'
import type { DescentStep } from '../core/merkle-descent.ts'
import { totalHintsOf } from './cluster-summary.ts'
import { asDynamoStatus, type DynamoStatus, mergedHistoryOf } from './inspect-reply-types.ts'
import { mergedRingOf } from './ring-from-statuses.ts'
import { sanitizeForDisplay } from './text-format.ts'

const HASH_LENGTH = 4
const MAX_KEY_LENGTH = 12

export function dynamoPicture(source: PictureSource): Picture {
  const picture = chosenPanels(source, { trees: treePanels, maps: mapPanels, hints: hintPanels })
  if (source.settings.panel !== 'maps') return picture
  return {
    ...picture,
    nodes: Object.fromEntries(statusesOf(source).map((status) => [status.id, { label: `map v${mapVersionOf(status)}`, holds: [] }])),
  }
}

function mapVersionOf(status: DynamoStatus): number {
  return mergedHistoryOf([status]).length
}

function statusesOf({ processes }: PictureSource): DynamoStatus[] {
  return processes.flatMap(({ status }) => asDynamoStatus(status) ?? [])
}

function treePanels(source: PictureSource): PicturePanel[] {
  const statuses = statusesOf(source)
  const descents = statuses.flatMap(({ id, descent }) => (descent === undefined ? [] : { id, ...descent }))
  const [latest] = descents.sort((a, b) => b.atMs - a.atMs)
  if (latest === undefined)
    return [
      {
        title: 'Keys at each replica',
        rows: statuses.map(({ id, keys }) => ({ label: id, items: [plural(keys, 'key')] })),
      },
    ]
  return [latest.id, latest.peer].map((id, side) => ({
    title: `Hash tree of ${id} before the repair (✗ differs)`,
    tree: treeOf(latest.steps, side),
  }))
}

function treeOf(steps: readonly DescentStep[], side: number): PictureVertex[] {
  return steps.flatMap(({ hashes, equal, differing, key }, depth): PictureVertex[] => {
    const parent = String(depth - 1)
    const hash = hashes[side]?.slice(0, HASH_LENGTH) ?? ''
    const place = depth === 0 ? 'root ' : depth === steps.length - 2 ? 'leaf ' : ''
    const text =
      key === undefined
        ? place + (/^0+$/.test(hashes[side] ?? '') ? 'empty' : hash)
        : `${hash === '' ? 'no ' : ''}${sanitizeForDisplay(key, MAX_KEY_LENGTH)}`
    const vertices: PictureVertex[] = [{ id: String(depth), parent, item: { text, style: 'bad' } }]
    if (equal > 0) vertices.push({ id: `${depth}=`, parent, item: { text: `${equal} equal`, style: 'dim' } })
    if (differing > 0) vertices.push({ id: `${depth}!`, parent, item: `${differing} differ` })
    return vertices
  })
}

function mapPanels(source: PictureSource): PicturePanel[] {
  const statuses = statusesOf(source)
  const all = [...new Set(statuses.flatMap(({ members }) => members))].sort(compareIds)
  const newest = mergedHistoryOf(statuses).length
  const rows = statuses.map((status): PictureRow => {
    const version: PictureItem = { text: `v${mapVersionOf(status)}`, style: mapVersionOf(status) === newest ? 'good' : 'warn' }
    return { label: status.id, items: [version, ...all.map((id, colour) => (status.members.includes(id) ? { text: id, colour } : null))] }
  })
  return [{ title: "Each node's map: its version and members", rows }]
}

function hintPanels(source: PictureSource): PicturePanel[] {
  const { request, settings } = source
  const nodes = picturedViews(source).filter(({ id }) => isNode(id))
  const ring = mergedRingOf(nodes, settings)
  if (ring === null || request === undefined) return []
  const partition = ring.partitionOf(request.key)
  const replicas = ring.replicasOf(partition)
  const rows = ring.preferenceListOf(partition).map((id, at): PictureRow => {
    const status = statusesOf(source).find((each) => each.id === id)
    const listed = status?.hintedKeys ?? []
    const hints = listed.filter(({ key }) => key === request.key)
    const unlisted = status === undefined ? 0 : totalHintsOf(status) - listed.length
    const place: PictureItem = replicas.includes(id)
      ? { text: `${at + 1}. replica`, style: 'strong' }
      : { text: `${at + 1}. fallback`, tentative: true }
    return {
      label: id,
      items: [place, ...hints.map(({ replica }): PictureItem => ({ text: `hint for ${replica}`, style: 'warn' }))],
      ...(unlisted > 0 && { note: `${plural(unlisted, 'hint')} not searched` }),
    }
  })
  return [{ title: `Preference list of ${sanitizeForDisplay(request.key, MAX_KEY_LENGTH)}`, rows }]
}
