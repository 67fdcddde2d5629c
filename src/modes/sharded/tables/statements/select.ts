/**
 * The `select` statement, which reads the relevant fragments in parallel. Outside a transaction it takes no snapshot, so a concurrent write may be partly
 * visible.
 */

import { formatFieldValue, formatRowFields } from '../../../../models/tables/field-syntax.ts'
import { comparePrimaryKeys } from '../../../../models/tables/primary-keys.ts'
import { matchesQuery, parseSelectQuery, type SelectQuery, usedColumns } from '../../../../models/tables/select-query.ts'
import { type KeyedRow, reconstructRows } from '../../../../models/tables/statements.ts'
import {
  decodeColumns,
  formatRowCells,
  formatTableRow,
  fragmentsForRow,
  parseFragmentScan,
  primaryKeyOf,
  type TableRow,
  validateRow,
} from '../../../../models/tables/table-row.ts'
import {
  canonicalValue,
  columnOf,
  type FragmentedTable,
  type TableFragment,
  textOrderAdvice,
} from '../../../../models/tables/table-schema.ts'
import { rangesOverlap, singleValueOf, splitRange } from '../../../../models/tables/value-ranges.ts'
import { alignColumns } from '../../../../util/aligned-columns.ts'
import { parseRowRecord } from '../rows/row-record.ts'
import { keySpellingsOf, rowReadRequest } from './row-read-and-cas.ts'
import {
  formatGroupsAsked,
  formatUnanswered,
  fragmentScanRequest,
  type StatementContext,
  type StatementResult,
  type StatementRun,
  statementFailure,
} from './statement-steps.ts'

const MAX_PARTIAL_ROWS = 5

export function* select(context: StatementContext, text: string): StatementRun {
  const { table, bug } = context
  const query = parseSelectQuery(table, text)
  if (typeof query === 'string') return statementFailure('malformed', query)
  const { where, show } = query
  const why = validateRow(table, where)
  if (why !== null) return statementFailure('malformed', why)
  const asked = fragmentsAskedBy(table, query, bug)
  const key = primaryKeyOf(table, where)
  const keys = key === null ? [null] : keySpellingsOf(context, key)
  const reads = asked.flatMap((fragment) => keys.map((key) => ({ fragment, key })))
  const answers = yield reads.map(({ fragment, key }) =>
    key === null ? fragmentScanRequest(context, fragment) : rowReadRequest(context, fragment, key),
  )
  const fragmentRows = answers.map((answer, i) => rowsInReply(answer, reads[i]?.key ?? null))
  const scanned = reconstructRows(table, fragmentRows)
  const rows = scanned.filter(([, row]) => matchesQuery(row, query)).toSorted(([a], [b]) => comparePrimaryKeys(table, a, b))
  const count = formatGroupsAsked(context, asked)
  const unanswered = reads.filter((_, i) => answers[i]?.outcome !== 'ok').map(({ fragment }) => fragment)
  if (unanswered.length > 0 && bug !== 'gather-ignores-silent')
    return partialResult(formatUnanswered(context, unanswered, answers), rows, show, count)
  const cells = rows.map(([, row]) => formatRowCells(row, show))
  const lines = cells.length === 0 ? ['no rows'] : alignColumns([show, ...cells])
  const note = [formatShards(context, asked), ...textColumnAdvice(query, scanned)].join('; ')
  const value = [...lines, count].join('\n')
  return { outcome: 'ok', value, facts: factsOf(rows, show, count), note }
}

/** Formats `shards: p16 on g1 (0..49.99), p48 on g2 (50..)`. */
function formatShards({ shardOf }: StatementContext, asked: readonly TableFragment[]): string {
  const shards = asked.map((fragment) => {
    const shard = shardOf(fragment)
    return `${shard === null ? fragment.part : `${shard.id} on ${shard.group}`} (${fragment.name})`
  })
  return `shards: ${shards.join(', ') || 'none'}`
}

