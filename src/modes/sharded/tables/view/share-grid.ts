/** Turns a group's share of a table into a title, headings and cells. */

import { formatRowCells, type TableRow } from '../../../../models/tables/table-row.ts'
import type { FragmentedTable } from '../../../../models/tables/table-schema.ts'
import type { PictureItem } from '../../../../protocol/public/picture-types.ts'
import { plural } from '../../../../util/plural.ts'
import { ellipsize } from '../../../../util/text-width.ts'
import type { PicturedStatement } from './pictured-statement.ts'
import type { TableShare } from './table-shares.ts'

const MAX_NAMED_FRAGMENTS = 2
const MAX_CELL_LENGTH = 11
/** A phone has room for this many rows. Of more, the marked ones come first. */
const MAX_ORDERED_ROWS = 3
const NULL = 'NULL'

export type Cell = Exclude<PictureItem, string>

export interface Grid {
  readonly title: string
  /** The most important columns come first, since the last ones may not fit. */
  readonly columns: readonly string[]
  readonly rows: readonly (readonly Cell[])[]
}

export function gridOf(table: FragmentedTable, share: TableShare, statement: PicturedStatement, isMarked: (key: string) => boolean): Grid {
  const columns = columnsOf(table, share, statement)
  const all = share.rows ?? []
  const rows = all.length > MAX_ORDERED_ROWS ? all.toSorted(([a], [b]) => Number(isMarked(b)) - Number(isMarked(a))) : all
  const lookOf = (key: string): Omit<Cell, 'text'> => {
    if (!share.isUp) return { style: 'dim', tentative: true }
    return isMarked(key) ? { colour: 2 } : {}
  }
  return {
    title: titleOf(table, share),
    columns,
    rows: rows.map(([key, row]) => textsOf(row, columns).map((text) => ({ text, ...lookOf(key) }))),
  }
}

function columnsOf({ key, rangeColumn }: FragmentedTable, { fragments }: TableShare, statement: PicturedStatement): readonly string[] {
  const own = [...new Set(fragments.flatMap(({ columns }) => columns))]
  const important = own.filter((name, at) => at === 0 || name === rangeColumn || statement.columns.includes(name))
  return fragments.length === 0 ? [] : [...new Set([...key, ...important, ...own])]
}

function textsOf(row: TableRow, columns: readonly string[]): readonly string[] {
  return formatRowCells(row, columns).map((text, at) => (row.get(columns[at] ?? '') === null ? NULL : ellipsize(text, MAX_CELL_LENGTH)))
}

/** The fragment for null values is named only while it has a row, or is the only one. */
function titleOf({ name, rangeColumn }: FragmentedTable, { fragments, rows }: TableShare): string {
  if (fragments.length === 0) return `no part of ${name}`
  if (rangeColumn === null) return `the key and ${plural(fragments.flatMap(({ columns }) => columns).length, 'column')}`
  const namesNull = fragments.length === 1 || rows?.some(([, row]) => row.get(rangeColumn) === null) === true
  const names = fragments.flatMap((fragment) => (fragment.range !== 'null' ? [fragment.name] : namesNull ? [NULL] : []))
  return `${rangeColumn}: ${names.length > MAX_NAMED_FRAGMENTS ? plural(names.length, 'fragment') : names.join(' or ')}`
}
