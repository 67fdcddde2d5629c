/** Reads a table of marks as spreadsheets, R and people save it: any of our separators, `sep=`, quotes, capitals, blanks, columns in any order. */
import { dsvFormat } from 'd3-dsv'
import { UsageError } from '../usage-error.ts'
import { COLUMNS, SEPARATORS, type Separator } from './csv.ts'

/** The columns that every table of marks has had. */
export const REQUIRED = COLUMNS.slice(0, 7)

/** The part of a class stands in the head, as a column without cells: a part may have no student, and so no row. */
export const SHARD_COLUMN = /^shard (\d+\/\d+)$/

/** Excel takes the separator from such a first line. */
const SEP_LINE = /^"?sep=(.)"?[,;\t ]*(?:\r\n|\n|\r)/i

export interface CsvTable {
  readonly separator: Separator
  readonly hasSepLine: boolean
  /** Our own columns have their usual spelling here. */
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

/** `text`: without a byte-order mark. Throws UsageError for what is no table of marks. */
export function readCsv(file: string, text: string): CsvTable {
  const sepLine = SEP_LINE.exec(text)
  const separators = Object.values(SEPARATORS).filter((one) => sepLine === null || one === sepLine[1])
  const body = text.slice(sepLine?.[0].length ?? 0).replace(/^[\r\n]+/, '')
  const [firstLine = ''] = body.split(/[\r\n]/, 1)
  const candidates = separators.map((separator) => {
    const names = firstLine.split(separator).map((name) => plainName(name.replaceAll('"', '')))
    return { separator, missing: REQUIRED.filter((name) => !names.includes(name)) }
  })
  const [best] = candidates.sort((a, b) => a.missing.length - b.missing.length)
  if (best === undefined)
    throw new UsageError(`${file}:1: sep=${sepLine?.[1]} cannot be read; save the table with commas, semicolons or tabs`)
  const { separator, missing } = best
  if (missing.length > 0)
    throw new UsageError(
      `${file} holds something else than a table of marks: its first line has no column ${missing.join(', ')}. Correct that line, or name another file`,
    )
  const refuse = (at: number): never => {
    const line = text.slice(0, text.length - body.length + at).split(/\r\n|\n|\r/).length
    throw new UsageError(`${file}:${line}: a cell begins with " and does not end with one. Close it, and write a " inside it twice`)
  }
  const padded = firstLine.split(separator).some((name) => name.startsWith(' ') || name.endsWith(' '))
  const [head = [], ...rows] = dsvFormat(separator).parseRows(strictCsv(body, separator, padded, refuse))
  return { separator, hasSepLine: sepLine !== null, head: usualNames(head), rows }
}

/**
 * The parser takes a blank before a quote for text, and after a quote that is not closed it reads the following rows into one cell. So the first is
 * removed here, with all blanks around cells if the head is `padded`, and the second is refused.
 */
function strictCsv(text: string, separator: Separator, padded: boolean, refuse: (at: number) => never): string {
  const cell = new RegExp(`(?<=^|[${separator}\\r\\n])(?: *("[^"]*(?:""[^"]*)*") *(?=[${separator}\\r\\n]|$)|[^${separator}\\r\\n]+)`, 'g')
  return text.replace(cell, (found: string, quoted: string | undefined, at: number) => {
    if (quoted !== undefined) return quoted
    const plain = padded ? found.trim() : found
    return plain.startsWith('"') ? refuse(at) : plain
  })
}

/** A teacher's own column `Points` beside our `points` keeps its name. */
function usualNames(head: readonly string[]): readonly string[] {
  const plain = head.map(plainName)
  return head.map((written, at) => {
    const name = plain[at] ?? ''
    const isOurs = COLUMNS.some((column) => column === name) || SHARD_COLUMN.test(name)
    return isOurs && !head.includes(name) && plain.indexOf(name) === at ? name : written
  })
}

function plainName(name: string): string {
  return name.trim().toLowerCase()
}
