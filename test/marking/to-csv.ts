import { type CsvDialect, formatCsvHeader, formatCsvLine, MARK_COLUMNS, markRowCells } from '../../src/marking/csv/writer.ts'
import type { MarkRow } from '../../src/marking/mark-row.ts'

/** Formats a complete marks file, with every row as a first hand-in. */
export function toCsv(rows: readonly MarkRow[], dialect: CsvDialect = { separator: ',', excel: false }): string {
  const handIns = rows.map((row) => ({ handin: 1, ...row }))
  return (
    formatCsvHeader(dialect) +
    handIns.map((row) => formatCsvLine(markRowCells(row, MARK_COLUMNS, dialect.excel), dialect.separator)).join('')
  )
}
