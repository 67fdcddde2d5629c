/** The columns of the slow-motion picture, and how text is written into its rows. */
import type { NodeScene } from '../../../events/scene/scene.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { ellipsize, printable } from '../../../util/text-width.ts'
import { BLANK_CELL, type ScreenCell } from '../../draw/cell-rows.ts'
import type { Style, Tone } from '../../style/styled-text.ts'

const SIGNS = {
  lifeline: '│',
  line: '─',
  right: '▶',
  left: '◀',
  toRight: '├',
  toLeft: '┤',
  toBoth: '┼',
  lost: '✗',
  ahead: '·',
  to: '→',
  sideStart: '╭',
  sideEnd: '╮',
}
const ASCII_SIGNS: typeof SIGNS = {
  lifeline: '|',
  line: '-',
  right: '>',
  left: '<',
  toRight: '+',
  toLeft: '+',
  toBoth: '+',
  lost: 'x',
  ahead: '.',
  to: '>',
  sideStart: '[',
  sideEnd: ']',
}
/** All clients share one column. */
export const CLIENTS = 'clients'

export interface Lanes {
  readonly cells: number
  readonly width: number
  /** The position of each column's lifeline. */
  readonly at: ReadonlyMap<EndpointId, number>
  readonly down: ReadonlySet<EndpointId>
  readonly signs: typeof SIGNS
}

export function lanesOf(nodes: readonly NodeScene[], cells: number, { ascii }: Style): Lanes {
  const ids = [CLIENTS, ...nodes.map(({ id }) => id)]
  const width = Math.floor(cells / ids.length)
  const at = new Map(ids.map((id, column) => [id, column * width + Math.floor(width / 2)]))
  const down = new Set(nodes.filter(({ state }) => state === 'dead').map(({ id }) => id))
  return { cells, width, at, down, signs: ascii ? ASCII_SIGNS : SIGNS }
}

export function blankRow({ cells }: Pick<Lanes, 'cells'>): ScreenCell[] {
  return Array.from({ length: cells }, () => BLANK_CELL)
}

export function lifelines({ cells, at, down, signs }: Lanes): ScreenCell[] {
  const row = blankRow({ cells })
  for (const [id, position] of at) if (!down.has(id)) row[position] = { sign: signs.lifeline, tone: 'dim' }
  return row
}

export function writeCentred(row: ScreenCell[], { at, width }: Lanes, id: EndpointId, text: string, tone: Tone): void {
  const shown = ellipsize(text, width)
  write(row, (at.get(id) ?? 0) - Math.floor(shown.length / 2), shown, tone)
}

/** A user's protocol chooses these texts. Each character must fill one cell. */
export function plainLabel(text: string): string {
  return printable(text).replace(/[^ -~]/gu, '?')
}

export function write(row: ScreenCell[], start: number, text: string, tone: Tone): void {
  for (const [offset, sign] of [...text].entries()) if (row[start + offset] !== undefined) row[start + offset] = { sign, tone }
}
