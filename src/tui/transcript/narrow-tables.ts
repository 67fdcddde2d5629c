/** Fits the tables in a report to a narrow screen. Wrapping their rows one by one would put cells under the wrong headings. */
import { cutToWidth, textWidth } from '../../util/text-width.ts'

/** A column's cells from top to bottom, padded to the same width. */
type Column = readonly string[]

/** Two columns are a list of terms, which `wrapLine` wraps well. */
const MIN_COLUMNS = 3
const MIN_ROWS = 2
const GAP = '  '
const NARROW_GAP = ' '

/** Narrows the gaps of each table that is too wide, or else splits it into parts that repeat its first column. Other lines are kept. */
export function narrowTables(lines: readonly string[], cells: number): readonly string[] {
  return blocksOf(lines).flatMap((block) => narrowTable(block, cells))
}

/** Groups neighbouring lines that have a gap. Any other line is a block of its own. */
function blocksOf(lines: readonly string[]): readonly (readonly string[])[] {
  const hasGap = (line = ''): boolean => line.trim().includes(GAP)
  const starts = [...lines.keys()].filter((at) => !hasGap(lines[at]) || !hasGap(lines[at - 1]))
  return starts.map((start, at) => lines.slice(start, starts[at + 1]))
}

function narrowTable(lines: readonly string[], cells: number): readonly string[] {
  const fits = (rows: readonly string[]): boolean => rows.every((row) => textWidth(row) <= cells)
  if (lines.length < MIN_ROWS || fits(lines)) return lines
  const columns = columnsOf(lines)
  if (columns.length < MIN_COLUMNS) return lines
  const narrowed = joinColumns(columns, NARROW_GAP)
  if (fits(narrowed)) return narrowed
  const parts = splitColumns(columns, (part) => fits(joinColumns(part, GAP)))
  const split = parts.flatMap((part, at) => [...(at === 0 ? [] : ['']), ...joinColumns(part, GAP)])
  return fits(split) ? split : lines
}

/** Cuts the lines at the gaps that all of them share. */
function columnsOf(lines: readonly string[]): readonly Column[] {
  const masks = lines.map((line) => line.replace(/[^ ]+/g, (word) => 'x'.repeat(textWidth(word))))
  const width = masks.reduce((widest, mask) => Math.max(widest, mask.length), 0)
  const used = Array.from({ length: width }, (_, at) => (masks.some((mask) => mask[at] === 'x') ? 'x' : ' ')).join('')
  return [...used.matchAll(/x+(?: x+)*/g)].map(({ index, 0: { length } }) => lines.map((line) => cellAt(line, index, length)))
}

function cellAt(line: string, from: number, width: number): string {
  const text = cutToWidth(line.slice(cutToWidth(line, from).length), width)
  return text + ' '.repeat(width - textWidth(text))
}

function splitColumns([first = [], ...others]: readonly Column[], fits: (part: readonly Column[]) => boolean): readonly Column[][] {
  const parts: Column[][] = []
  for (const column of others) {
    const last = parts.at(-1)
    if (last !== undefined && fits([...last, column])) last.push(column)
    else parts.push([first, column])
  }
  return parts
}

function joinColumns(columns: readonly Column[], gap: string): readonly string[] {
  const rows = (columns[0] ?? []).map((_, row) => columns.map((column) => column[row]))
  return rows.map((row) => row.join(gap).trimEnd())
}
