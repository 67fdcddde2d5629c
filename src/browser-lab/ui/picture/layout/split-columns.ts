/** Divides the stage into a column for each side of a partition, with a gap between each two. */
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { Box } from '../geometry.ts'

const GAP_EM = 2.4
const MARGIN_EM = 0.3

/** The processes and clients of each side, from left to right. Those that are not listed reach several sides, and sit in the first gap. */
export type Sides = readonly (readonly EndpointId[])[]

export interface Columns {
  readonly sides: readonly Box[]
  readonly gaps: readonly Box[]
  readonly cellWidth: number
}

/** `cells` gives the width of each side in cells, and `gapCells` that of the first gap, if something sits there. */
export function splitColumns(box: Box, cells: readonly number[], gapCells: number, em: number): Columns {
  const free = box.width - (2 * MARGIN_EM + (cells.length - 1) * GAP_EM) * em
  const cellWidth = free / cells.reduce((sum, count) => sum + count, gapCells)
  const sides: Box[] = []
  const gaps: Box[] = []
  let x = box.x + MARGIN_EM * em
  const take = (width: number): Box => {
    x += width
    return { ...box, x: x - width, width }
  }
  for (const [at, count] of cells.entries()) {
    if (at > 0) gaps.push(take(GAP_EM * em + (at === 1 ? gapCells * cellWidth : 0)))
    sides.push(take(count * cellWidth))
  }
  return { sides, gaps, cellWidth }
}
