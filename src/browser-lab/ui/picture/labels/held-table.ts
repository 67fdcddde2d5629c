/** Lays out the items of a process as a table, if they have sizes. A row ends when its sizes add up to 1. */
import type { PictureItem } from '../../../../protocol/public/types.ts'
import { plural } from '../../../../util/plural.ts'
import { sum } from '../geometry.ts'
import { sizeOf } from '../item-sizes.ts'
import { type ItemLook, type ItemRows, lookOf, type SizedItem } from '../items.ts'
import { fittingText, textWidth } from '../text-width.ts'

/** A cell's padding and its gap to the next. */
const CELL_MARGIN_EM = 0.55
/** A count has no outline, so it needs less. */
const COUNT_MARGIN_EM = 0.15
const COUNT_CLASSES = 'item more'
/** Thirds do not add up to exactly 1. */
const FULL_ROW = 0.999
/** The headings are shown only with room for a row of data and a count below them. */
const MIN_ROWS_WITH_HEADINGS = 3

type Rows = readonly (readonly ItemLook[])[]
type Row = readonly PictureItem[]

/** The rows and the columns that do not fit are counted. Only a text that is shortened, or a row that is left out, makes it `isCut`. */
export function tableRows(items: readonly PictureItem[], width: number, maxRows: number, px: number): ItemRows {
  const all = rowsOf(items)
  const { kept, hiddenCount } = fittingRows(all, maxRows)
  const counted = hiddenCount > 0 && maxRows > 0 ? [[countOf(plural(hiddenCount, 'row'))]] : []
  const looks = kept.map((row) => row.map(lookOf))
  const rows = [...withFittingColumns(looks, width, px), ...counted]
  const natural = columnWidths(rows, px)
  const scale = Math.min(1, width / sum(natural))
  const widths = natural.map((one) => one * scale)
  // A row of one item is a note, which spans the table.
  const sized = rows.map((row) =>
    row.map((look, at) => fitted(look, row.length > 1 ? (widths[at] ?? 0) : clampedWidth(look, sum(widths), width, px), px)),
  )
  const isShortened = sized.some((row, line) => row.some(({ text }, at) => text !== rows[line]?.[at]?.text))
  return { rows: sized, isCut: isShortened || kept.length < all.length }
}

/** Keeps the notes first, then the data, then the headings. Only rows of data are counted, and their count takes one of the rows. */
function fittingRows(all: readonly Row[], maxRows: number): { readonly kept: readonly Row[]; readonly hiddenCount: number } {
  if (all.length <= maxRows) return { kept: all, hiddenCount: 0 }
  const hasColumns = all.some(({ length }) => length > 1)
  const headings = all.slice(0, 1).filter((row) => row.every((item) => typeof item !== 'string' && item.style === 'strong'))
  const body = all.slice(headings.length)
  const { notes = [], data = [] } = Object.groupBy(body, ({ length }) => (hasColumns && length === 1 ? 'notes' : 'data'))
  const keptNotes = notes.slice(0, Math.max(0, maxRows - Math.min(1, data.length)))
  const keptHeadings = maxRows - keptNotes.length >= MIN_ROWS_WITH_HEADINGS ? headings : []
  const room = maxRows - keptNotes.length - keptHeadings.length
  const keptData = data.length <= room ? data : data.slice(0, Math.max(0, room - 1))
  const kept = new Set([...keptHeadings, ...keptData, ...keptNotes])
  return { kept: all.filter((row) => kept.has(row)), hiddenCount: data.length - keptData.length }
}

function rowsOf(items: readonly PictureItem[]): readonly Row[] {
  const rows: PictureItem[][] = []
  let filled = 1
  for (const item of items) {
    if (filled >= FULL_ROW) {
      rows.push([])
      filled = 0
    }
    rows.at(-1)?.push(item)
    filled += sizeOf(item)
  }
  return rows
}

/** Drops columns from the right, but keeps two. The first row ends with their number. */
function withFittingColumns(rows: Rows, width: number, px: number): Rows {
  const total = Math.max(0, ...rows.map(({ length }) => length))
  const firstOf = (count: number): Rows =>
    rows.map((row, line) => (row.length <= count ? row : [...row.slice(0, count), countOf(line === 0 ? `${total - count}` : '')]))
  let count = total
  while (count > 2 && sum(columnWidths(firstOf(count), px)) > width) count--
  return firstOf(count)
}

function countOf(text: string): ItemLook {
  return { text: text && `+${text}`, classes: COUNT_CLASSES }
}

function columnWidths(rows: Rows, px: number): readonly number[] {
  const widths: number[] = []
  for (const row of rows.filter(({ length }) => length > 1))
    for (const [at, look] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, cellWidth(look, px))
  return widths
}

function cellWidth({ text, classes, isBold = false }: ItemLook, px: number): number {
  return textWidth(text, { px, isBold }) + (classes === COUNT_CLASSES ? COUNT_MARGIN_EM : CELL_MARGIN_EM) * px
}

function clampedWidth(look: ItemLook, least: number, most: number, px: number): number {
  return Math.min(most, Math.max(least, cellWidth(look, px)))
}

function fitted(look: ItemLook, width: number, px: number): SizedItem {
  if (look.classes === COUNT_CLASSES || cellWidth(look, px) <= width) return { ...look, width }
  return { ...look, width, text: fittingText([look.text], width - 2, { px, isBold: look.isBold ?? false }) }
}
