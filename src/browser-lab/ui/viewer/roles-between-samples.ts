/** The nodes' roles are sampled four times a second, and a violation often lies between an election and its first sample. */
import type { EventOf, LabEvent, SampledStatusRow } from '../../../events/event-types.ts'
import type { NodeScene } from '../../../events/scene/scene.ts'
import type { PictureScene } from '../../messages.ts'
import { termOf } from '../picture/node-look.ts'

const UNKNOWN_ROLE = { role: null, weight: 'plain', facts: [] } as const

interface TimedRow {
  readonly time: number
  readonly row: SampledStatusRow
}

/**
 * Where a node's role or term differs in its next sample, the node's own events tell which of the two holds at this time. If they lie on
 * both sides of it, or there are none, the node is drawn without a role.
 */
export function withRolesAt(scene: PictureScene, atNs: number, events: readonly LabEvent[]): PictureScene {
  const nodes = scene.nodes.map((node): NodeScene => {
    const rows = rowsOf(node.id, events)
    const next = rows.find(({ time }) => time > atNs)
    if (next === undefined || node.state !== 'live' || next.row.state !== 'live') return node
    const { role, weight, facts } = next.row
    const later = { ...node, role, weight, facts }
    if (role === node.role && termOf(later, scene) === termOf(node, scene)) return node
    const sampledNs = rows.findLast(({ time }) => time <= atNs)?.time ?? 0
    const hasEventIn = (fromNs: number, toNs: number): boolean =>
      events.some((event) => event.type === 'note' && event.node === node.id && fromNs < event.time && event.time <= toNs)
    const hasChanged = hasEventIn(sampledNs, atNs)
    if (hasChanged === hasEventIn(atNs, next.time)) return { ...node, ...UNKNOWN_ROLE }
    return hasChanged ? later : node
  })
  return { ...scene, nodes }
}

function rowsOf(id: string, events: readonly LabEvent[]): readonly TimedRow[] {
  const samples = events.filter((event): event is EventOf<'faces'> => event.type === 'faces')
  return samples.flatMap(({ time, faces }) => faces.flatMap((row) => (row.id === id ? { time, row } : [])))
}
