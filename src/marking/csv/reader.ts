/** Parses a marks table leniently: any supported separator, a `sep=` line, quotes, padding, and columns in any case and order. */
import { dsvFormat } from 'd3-dsv'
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
  const rejectUnclosedQuote = (at: number): never => {
    const line = text.slice(0, text.length - body.length + at).split(/\r\n|\n|\r/).length
    throw new UsageError(`${file}:${line}: a cell begins with " but has no closing quote. Add it, and write "" for a quote inside the cell`)
  }
  const padded = firstLine.split(separator).some((name) => name.startsWith(' ') || name.endsWith(' '))
  const [head = [], ...rows] = dsvFormat(separator).parseRows(normaliseCells(body, separator, padded, rejectUnclosedQuote))
  return { separator, hasSepLine: sepLine !== null, head: canonicalHeader(head), rows }
}

/**
 * Works around two quirks of the CSV parser. It would take a space before a quote as text, so that space is removed; if the header's cells
 * are `padded` with spaces, all padding is removed. It would let an unclosed quote swallow the following rows, so such a quote is rejected.
 */
function normaliseCells(text: string, separator: CsvSeparator, padded: boolean, rejectUnclosedQuote: (at: number) => never): string {
  const cell = new RegExp(`(?<=^|[${separator}\\r\\n])(?: *("[^"]*(?:""[^"]*)*") *(?=[${separator}\\r\\n]|$)|[^${separator}\\r\\n]+)`, 'g')
  return text.replace(cell, (found: string, quoted: string | undefined, at: number) => {
    if (quoted !== undefined) return quoted
    const plain = padded ? found.trim() : found
    return plain.startsWith('"') ? rejectUnclosedQuote(at) : plain
  })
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
