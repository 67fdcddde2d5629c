/** How the items of a mode's picture look, and how many fit at a process. */
import type { PictureItem } from '../../../protocol/public/types.ts'
import { shorten } from './geometry.ts'
import { hueClass } from './node-look.ts'

const SIGNS = { good: '✓\u00a0', warn: '!\u00a0', bad: '✗\u00a0', dim: '', strong: '' } as const
/** An item's padding and its gap to the next, in characters. */
export const ITEM_MARGIN = 1.3

export interface ItemLook {
  readonly text: string
  readonly classes: string
}

export function lookOf(item: PictureItem): ItemLook {
  if (typeof item === 'string') return { text: item, classes: 'item' }
  const { text, style, tentative, colour } = item
  const classes = ['item', style, tentative && 'tentative', colour !== undefined && `coloured ${hueClass(colour)}`]
  return { text: `${style === undefined ? '' : SIGNS[style]}${text}`.trim(), classes: classes.filter(Boolean).join(' ') }
}

export function charsOf(row: readonly ItemLook[]): number {
  return row.reduce((sum, { text }) => sum + text.length + ITEM_MARGIN, 0)
}

/** Wraps the items into rows. The last place counts those that do not fit. */
export function itemRows(items: readonly PictureItem[], chars: number, maxRows: number): readonly (readonly ItemLook[])[] {
  const rows: ItemLook[][] = []
  for (const { text, classes } of items.map(lookOf)) {
    const look = { text: shorten(text, Math.max(3, Math.floor(chars - 1))), classes }
    const row = rows.at(-1)
    if (row !== undefined && charsOf([...row, look]) <= chars) row.push(look)
    else rows.push([look])
  }
  const shown = rows.slice(0, maxRows)
  const last = shown.at(-1)
  if (last === undefined || shown.length === rows.length) return shown
  const count = (): ItemLook => ({ text: `+${items.length - shown.flat().length}`, classes: 'item more' })
  while (last.length > (shown.length === 1 ? 1 : 0) && charsOf([...last, count()]) > chars) last.pop()
  last.push(count())
  return shown
}
