/** Places the processes in rows. Each has a cell, with its caption and its items beside it if the cell is wide and low, or else below. */
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { Picture, PictureGroup } from '../../../../protocol/public/types.ts'
import { type Box, clamp, type Size, sum } from '../geometry.ts'
import { isTable } from '../item-sizes.ts'
import { type Cast, captionLinePx, type Seat, type Seating } from './seats.ts'
import { type Columns, type Sides, splitColumns } from './split-columns.ts'

/** The room at the left for the names of the tiers, which are written upwards. */
const NAME_EM = 1.3
const MIN_CELL_EM = 3.6
const MIN_SPLIT_CELL_EM = 2.6
/** A cell of at least this width has its caption beside its process, unless `TALL_CELL_LINES` lines fit below the process. */
const WIDE_CELL_EM = 13
const TALL_CELL_LINES = 4
/** A table needs this many lines of text for its title, its headings and three rows. */
const TABLE_LINES = 6.25
/** A row that gives height to a table keeps enough for its processes. */
const MIN_ROW_EM = 2.1
/** The distance from a process with a table beside it to the edge of its cell. */
const TABLE_INSET_EM = 3.5

/** `top` is the height that stays free above the first row. */
export function tierSeating(cast: Cast, { tiers = [], nodes = {} }: Picture, sides: Sides, size: Size, em: number, top = 0): Seating {
  const width = size.width - NAME_EM * em
  const rows = rowsOf(cast, tiers, Math.max(1, Math.floor(width / (MIN_CELL_EM * em))))
  // The heights depend on whether a row can hold items, not on their number, so that nothing moves when they come and go.
  const weights = rows.map(({ members }, row) => {
    const hasItems = members.some((id) => nodes[id]?.holds !== undefined)
    const isWide = width / members.length >= WIDE_CELL_EM * em
    if (hasItems) return isWide ? 1.7 : 3
    const hasOnlyClients = members.every((id) => cast.clients.includes(id))
    // Clients between two tiers need room for the labels of their links on both sides.
    if (hasOnlyClients && row > 0 && row < rows.length - 1) return 2.2
    return isWide || hasOnlyClients ? 1 : 1.6
  })
  const unit = (size.height - top) / sum(weights)
  const hasTable = (id: EndpointId): boolean => isTable(nodes[id]?.holds ?? [])
  const heights = withRoomForTables(
    rows.map(({ members }, row) => ({ height: unit * (weights[row] ?? 1), hasTable: members.some(hasTable) })),
    em,
  )
  const whole = { x: NAME_EM * em, y: 0, width, height: size.height }
  // The rows at the top that reach all sides, as clients often do, keep the whole width.
  const firstSplit = Math.max(
    0,
    rows.findIndex(({ members }) => members.some((id) => sides.flat().includes(id))),
  )
  const splitY = sum(heights.slice(0, firstSplit))
  const split = splitOf(rows.slice(firstSplit), sides, { ...whole, y: splitY, height: size.height - splitY }, em)
  const narrowest = Math.min(split?.cellWidth ?? width, width / Math.max(...rows.map(({ members }) => members.length)))
  const radius = clamp(Math.min(unit * 0.34, narrowest / 3.4), 0.8 * em, 1.9 * em)
  const columnOf = (id: EndpointId): Box => split?.sides[sides.findIndex((side) => side.includes(id))] ?? split?.gaps[0] ?? whole
  const bands: (Box & { readonly name: string })[] = []
  const seats: [EndpointId, Seat][] = []
  for (const [row, { name, members }] of rows.entries()) {
    const above = bands.at(-1)
    const band = {
      name,
      x: 0,
      y: above === undefined ? top : above.y + above.height,
      width: size.width,
      height: heights[row] ?? unit,
    }
    bands.push(band)
    for (const id of members) {
      const column = row < firstSplit ? whole : columnOf(id)
      const neighbours = row < firstSplit ? members : members.filter((other) => columnOf(other) === column)
      const cellWidth = column.width / neighbours.length
      const cell = { ...band, x: column.x + neighbours.indexOf(id) * cellWidth, width: cellWidth }
      const isClient = cast.clients.includes(id)
      // All links of a single process at the top would cross a caption below it.
      const prefersBeside = !isClient && row === 0 && members.length === 1
      const isInnerClient = isClient && row > 0 && row < rows.length - 1
      const lowerPart = { ...cell, y: cell.y + cell.height / 3, height: (2 * cell.height) / 3 }
      const seat = seatIn(isInnerClient ? lowerPart : cell, isClient ? Math.min(radius, 1.3 * em) : radius, em, prefersBeside)
      const hasTableBeside = hasTable(id) && seat.caption.anchor === 'start' && neighbours.length > 1
      if (hasTableBeside) seats.push([id, withTableOutside(seat, cell, neighbours.indexOf(id) < (neighbours.length - 1) / 2, em)])
      // A client without a caption needs no room beside it.
      else seats.push([id, isClient && nodes[id] === undefined ? { ...seat, x: cell.x + cellWidth / 2 } : seat])
    }
  }
  return {
    em,
    size,
    centre: { x: size.width / 2, y: size.height / 2 },
    processes: new Map(seats.filter(([id]) => !cast.clients.includes(id))),
    clients: new Map(seats.filter(([id]) => cast.clients.includes(id))),
    bands,
    ...(split !== null && { split }),
  }
}

