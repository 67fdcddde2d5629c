/** The `update` statement. If a table is split by the values of a column, changing that column can move the row to another fragment. */

import { formatFieldValue, formatRowFields } from '../../../../models/tables/field-syntax.ts'
import { decodePrimaryKey } from '../../../../models/tables/primary-keys.ts'
import { parseRowUpdate, type RowUpdate } from '../../../../models/tables/statements.ts'
import {
  columnNames,
  decodeColumns,
  encodeColumns,
  formatNoFragmentError,
  fragmentsForRow,
  primaryKeyColumns,
  type TableRow,
  validateRow,
} from '../../../../models/tables/table-row.ts'
import type { FragmentedTable, TableFragment } from '../../../../models/tables/table-schema.ts'
import { combineWriteResults } from './combine-write-results.ts'
import { moveRow, resolveLock } from './row-move.ts'
import { casRequest, findStoredKey, type RowCopiesRead, type RowCopy, readRowCopies } from './row-read-and-cas.ts'
import { formatGroupsAsked, type StatementContext, type StatementResult, type StatementRun, statementFailure } from './statement-steps.ts'

/** Maximum number of times that an update reads its row. It rereads whenever it finds the row moving between fragments. */
const MAX_READS = 8

export function* update(context: StatementContext, text: string): StatementRun {
  const { table } = context
  const rowUpdate = parseRowUpdate(table, text)
  if (typeof rowUpdate === 'string') return statementFailure('malformed', rowUpdate)
  const { key, changes } = rowUpdate
  const why = validateRow(table, new Map([...primaryKeyColumns(table, key), ...changes]))
  if (why !== null) return statementFailure('malformed', why)
  if (table.rangeColumn !== null && changes.has(table.rangeColumn) && fragmentsForRow(table, changes).length === 0)
    return statementFailure('no-range', formatNoFragmentError(table, changes))
  const asked = fragmentsToUpdate(table, rowUpdate)
  const stored = yield* findStoredKey(context, asked, key)
  if (typeof stored !== 'string') return stored
  let before: readonly RowCopy[] = []
  for (let reads = 0; reads < MAX_READS; reads++) {
    const reading = yield* readRowCopies(context, asked, stored)
    const { copies, failure: readFailure } = reading
    const locked = copies.find(({ lock }) => lock !== undefined)
    if (locked !== undefined) {
      const target = copies.find(({ fragment }) => fragment.part === locked.lock?.to)
      const failure = target === undefined ? readFailure : yield* resolveLock(locked, target)
      if (failure !== null) return failure
    } else if (table.rangeColumn === null) return yield* updateVertical(context, rowUpdate, reading, asked)
    else if (isStableRead(reading, before)) return yield* updateHorizontal(context, rowUpdate, reading, asked)
    before = copies
  }
  return statementFailure('conflict', `other clients keep moving row ${key}; nothing was changed (${formatGroupsAsked(context, asked)})`)
}

/**
 * Whether a read of a row's fragments can be trusted. A read that finds two copies, or only tombstones, may have raced with a move of the
 * row, so it is trusted only if it equals the previous read (`before`).
 */
function isStableRead({ copies, failure: readFailure }: RowCopiesRead, before: readonly RowCopy[]): boolean {
  if (readFailure !== null || copies.filter(hasRow).length === 1) return true
  return copies.every(({ text }, i) => text === (before[i]?.text ?? null))
}

function hasRow({ columns }: RowCopy): boolean {
  return columns !== null
}

/**
 * Returns the fragments that an update may touch. In a table split by rows, all of them, unless the primary key determines the fragment. In
 * a table split by columns, those that hold a changed column.
 */
function fragmentsToUpdate(table: FragmentedTable, { key, changes }: RowUpdate): readonly TableFragment[] {
  const { rangeColumn, fragments } = table
  if (rangeColumn !== null && table.key.includes(rangeColumn)) return fragmentsForRow(table, primaryKeyColumns(table, key))
  return rangeColumn === null ? fragments.filter(({ columns }) => columns.some((name) => changes.has(name))) : fragments
}

function noRow(context: StatementContext, key: string, asked: readonly TableFragment[]): StatementResult {
  return statementFailure('no-row', `${context.table.name} has no row ${key}, or only a part of it (${formatGroupsAsked(context, asked)})`)
}

function withChanges({ columns }: RowCopy, changes: TableRow): TableRow {
  return new Map([...decodeColumns(columns ?? ''), ...changes])
}

function* updateVertical(
  context: StatementContext,
  { key, changes }: RowUpdate,
  { copies, failure: readFailure }: RowCopiesRead,
  asked: readonly TableFragment[],
): StatementRun {
  if (readFailure !== null) return readFailure
  if (!copies.every(hasRow)) return noRow(context, key, asked)
  return combineWriteResults(
    context,
    asked,
    yield copies.map((copy) => casRequest(copy, { columns: encodeColumns(copy.fragment, withChanges(copy, changes)) })),
  )
}

function* updateHorizontal(
  context: StatementContext,
  rowUpdate: RowUpdate,
  { copies, failure: readFailure }: RowCopiesRead,
  asked: readonly TableFragment[],
): StatementRun {
  const { table } = context
  const { key, changes } = rowUpdate
  const found = copies.filter(hasRow)
  const [first] = found
  if (readFailure !== null && found.length !== 1) return readFailure
  if (first === undefined) return noRow(context, key, asked)
  const why = whyAmbiguous(table, rowUpdate, found)
  if (why !== null) return statementFailure('two-rows', why)
  const row = new Map([...primaryKeyColumns(table, key), ...withChanges(first, changes)])
  const [targetFragment] = fragmentsForRow(table, row)
  if (targetFragment === undefined) return statementFailure('no-range', formatNoFragmentError(table, row))
  const to = copies.find(({ fragment }) => fragment === targetFragment)
  if (to === undefined) return statementFailure('timeout', readFailure?.why ?? 'no answer in time')
  const columns = encodeColumns(targetFragment, row)
  const from = found.filter((copy) => copy !== to)
  if (from.length > 0) return yield* moveRow(context, { from, to, columns, asked })
  const [answer = { outcome: 'info' }] = yield [casRequest(to, { columns })]
  return combineWriteResults(
    context,
    asked,
    asked.map(() => answer),
  )
}

/**
 * A row can have duplicate copies, after two inserts of one key or a move interrupted in an earlier release. An update may merge them only
 * if it overwrites every column in which they differ, so that no acknowledged value is lost. Returns null in that case, and otherwise the
 * reason to refuse.
 */
function whyAmbiguous(table: FragmentedTable, { key, changes }: RowUpdate, found: readonly RowCopy[]): string | null {
  const rows = found.map((copy) => withChanges(copy, changes))
  const valuesOf = (column: string): readonly (string | null)[] => [...new Set(rows.map((row) => row.get(column) ?? null))]
  const differing = columnNames(table).filter((column) => valuesOf(column).length > 1)
  if (differing.length === 0) return null
  const places = found.map(({ fragment }) => fragment.name).join(' and in ')
  const choices = differing
    .filter((column) => column !== table.rangeColumn)
    .map((column) => `${column} is ${valuesOf(column).map(formatFieldValue).join(' or ')}`)
  const question = choices.length === 0 ? 'to choose its fragment, type' : `${choices.join(', ')}; to choose the values to keep, type`
  const fields = formatRowFields([...changes, ...differing.map((column) => [column, valuesOf(column)[0] ?? null] as const)])
  return `row ${key} is in ${places}; ${question}: update ${table.name} ${decodePrimaryKey(key).map(formatFieldValue).join(' ')} ${fields}`
}
