/** What the picture shows of the user's latest statement: the fragments that it asks, and the rows that it is about. */

import { matchesQuery, parseSelectQuery, usedColumns } from '../../../../models/tables/select-query.ts'
import { parseInsertRow, parseRowUpdate } from '../../../../models/tables/statements.ts'
import { primaryKeyOf, type TableRow } from '../../../../models/tables/table-row.ts'
import { type FragmentedTable, isTableOperation, type TableFragment } from '../../../../models/tables/table-schema.ts'
import type { PictureSource } from '../../../../protocol/mode-picture.ts'
import { ellipsize } from '../../../../util/text-width.ts'
import { STATEMENT_RUNNERS } from '../commands.ts'

const MAX_NAME_LENGTH = 60

type Request = NonNullable<PictureSource['request']>

export interface PicturedStatement {
  /** How the caption names the statement. */
  readonly name: string
  readonly asked: readonly TableFragment[]
  /** The columns that the statement names. */
  readonly columns: readonly string[]
  isAbout(key: string, row: TableRow): boolean
}

export const NO_STATEMENT: PicturedStatement = { name: '', asked: [], columns: [], isAbout: () => false }

/**
 * Returns null for `table`, which only describes the table. The asked fragments come from the statement's own first requests, so the
 * picture cannot disagree with the client.
 */
export function picturedStatement(table: FragmentedTable, { f, value }: Request, bug = 'none'): PicturedStatement | null {
  if (!isTableOperation(f) || f === 'table') return null
  const words = typeof value === 'string' ? value : ''
  const first = STATEMENT_RUNNERS[f]({ table, bug, shardOf: () => null }, words).next([])
  const typed = { ...NO_STATEMENT, name: `"${ellipsize(`${f} ${table.name} ${words}`.trim(), MAX_NAME_LENGTH)}"` }
  return first.done === true ? typed : { ...typed, ...SUBJECTS[f](table, words), asked: first.value.map(({ fragment }) => fragment) }
}

type SubjectReader = (table: FragmentedTable, words: string) => Partial<PicturedStatement>

const SUBJECTS: Readonly<Record<'select' | 'insert' | 'update', SubjectReader>> = {
  select(table, words) {
    const query = parseSelectQuery(table, words)
    if (typeof query === 'string') return {}
    // A query that shows all columns singles out only those of its conditions.
    const show = query.show.length < table.columns.length ? query.show : []
    return { columns: usedColumns({ ...query, show }), isAbout: (_, row) => matchesQuery(row, query) }
  },
  insert(table, words) {
    const row = parseInsertRow(table, words)
    const inserted = typeof row === 'string' ? null : primaryKeyOf(table, row)
    return inserted === null
      ? {}
      : { name: ellipsize(`The insert of row ${inserted}`, MAX_NAME_LENGTH), isAbout: (key) => key === inserted }
  },
  update(table, words) {
    const update = parseRowUpdate(table, words)
    return typeof update === 'string' ? {} : { columns: [...update.changes.keys()], isAbout: (key) => key === update.key }
  },
}
