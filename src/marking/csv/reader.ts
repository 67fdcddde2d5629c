/** Parses a marks table leniently: any supported separator, a `sep=` line, quotes, padding, and columns in any case and order. */
import { CsvError, parse } from 'csv-parse/sync'
import { UsageError } from '../../util/usage-error.ts'
import { type CsvSeparator, MARK_COLUMNS, OWN_COLUMNS, SEPARATORS } from './writer.ts'

/** The columns that every version of the marks table has. */
export const REQUIRED_COLUMNS = MARK_COLUMNS.slice(0, 7)

/**
 * Matches a column header such as `shard 2/5`, which says what share of the submissions the table covers. This is recorded in the header
 * because a shard may have no rows.
 */
export const CI_SLICE_COLUMN = /^shard (\d+\/\d+)$/

/** Excel reads the separator from a first line such as `sep=;`. */
export const SEP_LINE = /^"?sep=(.)"?[,;\t ]*(?:\r\n|\n|\r)/i

export interface CsvTable {
  readonly separator: CsvSeparator
  readonly hasSepLine: boolean
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

/** Parses the marks CSV. `text` must not start with a byte-order mark. Throws UsageError if it is not a marks table. */
export function parseMarksCsv(file: string, text: string): CsvTable {
  const sepLine = SEP_LINE.exec(text)
  const separators = Object.values(SEPARATORS).filter((one) => sepLine === null || one === sepLine[1])
  const body = text.slice(sepLine?.[0].length ?? 0).replace(/^[\r\n]+/, '')
  const [firstLine = ''] = body.split(/[\r\n]/, 1)
  const candidates = separators.map((separator) => {
    const names = firstLine.split(separator).map((name) => normaliseName(name.replaceAll('"', '')))
    return { separator, missing: REQUIRED_COLUMNS.filter((name) => !names.includes(name)) }
  })
  const [best] = candidates.sort((a, b) => a.missing.length - b.missing.length)
  if (best === undefined)
    throw new UsageError(`${file}:1: sep=${sepLine?.[1]} cannot be read; save the table with commas, semicolons or tabs`)
  const { separator, missing } = best
  if (missing.length > 0)
    throw new UsageError(
      `${file} is not a table of marks: its first line has no column ${missing.join(', ')}. Correct that line, or name another file`,
    )
  try {
    const [head = [], ...rows] = parseRows(body, separator)
    return { separator, hasSepLine: sepLine !== null, head: canonicalHeader(head), rows }
  } catch (error) {
    if (!(error instanceof CsvError)) throw error
    // `error.lines` is where the parser gave up, which may be much later. `error.bytes` counts up to the faulty cell.
    const lengthBefore = text.length - body.length + Buffer.from(body).toString('utf8', 0, Number(error.bytes)).length
    const line = text.slice(0, lengthBefore).split(/\r\n|\n|\r/).length
    throw new UsageError(`${file}:${line}: a cell begins with " but has no closing quote. Add it, and write "" for a quote inside the cell`)
  }
}

/** Drops the spaces around a cell, but not those inside its quotes. Throws CsvError. */
export function parseRows(text: string, delimiter: CsvSeparator): string[][] {
  return parse(text, { delimiter, record_delimiter: ['\r\n', '\n', '\r'], relax_column_count: true, relax_quotes: true, trim: true })
}

function canonicalHeader(head: readonly string[]): readonly string[] {
  const plain = head.map(normaliseName)
  return head.map((written, at) => {
    const name = plain[at] ?? ''
    const isStandard = OWN_COLUMNS.some((column) => column === name) || CI_SLICE_COLUMN.test(name)
    return isStandard && !head.includes(name) && plain.indexOf(name) === at ? name : written
  })
}

function normaliseName(name: string): string {
  return name.trim().toLowerCase()
}
