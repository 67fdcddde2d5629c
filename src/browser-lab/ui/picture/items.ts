/** How the items of a mode's picture look, and how many fit at a process. */
import type { PictureItem } from '../../../protocol/public/types.ts'
import { hueClass } from './node-look.ts'
import { fittingText, textWidth } from './text-width.ts'

const SIGNS = { good: '✓\u00a0', warn: '!\u00a0', bad: '✗\u00a0', dim: '', strong: '' } as const
/** An item's padding and its gap to the next. */
const ITEM_MARGIN_EM = 0.75

export interface ItemLook {
  readonly text: string
  readonly classes: string
  readonly isBold?: boolean
}

export interface SizedItem extends ItemLook {
  readonly width: number
}

export interface ItemRows<Item = SizedItem> {
  readonly rows: readonly (readonly Item[])[]
  readonly isCut: boolean
}

export function lookOf(item: PictureItem): ItemLook {
  if (typeof item === 'string') return { text: item, classes: 'item' }
  const { text, style, tentative, colour } = item
  const classes = ['item', style, tentative && 'tentative', colour !== undefined && `coloured ${hueClass(colour)}`]
  const isBold = style !== undefined && style !== 'dim'
  return { text: `${style === undefined ? '' : SIGNS[style]}${text}`.trim(), classes: classes.filter(Boolean).join(' '), isBold }
}

export function widthOfItems(row: readonly ItemLook[], px: number): number {
  return row.reduce((sum, { text, isBold = false }) => sum + textWidth(text, { px, isBold }) + ITEM_MARGIN_EM * px, 0)
}

/** Wraps the items into rows of this width. The last place counts those that do not fit. */
export function itemRows(items: readonly PictureItem[], width: number, maxRows: number, px: number): ItemRows {
  const { rows, isCut } = wrapped(items, width, maxRows, px)
  return { rows: rows.map((row) => row.map((look) => ({ ...look, width: widthOfItems([look], px) }))), isCut }
}

function wrapped(items: readonly PictureItem[], width: number, maxRows: number, px: number): ItemRows<ItemLook> {
  const shortened = (look: ItemLook, room: number): ItemLook => ({
    ...look,
    text: fittingText([look.text], room - ITEM_MARGIN_EM * px, { px, isBold: look.isBold ?? false }),
  })
  const looks = items.map(lookOf)
  const all: ItemLook[][] = []
  for (const look of looks.map((each) => shortened(each, width))) {
    const row = all.at(-1)
    if (row !== undefined && widthOfItems([...row, look], px) <= width) row.push(look)
    else all.push([look])
  }
  const rows = all.slice(0, maxRows)
  const last = rows.at(-1)
  if (last === undefined || rows.length === all.length) return { rows, isCut: rows.flat().some(({ text }, at) => text !== looks[at]?.text) }
  const count = (): ItemLook => ({ text: `+${items.length - rows.flat().length}`, classes: 'item more' })
  while (last.length > (rows.length === 1 ? 1 : 0) && widthOfItems([...last, count()], px) > width) last.pop()
  const kept = last.map((look) => shortened(look, width - widthOfItems([count()], px)))
  return { rows: [...rows.slice(0, -1), [...kept, count()]], isCut: true }
}
