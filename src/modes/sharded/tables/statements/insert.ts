/** The `insert` statement: one write if the table is split by rows, or one write per fragment if it is split by columns. */
import { parseInsertRow } from '../../../../models/tables/statements.ts'
import {
  decodeColumns,
  encodeColumns,
  formatNoFragmentError,
  fragmentsForRow,
  primaryKeyOf,
  validateRow,
} from '../../../../models/tables/table-row.ts'
import { rowKey } from '../rows/row-keys.ts'
import { parseRowRecord } from '../rows/row-record.ts'
import { combineWriteResults } from './combine-write-results.ts'
import { findStoredKey } from './row-read-and-cas.ts'
import { type FragmentRequest, type StatementContext, type StatementRun, statementFailure } from './statement-steps.ts'

export function* insert(context: StatementContext, text: string): StatementRun {
  const { table, bug } = context
  const row = parseInsertRow(table, text)
  if (typeof row === 'string') return statementFailure('malformed', row)
  const key = primaryKeyOf(table, row)
  if (key === null)
    return statementFailure('no-key', `a row of ${table.name} needs a value for its primary key: ${table.key.join(' and ')}`)
  const why = validateRow(table, row)
  if (why !== null) return statementFailure('malformed', why)
  const fragments = fragmentsForRow(table, row)
  if (fragments.length === 0) return statementFailure('no-range', formatNoFragmentError(table, row))
  const targets = bug === 'null-nowhere' ? fragments.filter(({ range }) => range !== 'null') : fragments
  const texts = targets.map((fragment) => encodeColumns(fragment, row))
  const stored = yield* findStoredKey(context, targets, key)
  if (typeof stored !== 'string') return stored
  const answers = yield targets.map((fragment, i): FragmentRequest => {
    return { fragment, f: 'cas', key: rowKey(table, fragment, stored), value: [null, texts[i] ?? ''] }
  })
  // A fragment that already holds exactly these values counts as written, so that repeating an insert completes a partly written row.
  const isAlreadyWritten = answers.map(({ code, was = null }, i) => {
    const { columns } = parseRowRecord(was)
    return code === 'conflict' && columns !== null && encodeColumns(targets[i] ?? { columns: [] }, decodeColumns(columns)) === texts[i]
  })
  if (answers.length > 0 && answers.every(({ code }) => code === 'conflict')) {
    return statementFailure('exists', `${table.name} already has a row ${key}, so nothing was inserted`)
  }
  return combineWriteResults(
    context,
    targets,
    answers.map((answer, i) => (isAlreadyWritten[i] === true ? { outcome: 'ok' } : answer)),
  )
}
