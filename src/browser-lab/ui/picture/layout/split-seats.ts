/** Places each side of a partition on a grid of its own, with its clients below it. */
import type { EndpointId } from '../../../../protocol/machine.ts'
import { type Box, clamp, type Disc, type Size } from '../geometry.ts'
import { type Cast, captionLinePx, type Seat, type Seating } from './seats.ts'
import { type Columns, type Sides, splitColumns } from './split-columns.ts'

/** The proportions of a cell that suit a process with its caption. */
const CELL = { width: 8, height: 7 }
const MAX_ROWS = 6
/** A process with its crown and its timer is this many radii high. */
const DISC_RADII = 2.7
const CLIENT_RADII = 2.6

interface Grid {
  readonly columns: Columns
  readonly rows: number
}

export function splitSeating(cast: Cast, sides: Sides, size: Size, em: number): Seating {
  const clientRadius = 1.15 * em
  const gridHeight = size.height - 2.5 * clientRadius
  const groups = membersOf(cast.processes, sides)
  const { columns, rows } = bestGrid(groups, { x: 0, y: 0, width: size.width, height: gridHeight }, em)
  const radius = clamp(Math.min(columns.cellWidth / 3.2, (gridHeight / rows - 2 * captionLinePx(em)) / DISC_RADII), 0.9 * em, 2.2 * em)
  const [firstGap] = columns.gaps
  const boxes = [...columns.sides, ...(firstGap === undefined ? [] : [firstGap])]
  const clientGroups = membersOf(cast.clients, sides)
  const processes = boxes.flatMap((box, at) => gridSeats(groups[at] ?? [], box, rows, radius, em))
  const clients = boxes.flatMap((box, at) => clientSeats(clientGroups[at] ?? [], box, size.height - 1.35 * clientRadius, clientRadius))
  // A client that reaches all sides sits below the gap, and so must not seem to belong to one.
  const hasSharedClients = (clientGroups.at(-1)?.length ?? 0) > 0
  const heightOf = (side: number): number => (clientGroups[side]?.length === 0 && hasSharedClients ? gridHeight : size.height - 2)
  return {
    em,
    size,
    centre: { x: size.width / 2, y: size.height / 2 },
    processes: new Map(processes),
    clients: new Map(clients),
    split: {
      sides: columns.sides.map((box, side) => ({ ...box, height: heightOf(side) })),
      gaps: columns.gaps.map((box) => ({ ...box, height: hasSharedClients ? gridHeight : size.height })),
    },
  }
}

/** Returns those of each side, and last those that are on none. */
function membersOf(ids: readonly EndpointId[], sides: Sides): EndpointId[][] {
  const ofSides = sides.map((side) => ids.filter((id) => side.includes(id)))
  return [...ofSides, ids.filter((id) => !ofSides.flat().includes(id))]
}

/** Chooses the number of rows that gives the largest cells. */
function bestGrid(groups: readonly (readonly EndpointId[])[], box: Box, em: number): Grid {
  const grids = Array.from({ length: MAX_ROWS }, (_, at): Grid => {
    const cells = groups.map(({ length }) => Math.ceil(length / (at + 1)))
    return { rows: at + 1, columns: splitColumns(box, cells.slice(0, -1), 0.5 * (cells.at(-1) ?? 0), em) }
  })
  const scaleOf = ({ columns, rows }: Grid): number => Math.min(columns.cellWidth / CELL.width, box.height / rows / CELL.height)
  return grids.reduce((best, grid) => (scaleOf(grid) > scaleOf(best) ? grid : best))
}

/** The first row is the shorter one, so that three processes form a triangle. */
function gridSeats(ids: readonly EndpointId[], box: Box, maxRows: number, radius: number, em: number): [EndpointId, Seat][] {
  const perRow = Math.ceil(ids.length / maxRows)
  const rowCount = Math.ceil(ids.length / perRow)
  const height = box.height / rowCount
  const lines = clamp(Math.floor((height - DISC_RADII * radius) / captionLinePx(em)), 0, 3)
  const spare = Math.max(0, height - DISC_RADII * radius - lines * captionLinePx(em))
  return Array.from({ length: rowCount }, (_, row) => {
    const end = ids.length - (rowCount - 1 - row) * perRow
    const members = ids.slice(Math.max(0, end - perRow), end)
    const width = box.width / members.length
    return members.map((id, at): [EndpointId, Seat] => {
      const [x, y] = [box.x + (at + 0.5) * width, box.y + row * height + spare / 2 + 1.42 * radius]
      const caption = { x, y: y + 1.28 * radius, width: width - 0.3 * em, lines }
      return [id, { x, y, radius, caption: { ...caption, anchor: 'middle', grows: 'down' } }]
    })
  }).flat()
}

/** Clients that do not fit their column shrink, down to two thirds of their size. */
function clientSeats(ids: readonly EndpointId[], box: Box, y: number, usualRadius: number): [EndpointId, Disc][] {
  const radius = clamp(box.width / ids.length / CLIENT_RADII, 0.67 * usualRadius, usualRadius)
  const isAlone = ids.length === 1
  return ids.map((id, at) => {
    const x = box.x + box.width / 2 + (at - (ids.length - 1) / 2) * CLIENT_RADII * radius
    return [id, { x, y, radius: isAlone ? usualRadius : radius }]
  })
}
