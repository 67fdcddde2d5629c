/** Styled text as rows of spans (pieces of text with one style each), so that truncating a row never cuts an escape sequence. */
import { ellipsize, printable, textWidth } from '../../util/text-width.ts'
import { type PaletteName, palettes, type Tone } from './palette.ts'

export type { Tone }

export interface Span {
  readonly text: string
  readonly tone: Tone
}

export type StyledRow = readonly Span[]

export interface Style {
  readonly colour: boolean
  /** Whether to use bold, dim and reverse even with colour off. Without them a suggested command would look like typed text. */
  readonly weights?: boolean
  /** Whether to use only ASCII glyphs, for the Linux console and limited fonts. */
  readonly ascii: boolean
  /** Defaults to the dark palette. */
  readonly palette?: PaletteName
}

const { sixteen } = palettes
const MONOCHROME_CODES: Partial<Record<Tone, string>> = {
  dim: sixteen.dim,
  bold: sixteen.bold,
  reverse: sixteen.reverse,
  'good-badge': sixteen.reverse,
  'warn-badge': sixteen.reverse,
  'bad-badge': sixteen.reverse,
}

export function withoutEscapes({ ascii }: Style): Style {
  return { colour: false, ascii }
}

/** Creates a span with control characters escaped, so that user data cannot inject escape sequences into the terminal. */
export function span(text: string, tone: Tone = 'plain'): Span {
  return { text: printable(text), tone }
}

export function rowWidth(row: StyledRow): number {
  return row.reduce((sum, part) => sum + textWidth(part.text), 0)
}

export function fitRow(row: StyledRow, cells: number): StyledRow {
  if (rowWidth(row) <= cells) return row
  const fitted: Span[] = []
  let left = cells
  for (const part of row) {
    const width = textWidth(part.text)
    if (width < left) {
      fitted.push(part)
      left -= width
      continue
    }
    // Later spans are dropped, so the row must end in an ellipsis. The added space forces one even if this span fits exactly.
    fitted.push({ ...part, text: ellipsize(`${part.text} `, left) })
    break
  }
  return fitted
}

export function renderRow(row: StyledRow, style: Style): string {
  return row.map((part) => renderSpan(part, style)).join('')
}

/** Same-width ASCII replacements for characters that can occur in any text. */
const ASCII_FALLBACKS: Readonly<Record<string, string>> = { '…': '~', '–': '-', '·': '-', '×': 'x', '±': '~' }

export function toDisplayable(text: string, { ascii }: Style): string {
  return ascii ? text.replace(/[…–·×±]/g, (sign) => ASCII_FALLBACKS[sign] ?? sign) : text
}

function renderSpan(part: Span, style: Style): string {
  const code = style.colour
    ? palettes[style.palette ?? 'dark'][part.tone]
    : style.weights === true
      ? (MONOCHROME_CODES[part.tone] ?? '')
      : ''
  const text = toDisplayable(part.text, style)
  return code !== '' && text !== '' ? `\x1b[${code}m${text}\x1b[0m` : text
}

function padRow(row: StyledRow, cells: number): StyledRow {
  const room = cells - rowWidth(row)
  return room <= 0 ? fitRow(row, cells) : [...row, span(' '.repeat(room))]
}

export function justifyRow(left: StyledRow, right: StyledRow, cells: number): StyledRow {
  const tail = fitRow(right, cells)
  const room = cells - rowWidth(tail)
  return room < 4 ? fitRow(left, cells) : [...padRow(fitRow(left, room - 1), room), ...tail]
}
