/** Formats marks as CSV (RFC 4180), escaping student text so that spreadsheets do not interpret it as a formula or number. */
import { packageVersion } from '../../package.ts'
import { escapeControls } from '../../util/control-characters.ts'
import type { MarkRow } from '../mark-row.ts'

/** Scripts depend on the column order, so new columns go last. */
export const MARK_COLUMNS = [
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
  // The plain name `version` could be a teacher's own column.
  'splitbrain_version',
] as const

/** A table gets this column with its first simulated mark, so the tables of real processes stay as they are. */
export const SIMULATED_COLUMN = 'splitbrain_simulated'

/** A table gets these columns with its first mark of a challenge that has a repair. */
const TRY_COLUMNS = ['splitbrain_tries', 'splitbrain_first_try_points'] as const

export const LAB_COLUMN = 'splitbrain_lab'
/** The title shows whether two keys with one name are the same lab. */
export const TITLE_COLUMN = 'splitbrain_title'
/** Has the student's present name in a row whose `student` is an earlier name. Only a table with such a row has this column. */
export const STUDENT_COLUMN = 'splitbrain_student'
/** Has a `MarkedCell`, in a form that no spreadsheet converts. */
export const MARKED_COLUMN = 'splitbrain_marked'
export const LATE_COLUMN = 'splitbrain_late'

/** What marking records of a row, so that a later run can recognise the teacher's edits. */
export interface MarkedCell {
  /** See `Fingerprinted.solutionHash`. Rows of 0.6.0 and earlier have none. */
  readonly solutionHash?: string | undefined
  readonly points: number | null
  /** The number of rows of the hand-in, or 0 if it is not known. */
  readonly rowCount?: number | undefined
  /** The teacher's points in this row when a later hand-in replaced it. */
  readonly replacedPoints?: number | null
}

export const NO_VALUE = 'none'

export function markedCell({ solutionHash, points, rowCount = 0, replacedPoints }: MarkedCell): string {
  return [solutionHash ?? NO_VALUE, points ?? NO_VALUE, rowCount, replacedPoints ?? []].flat().join(' ')
}

/** The columns that marking fills, as opposed to those of the teacher. */
export const OWN_COLUMNS = [
  ...MARK_COLUMNS,
  SIMULATED_COLUMN,
  ...TRY_COLUMNS,
  LAB_COLUMN,
  TITLE_COLUMN,
  STUDENT_COLUMN,
  MARKED_COLUMN,
  LATE_COLUMN,
] as const

export type OwnColumn = (typeof OWN_COLUMNS)[number]

/** Returns the columns that this row needs besides `MARK_COLUMNS`. */
export function extraColumnsOf({ simulated, firstTryPoints, lab, title, solutionHash, isLate }: MarkRow): readonly string[] {
  return [
    ...(simulated ? [SIMULATED_COLUMN] : []),
    ...(firstTryPoints === undefined ? [] : TRY_COLUMNS),
    ...(lab === undefined ? [] : [LAB_COLUMN]),
    ...(title === undefined ? [] : [TITLE_COLUMN]),
    ...(solutionHash === undefined ? [] : [MARKED_COLUMN]),
    ...(isLate === undefined ? [] : [LATE_COLUMN]),
  ]
}

export const SEPARATORS = { comma: ',', semicolon: ';', tab: '\t' } as const

export type CsvSeparator = (typeof SEPARATORS)[keyof typeof SEPARATORS]

export interface CsvDialect {
  readonly separator: CsvSeparator
  /**
   * Whether to format for Excel: with a byte-order mark, so that accents display correctly, and with `="007"` to keep number-like names as
   * text. Both confuse other programs.
   */
  readonly excel: boolean
}

export function formatCsvHeader({ separator, excel }: CsvDialect, columns: readonly string[] = MARK_COLUMNS, sepLine = false): string {
  return `${excel ? '\ufeff' : ''}${sepLine ? `sep=${separator}\r\n` : ''}${formatCsvLine(columns, separator)}`
}

export function markRowCells(row: MarkRow, columns: readonly string[], excel: boolean): readonly string[] {
  const cells = {
    ...row,
    splitbrain_version: packageVersion(),
    [SIMULATED_COLUMN]: row.simulated ? 'yes' : null,
    splitbrain_tries: row.tries,
    splitbrain_first_try_points: row.firstTryPoints,
    [LAB_COLUMN]: row.lab,
    [TITLE_COLUMN]: row.title,
    [STUDENT_COLUMN]: null,
    [MARKED_COLUMN]: row.solutionHash === undefined ? null : markedCell(row),
    [LATE_COLUMN]: row.isLate === true ? 'yes' : null,
  }
  return columns.map((name) => {
    const column = OWN_COLUMNS.find((one) => one === name)
    const value = column === undefined ? null : cells[column]
    return textCell(String(value ?? ''), excel && typeof value === 'string')
  })
}

export function formatCsvLine(cells: readonly string[], separator: CsvSeparator): string {
  return `${cells.map((text) => (/[",;\r\n\t]|^\s|\s$/.test(text) ? quoteCell(text) : text)).join(separator)}\r\n`
}

/** Matches text that Excel would convert: 007 to a number; 3-4, 1/2 or mar1 to a date. */
const EXCEL_AUTO_CONVERTED = /^(?:[\d.,]|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\W*\d|(?:true|false)$)/i
/** Excel's limit for a string literal in a formula. */
const MAX_FORMULA_TEXT_LENGTH = 255

const FORMULA = /^[\s'"]*[=+\-@＝＋－＠]/

export function isConvertedBySpreadsheets(text: string): boolean {
  return EXCEL_AUTO_CONVERTED.test(text)
}

/** Prevents formula injection with a leading apostrophe, and Excel's auto-conversion with `="…"`. */
export function textCell(value: string, excel: boolean): string {
  const text = escapeControls(value)
  if (excel && EXCEL_AUTO_CONVERTED.test(text) && text.length <= MAX_FORMULA_TEXT_LENGTH) return `=${quoteCell(text)}`
  return FORMULA.test(text) ? `'${text}` : text
}

/** The inverse of `textCell`. */
export function textOfCell(cell: string): string {
  return /^="(.*)"$/s.exec(cell)?.[1]?.replaceAll('""', '"') ?? (FORMULA.test(cell) ? cell.replace(/^'/, '') : cell)
}

function quoteCell(text: string): string {
  return `"${text.replaceAll('"', '""')}"`
}
