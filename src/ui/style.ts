/** Rows as spans of styled text, so that cutting to the screen's width never cuts an escape sequence. */
import { ellipsize, printable, textWidth } from '../lab/execute/text-width.ts'
import { type PaletteName, palettes } from './palette.ts'

/** `hue0` … `hue5`: things told apart, such as terms and nodes; none of them means good or bad. */
export type Tone =
  | 'plain'
  | 'dim'
  | 'bold'
  | 'good'
  | 'warn'
  | 'bad'
  | 'accent'
  | 'reverse'
  /** On a ground of the tone's colour, for the one word that must be seen. */
  | 'good-badge'
  | 'warn-badge'
  | 'bad-badge'
  | 'hue0'
  | 'hue1'
  | 'hue2'
  | 'hue3'
  | 'hue4'
  | 'hue5'
  | 'hue0-badge'
  | 'hue1-badge'
  | 'hue2-badge'
  | 'hue3-badge'
  | 'hue4-badge'
  | 'hue5-badge'

export interface Span {
  readonly text: string
  readonly tone: Tone
}

export type Row = readonly Span[]

export interface Style {
  readonly colour: boolean
  /** Bold, dim and reverse also without colours: on a screen grey words would otherwise look typed. */
  readonly weights?: boolean
  /** Only ASCII signs: for the Linux console and fonts without the rest. */
  readonly ascii: boolean
  /** The colours; for a dark ground if left out. */
  readonly palette?: PaletteName
}

const { sixteen } = palettes
const weights: Partial<Record<Tone, string>> = {
  dim: sixteen.dim,
  bold: sixteen.bold,
  reverse: sixteen.reverse,
  'good-badge': sixteen.reverse,
  'warn-badge': sixteen.reverse,
  'bad-badge': sixteen.reverse,
  'hue0-badge': sixteen.reverse,
  'hue1-badge': sixteen.reverse,
  'hue2-badge': sixteen.reverse,
  'hue3-badge': sixteen.reverse,
  'hue4-badge': sixteen.reverse,
  'hue5-badge': sixteen.reverse,
}

/** The same signs in a pipe or a file, where an escape sequence would be text. */
export function withoutEscapes({ ascii }: Style): Style {
  return { colour: false, ascii }
}

/** Every row of every screen is made here, so no view can send a user's control character to the terminal. */
export function span(text: string, tone: Tone = 'plain'): Span {
  return { text: printable(text), tone }
}

export function rowWidth(row: Row): number {
  return row.reduce((sum, one) => sum + textWidth(one.text), 0)
}

/** The row cut to `cells`, the cut shown by an ellipsis. */
export function fitRow(row: Row, cells: number): Row {
  if (rowWidth(row) <= cells) return row
  const fitted: Span[] = []
  let left = cells
  for (const one of row) {
    const width = textWidth(one.text)
    if (width < left) {
      fitted.push(one)
      left -= width
      continue
    }
    // The ellipsis belongs at the end of what is cut, so the span that reaches the edge loses its last cell even when it fits exactly.
    fitted.push({ ...one, text: ellipsize(`${one.text} `, left) })
    break
  }
  return fitted
}

export function renderRow(row: Row, style: Style): string {
  return row.map((one) => paint(one, style)).join('')
}

/** Signs that any text may hold, a cut's ellipsis first of all, and their twins on an ASCII screen: each as wide. */
const TWINS: Readonly<Record<string, string>> = { '…': '~', '–': '-', '·': '-', '×': 'x', '±': '~' }

export function drawable(text: string, { ascii }: Style): string {
  return ascii ? text.replace(/[…–·×±]/g, (sign) => TWINS[sign] ?? sign) : text
}

function paint(one: Span, style: Style): string {
  const code = style.colour ? palettes[style.palette ?? 'dark'][one.tone] : style.weights === true ? (weights[one.tone] ?? '') : ''
  const text = drawable(one.text, style)
  return code !== '' && text !== '' ? `\x1b[${code}m${text}\x1b[0m` : text
}

/** `row` with blanks behind it up to `cells`. */
function padRow(row: Row, cells: number): Row {
  const room = cells - rowWidth(row)
  return room <= 0 ? fitRow(row, cells) : [...row, span(' '.repeat(room))]
}

/** `left` and `right` at the two ends of `cells`; what is left gives way. */
export function spread(left: Row, right: Row, cells: number): Row {
  const tail = fitRow(right, cells)
  const room = cells - rowWidth(tail)
  return room < 4 ? fitRow(left, cells) : [...padRow(fitRow(left, room - 1), room), ...tail]
}
