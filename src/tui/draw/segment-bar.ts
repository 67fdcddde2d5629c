/** Draws shards, key ranges or tasks as a horizontal bar, in which each gets one or more character cells. */
import type { Style, StyledRow } from '../style/styled-text.ts'
import { joinCells, type ScreenCell } from './cell-rows.ts'

const MAX_ROWS = 4
const MAX_CELLS = 4

export function bandRows(items: readonly ScreenCell[], columns: number, style: Style): readonly StyledRow[] {
  const cellsPerItem = Math.max(1, Math.min(MAX_CELLS, Math.floor(columns / items.length)))
  const perRow = Math.max(1, Math.floor(columns / cellsPerItem))
  const rows: StyledRow[] = []
  for (let first = 0; first < items.length && rows.length < MAX_ROWS; first += perRow) {
    const cells = items.slice(first, first + perRow).flatMap((cell) => {
      const filler: ScreenCell = { sign: style.ascii ? '-' : '─', tone: cell.tone }
      return [cell, ...Array.from({ length: cellsPerItem - 1 }, () => filler)]
    })
    rows.push(joinCells(cells))
  }
  return rows
}
