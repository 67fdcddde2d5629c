/** Places the processes on an ellipse, and the clients in a row below it. */
import { isNode } from '../../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import { clamp, distance, type Size } from '../geometry.ts'
import { clientRow, clientRowHeight } from './client-row.ts'
import { type Cast, captionLinePx, type Seat, type Seating } from './seats.ts'

export function ellipseSeating(cast: Cast, size: Size, em: number): Seating {
  const order = clockwise(cast)
  const count = order.length
  const rowHeight = clientRowHeight(cast, size.width, em)
  const row = { x: 0, y: size.height - rowHeight, width: size.width, height: rowHeight }
  const isSmall = size.width < 23 * em || row.y < 24 * em
  const isWide = size.width > Math.max(size.height + 12 * em, 37 * em)
  const lines = count <= 6 ? (isSmall ? 2 : 3) : count <= 10 ? (isSmall ? 1 : 2) : isWide && !isSmall ? 1 : 0
  const radius = clamp(Math.min(size.width, row.y * 1.25) / (8 + count * 1.15), 0.95 * em, 2.5 * em)
  const captionGap = radius * 1.3 + 0.2 * em
  const captionHeight = captionGap + lines * captionLinePx(em) + 0.3 * em
  const sideWidth = isWide ? 8.5 * em : count > 8 && lines > 0 ? 4.6 * em : 0

  // No process sits at the bottom, where the clients' messages come in.
  const turns = order.map((_, at) => (count === 1 ? 0 : 0.5 + (at + 0.5) / count))
  const units = turns.map((turn) => ({ x: Math.sin(turn * 2 * Math.PI), y: -Math.cos(turn * 2 * Math.PI) }))
  const [top, bottom] = [Math.min(...units.map(({ y }) => y)), Math.max(0.2, ...units.map(({ y }) => y))]
  const widest = Math.max(0.5, ...units.map(({ x }) => x))
  const roomX = (size.width / 2 - Math.max(captionGap + sideWidth + 0.3 * em, lines === 0 ? 0 : 4.8 * em)) / widest
  const roomY = (row.y - 2 * captionHeight) / (bottom - top)
  const radiusX = Math.max(em, Math.min(roomX, roomY * (isSmall ? 2.2 : 1.45)))
  const radiusY = Math.max(em, Math.min(roomY, radiusX * 1.15))
  const spare = Math.max(0, roomY - radiusY) * (bottom - top)
  const centre = { x: size.width / 2, y: captionHeight + spare / 2 - top * radiusY }

  const points = units.map(({ x, y }) => ({ x: centre.x + x * radiusX, y: centre.y + y * radiusY }))
  const processes = new Map(
    order.map((id, at): [EndpointId, Seat] => {
      const [point = centre, unit = centre] = [points[at], units[at]]
      const nearest = Math.min(...points.filter((other) => other !== point).map((other) => distance(point, other)))
      if (sideWidth > 0 && Math.abs(unit.x) > 0.62) {
        const x = point.x + Math.sign(unit.x) * captionGap
        const width = Math.min(13 * em, unit.x > 0 ? size.width - x : x)
        return [
          id,
          {
            ...point,
            radius,
            caption: {
              x,
              y: point.y,
              anchor: unit.x > 0 ? 'start' : 'end',
              grows: 'both',
              width,
              lines: clamp(Math.floor(nearest / (1.7 * em)), 1, 4),
            },
          },
        ]
      }

      const outwards = Math.min(point.x, size.width - point.x)
      // A caption at the stage's edge moves inwards, and must still end before half the way to its neighbour.
      const width = Math.min(12 * em, nearest, 2.5 * outwards, outwards + nearest / 2 - 0.3 * em)
      const grows = unit.y < 0.01 ? 'up' : 'down'
      const y = point.y + (grows === 'up' ? -captionGap : captionGap)
      return [id, { ...point, radius, caption: { x: point.x, y, anchor: 'middle', grows, width, lines } }]
    }),
  )
  return { em, size, centre, processes, clients: new Map(clientRow(cast, row, em)) }
}

/** Orders the processes from the bottom. Helpers, or else the first node, come near the top, and no group is split. */
function clockwise({ processes, groups }: Cast): readonly EndpointId[] {
  const ungrouped = new Set(processes)
  const grouped = groups.map((group) => group.filter((id) => ungrouped.delete(id)))
  const helpers = [...ungrouped].filter((id) => !isNode(id))
  const single = [...ungrouped].filter(isNode).map((id) => [id])
  const blocks = [helpers, ...grouped, ...single].filter(({ length }) => length > 0)
  const left: EndpointId[] = []
  const wanted = (processes.length - (blocks[0]?.length ?? 0)) / 2
  while (blocks.length > 1 && left.length + (blocks.at(-1)?.length ?? 0) / 2 < wanted) left.unshift(...(blocks.pop() ?? []))
  return [...left, ...blocks.flat()]
}