/** Returns the rows' heights. In a low picture, the rows with tables take the height that the others can spare. */
function withRoomForTables(rows: readonly { readonly height: number; readonly hasTable: boolean }[], em: number): readonly number[] {
  const lacking = rows.map(({ height, hasTable }) => (hasTable ? Math.max(0, TABLE_LINES * captionLinePx(em) - height) : 0))
  const spare = rows.map(({ height, hasTable }) => (hasTable ? 0 : Math.max(0, height - MIN_ROW_EM * em)))
  const moved = Math.min(sum(lacking), sum(spare))
  const shareOf = (parts: readonly number[], row: number): number => (moved === 0 ? 0 : (moved * (parts[row] ?? 0)) / sum(parts))
  return rows.map(({ height }, row) => height + shareOf(lacking, row) - shareOf(spare, row))
}

/** Arrows come from the middle of the picture, so the process sits on that side of its cell, and its table gets the rest. */
function withTableOutside(seat: Seat, cell: Box, isLeft: boolean, em: number): Seat {
  const inset = TABLE_INSET_EM * em
  const gap = 1.4 * seat.radius
  const x = isLeft ? cell.x + cell.width - inset : cell.x + inset
  const width = cell.width - inset - gap - 0.3 * em
  return { ...seat, x, caption: { ...seat.caption, x: isLeft ? x - gap : x + gap, width, anchor: isLeft ? 'end' : 'start' } }
}

/** Returns null if there is no partition, or no room to pull its sides apart. */
function splitOf(rows: readonly PictureGroup[], sides: Sides, box: Box, em: number): Columns | null {
  if (sides.length === 0) return null
  const mostInRow = (isIn: (id: EndpointId) => boolean): number => Math.max(...rows.map(({ members }) => members.filter(isIn).length))
  const cells = sides.map((side) => mostInRow((id) => side.includes(id)))
  const gapCells = mostInRow((id) => !sides.flat().includes(id))
  const columns = splitColumns(box, cells, gapCells, em)
  return columns.cellWidth < MIN_SPLIT_CELL_EM * em ? null : columns
}

/** Gives each process and client one row. Clients that are not listed join the tier of those that are. A long tier takes several rows. */
function rowsOf({ processes, clients }: Cast, tiers: readonly PictureGroup[], perRow: number): readonly PictureGroup[] {
  const unseated = new Set([...processes, ...clients])
  const listed = tiers.map(({ name, members }) => ({ name, members: members.filter((id) => unseated.delete(id)) }))
  const top = { name: '', members: [] as EndpointId[] }
  const ofClients = listed.find(({ members }) => members.some((id) => clients.includes(id))) ?? top
  ofClients.members.push(...clients.filter((id) => unseated.delete(id)))
  if (ofClients.members.every((id) => clients.includes(id))) ofClients.members.sort((a, b) => clients.indexOf(a) - clients.indexOf(b))
  return [top, ...listed, { name: '', members: [...unseated] }].flatMap(({ name, members }) => {
    const count = Math.ceil(members.length / perRow)
    const length = Math.ceil(members.length / count)
    return Array.from({ length: count }, (_, at) => ({ name, members: members.slice(at * length, (at + 1) * length) }))
  })
}

function seatIn({ x: left, y: top, width, height }: Box, radius: number, em: number, prefersBeside: boolean): Seat {
  const linesIn = (room: number): number => Math.max(0, room / captionLinePx(em))
  if (width >= WIDE_CELL_EM * em && (prefersBeside || linesIn(height - 2.45 * radius) < TALL_CELL_LINES)) {
    const x = left + clamp(width - 12 * em - radius, 1.5 * radius, width / 2)
    const caption = {
      x: x + 1.4 * radius,
      y: top + height / 2,
      width: left + width - x - 1.6 * radius,
      lines: linesIn(height - 0.2 * em),
    }
    return { x, y: caption.y, radius, caption: { ...caption, anchor: 'start', grows: 'both' } }
  }
  const [x, y] = [left + width / 2, top + Math.min(height / 2, Math.max(1.35 * radius, 0.2 * height))]
  const caption = { x, y: y + 1.1 * radius, width: width - 0.3 * em, lines: linesIn(top + height - y - 1.1 * radius) }
  return { x, y, radius, caption: { ...caption, anchor: 'middle', grows: 'down' } }
}
