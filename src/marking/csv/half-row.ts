/** Finds the half row with which a table of marks ends if a write was cut off, as versions up to 0.8.0 left it on a full disk. */
import { attempt } from '../../util/attempt.ts'
import { type CsvTable, parseMarksCsv } from './reader.ts'
import { MARKED_COLUMN, OWN_COLUMNS, TITLE_COLUMN } from './writer.ts'

/** The cell of `MARKED_COLUMN` has at least a hash, the points and the number of rows. */
const WHOLE_MARKED_CELL = /^\S+ \S+ \d/

/**
 * Returns the table if its last row lacks both its line end and a part of what marking writes, and otherwise null. An editor may drop the
 * line end of a whole row, so that alone proves nothing.
 */
export function tableWithHalfRow(file: string, text: string): CsvTable | null {
  if (/[\r\n]$/.test(text)) return null
  // The cut may lie inside a quoted cell.
  const table = attempt(() => parseMarksCsv(file, text)) ?? attempt(() => parseMarksCsv(file, `${text}"`))
  const last = table?.rows.at(-1)
  if (table === undefined || last === undefined) return null
  const { head } = table
  const lacksOwnCell = head.slice(last.length).some((name) => OWN_COLUMNS.some((own) => own === name))
  const endsInMarkedCell = head[last.length - 1] === MARKED_COLUMN && (last[head.indexOf(TITLE_COLUMN)] ?? '') !== ''
  const hasHalfCell = endsInMarkedCell && !WHOLE_MARKED_CELL.test(last.at(-1) ?? '')
  // A quote that was opened in an earlier line is a mistake of editing, which the parser reports.
  const isOneLine = !last.some((cell) => /[\r\n]/.test(cell))
  return isOneLine && (lacksOwnCell || hasHalfCell) ? table : null
}
