/** Text formatting for the output of Dynamo's commands: tables and wrapping at 80 columns, sanitising, numbers and plurals. */
import { alignColumns } from '../../../util/aligned-columns.ts'

export const LINE_WIDTH = 80

/** Formats a table with a heading. Numeric columns are right-aligned, and lines are truncated to the screen width. */
export function formatTable(heading: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const right = heading.map((_, i) => rows.length > 0 && rows.every((cells) => /^(?:[\d,.]+(?: %)?|-)$/.test(cells[i] ?? '')))
  return alignColumns([heading, ...rows], (column) => right[column] === true).map((line) => truncate(line, LINE_WIDTH))
}

/** Wraps text at word boundaries, and indents continuation lines by two spaces. */
export function wrapText(text: string): string[] {
  const lines: string[] = []
  for (const word of text.split(' ')) {
    const last = lines.at(-1)
    if (last !== undefined && displayWidthOf(last) + 1 + displayWidthOf(word) <= LINE_WIDTH) lines[lines.length - 1] = `${last} ${word}`
    else lines.push(lines.length === 0 ? word : `  ${word}`)
  }
  return lines.map((line) => truncate(line, LINE_WIDTH))
}

/** Makes untrusted text safe to print: replaces control characters with a dot, and truncates with an ellipsis. */
export function sanitizeForDisplay(text: string, cells: number): string {
  return truncate(text.replace(/\p{Cc}/gu, '·'), cells)
}

function truncate(text: string, cells: number): string {
  if (displayWidthOf(text) <= cells) return text
  let prefix = ''
  let width = 0
  for (const char of text) {
    width += displayWidthOf(char)
    if (width > cells - 1) break
    prefix += char
  }
  return `${prefix}…`
}

/** The punctuation and block characters in this project's own output, which are one cell wide. */
const NARROW = /[\u2000-\u206f\u2500-\u259f]/

/** Returns an upper bound on the terminal width: any character that may be wide counts as two cells. */
function displayWidthOf(text: string): number {
  let width = 0
  for (const char of text) width += char < '\u1100' || NARROW.test(char) ? 1 : 2
  return width
}

export function plural(count: number, singular: string, many = `${singular}s`): string {
  return `${formatCount(count)} ${count === 1 ? singular : many}`
}

/** Formats 10000 as `10,000`. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',')
}

export function formatPercent(fraction: number): string {
  return `${(100 * fraction).toFixed(1)} %`
}