/** Points out the conditions on text columns that probably do not mean what the user intended. */
function textColumnAdvice({ where, ranges }: SelectQuery, scanned: readonly KeyedRow[]): ReadonlySet<string> {
  const valuesOf = (name: string): readonly (string | null)[] => scanned.map(([, row]) => row.get(name) ?? null)
  const advice = new Set(ranges.flatMap(({ column, from, to }) => textOrderAdvice(column, [from, to, ...valuesOf(column.name)]) ?? []))
  for (const [name, value] of where) {
    const { from = null, to = null } = splitRange(value ?? '') ?? {}
    const bounds = [from && `${name}>=${formatFieldValue(from)}`, to && `${name}<=${formatFieldValue(to)}`].join(' ').trim()
    if (bounds !== '' && !valuesOf(name).includes(value))
      advice.add(`${name} is a text column, so ${value} is one value. For a range, write ${bounds}`)
  }
  return advice
}

/** Builds the result of a select that some fragments did not answer. Its outcome is `info` (unknown), so it never counts as complete. */
function partialResult(why: string, rows: readonly KeyedRow[], show: readonly string[], count: string): StatementResult {
  const shown = rows.map(([, row]) => formatTableRow(row, show))
  const more = shown.length > MAX_PARTIAL_ROWS ? `; and ${shown.length - MAX_PARTIAL_ROWS} more` : ''
  const received = shown.length === 0 ? 'no rows were received' : `rows received: ${shown.slice(0, MAX_PARTIAL_ROWS).join('; ')}${more}`
  return { outcome: 'info', code: 'partial', why: `${why}, so the result is incomplete; ${received} (${count})` }
}

/** Builds the select's machine-readable result: one row per line, in the same format as a read of a whole fragment. */
function factsOf(rows: readonly KeyedRow[], show: readonly string[], asked: string): NonNullable<StatementResult['facts']> {
  const lines = rows.map(
    ([key, row]) =>
      `${formatFieldValue(key)} ${formatRowFields(show.flatMap((name) => (row.has(name) ? [[name, row.get(name) ?? null] as const] : [])))}`,
  )
  return { asked, count: rows.length, rows: lines.join('\n') }
}

/**
 * Returns the fragments that a query must read. In a table split by rows, those whose range can match the conditions; in a table split by
 * columns, those with a column that the query uses.
 */
function fragmentsToRead(table: FragmentedTable, query: SelectQuery): readonly TableFragment[] {
  const { rangeColumn, fragments } = table
  if (rangeColumn !== null) {
    const column = columnOf(table, rangeColumn)
    const { kind } = column
    const bounds = query.ranges.filter((range) => range.column.name === rangeColumn)
    // A range of one value, such as `4..4`, has one hash.
    const single = singleValueOf(kind, bounds)
    const where = single === null ? query.where : new Map([[rangeColumn, canonicalValue(column, single)], ...query.where])
    const candidates = where.has(rangeColumn) ? fragmentsForRow(table, where) : fragments
    if (bounds.length === 0) return candidates
    return candidates.filter(({ range }) => range !== 'null' && range?.some((one) => rangesOverlap(kind, [one, ...bounds])))
  }
  const wanted = new Set(usedColumns(query))
  const needed = fragments.filter(({ columns }) => columns.some((name) => wanted.has(name)))
  // If only key columns are needed, any one fragment has them.
  return needed.length > 0 ? needed : fragments.slice(0, 1)
}

function rowsInReply({ outcome, value = null }: StatementResult, key: string | null): ReadonlyMap<string, TableRow> {
  if (outcome !== 'ok' || value === null) return new Map()
  if (key === null) return parseFragmentScan(value)
  const { columns } = parseRowRecord(value)
  return new Map(columns === null ? [] : [[key, decodeColumns(columns)]])
}

function fragmentsAskedBy(table: FragmentedTable, query: SelectQuery, bug: string | undefined): readonly TableFragment[] {
  const needed = fragmentsToRead(table, query)
  return bug === 'range-asks-one' && query.ranges.length > 0 ? needed.slice(0, 1) : needed
}
