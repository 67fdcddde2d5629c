/** Tells a file of totals that someone has edited from one that a spreadsheet has only saved again. */
import { createHash } from 'node:crypto'
import { attempt } from '../../util/attempt.ts'
import { parseRows, SEP_LINE } from './reader.ts'
import { numberOf } from './totals.ts'
import { SEPARATORS, textOfCell } from './writer.ts'

export interface TotalsRow {
  /** The first cell with text, which names the student. */
  readonly label: string
  /** Does not depend on the separator, the quotes, the order of the columns, or the spelling of a number. */
  readonly hash: string
}

/** Reads totals in our own form or in that of a platform. Throws if the text is no CSV with any separator. */
export function readTotalsRows(text: string): TotalsRow[] {
  const body = text.replace(/^\ufeff/, '').replace(SEP_LINE, '')
  const tables = Object.values(SEPARATORS).flatMap((separator) => attempt(() => [parseRows(body, separator).filter(hasText)]) ?? [])
  const [widest] = tables.sort(([a = []], [b = []]) => b.length - a.length)
  if (widest === undefined) throw new Error('a cell has no closing quote')
  const [head = [], ...rows] = widest
  return rows.map((cells) => {
    // Each new lab adds a column, in which all earlier students are `missing`.
    const fields = cells.map((cell, at) => [contentOf(head[at] ?? ''), contentOf(cell)])
    const filled = fields.filter(([, content]) => content !== '' && content !== 'missing').map((field) => JSON.stringify(field))
    return {
      label: textOfCell(cells.find((cell) => cell.trim() !== '') ?? ''),
      hash: createHash('sha256').update(filled.sort().join()).digest('hex').slice(0, 16),
    }
  })
}

/**
 * Returns null if the rows are those of one of the `known` files, in any order. Otherwise returns the rows that none of these has, which
 * may be none, as after a deletion. A known file is given as the hashes of its rows.
 */
export function editedRows(rows: readonly TotalsRow[], known: readonly (readonly string[])[]): readonly TotalsRow[] | null {
  const found = rows.map(({ hash }) => hash)
  const isSame = (hashes: readonly string[]): boolean => hashes.toSorted().join() === found.toSorted().join()
  if (rows.length === 0 || known.some(isSame)) return null
  const all = new Set(known.flat())
  return rows.filter(({ hash }) => !all.has(hash))
}

function hasText(cells: readonly string[]): boolean {
  return cells.some((cell) => cell.trim() !== '')
}

function contentOf(cell: string): string | number {
  const text = textOfCell(cell).trim().normalize('NFC')
  return numberOf(text) ?? text
}
