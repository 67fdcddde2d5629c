/** Places clients in a row. Each has a cell, with its caption beside it if the cell is wide, or else below. */
import type { EndpointId } from '../../../../protocol/machine.ts'
import { type Box, clamp } from '../geometry.ts'
import { type Cast, captionLinePx, type Seat } from './seats.ts'

const RADIUS_EM = 1.15
/** A client is this many radii high, and needs about as much width. */
const RADII = 2.3
const WIDE_CELL_EM = 11
/** A client leaves the middle of a wide cell until it has this much room on its right. */
const LONG_CAPTION_EM = 14

export function clientRowHeight({ clients, clientLines = 2 }: Cast, width: number, em: number): number {
  if (clients.length === 0) return 0
  const [disc, caption] = [RADII * RADIUS_EM * em, clientLines * captionLinePx(em)]
  return 0.2 * em + (isWide(width / clients.length, em) ? Math.max(disc, caption) : disc + caption)
}

export function clientRow({ clients, clientLines: lines = 2 }: Cast, box: Box, em: number): [EndpointId, Seat][] {
  const width = box.width / clients.length
  const radius = Math.min(RADIUS_EM * em, width / RADII)
  return clients.map((id, at): [EndpointId, Seat] => {
    const left = box.x + at * width
    if (!isWide(width, em)) {
      const [x, y] = [left + width / 2, box.y + (RADII / 2) * radius]
      const caption = { x, y: y + 1.1 * radius, width: width - 0.6 * em, lines }
      return [id, { x, y, radius, caption: { ...caption, anchor: 'middle', grows: 'down' } }]
    }
    const [x, y] = [left + clamp(width - LONG_CAPTION_EM * em, 1.5 * radius, width / 2), box.y + box.height / 2]
    const caption = { x: x + 1.45 * radius, y, width: left + width - x - 1.75 * radius, lines }
    return [id, { x, y, radius, caption: { ...caption, anchor: 'start', grows: 'both' } }]
  })
}

function isWide(cellWidth: number, em: number): boolean {
  return cellWidth >= WIDE_CELL_EM * em
}
