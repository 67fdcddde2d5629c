/** Marks as comma-separated values (RFC 4180), for programs, and for spreadsheets that must not take a student's text for anything else. */
import { escapeControls } from '../../machine/control-characters.ts'
import type { MarkRow } from './types.ts'

/** Programs go by their order: new ones come last. */
export const COLUMNS = [
  'student',
  'block',
  'points',
  'of',
  'failed',
  'prediction',
  'seed',
  'result',
  'runs',
  'work',
  'handin',
] as const satisfies readonly (keyof MarkRow)[]

export const SEPARATORS = { comma: ',', semicolon: ';', tab: '\t' } as const

export type Separator = (typeof SEPARATORS)[keyof typeof SEPARATORS]

export interface CsvShape {
  readonly separator: Separator
  /** Opens as it is in Excel: with a byte-order mark, or accents are lost, and with names such as 007 as text. Other programs stumble over both. */
  readonly excel: boolean
}

const USUAL: CsvShape = { separator: ',', excel: false }

export function toCsv(rows: readonly MarkRow[], shape: CsvShape = USUAL): string {
  return (
    headOf(shape) +
    linesOf(
      rows.map((row) => ({ handin: 1, ...row })),
      shape,
    )
  )
}

export function headOf({ separator, excel }: CsvShape, columns: readonly string[] = COLUMNS, sepLine = false): string {
  return `${excel ? '\ufeff' : ''}${sepLine ? `sep=${separator}\r\n` : ''}${lineOf(columns, separator)}`
}

/** `columns`: those of the file; ones that are not ours stay empty. */
export function linesOf(rows: readonly MarkRow[], { separator, excel }: CsvShape, columns: readonly string[] = COLUMNS): string {
  return rows.map((row) => lineOf(cellsOf(row, columns, excel), separator)).join('')
}

/** As text in a cell, before it is quoted for the file. */
export function cellsOf(row: MarkRow, columns: readonly string[], excel: boolean): readonly string[] {
  return columns.map((name) => {
    const column = COLUMNS.find((one) => one === name)
    const value = column === undefined ? null : row[column]
    return cell(escapeControls(String(value ?? '')), excel && typeof value === 'string')
  })
}

export function lineOf(cells: readonly string[], separator: Separator): string {
  return `${cells.map((text) => (/[",;\r\n\t]|^\s|\s$/.test(text) ? quoted(text) : text)).join(separator)}\r\n`
}

/** Excel makes a number of 007, and a date of 3-4, 1/2 or mar1. */
const CONVERTED = /^(?:[\d.,]|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\W*\d|(?:true|false)$)/i
/** The longest text in a formula. */
const LONGEST = 255

/** An apostrophe makes text of what a spreadsheet would compute. */
function cell(text: string, isText: boolean): string {
  if (isText && CONVERTED.test(text) && text.length <= LONGEST) return `=${quoted(text)}`
  return /^[\s'"]*[=+\-@＝＋－＠]/.test(text) ? `'${text}` : text
}

/** The text of a cell that was written for Excel, or was not. */
export function plainCell(text: string): string {
  return /^="(.*)"$/s.exec(text)?.[1]?.replaceAll('""', '"') ?? text
}

function quoted(text: string): string {
  return `"${text.replaceAll('"', '""')}"`
}
