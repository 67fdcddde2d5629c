/** Judges the answers of `select` for the `tables` checker, each row by itself. */
import type { RecordedOperation, StoreVerdict } from '../../protocol/mode-specific-store.ts'
import { rowsFromFact } from './recorded-schema.ts'
import type { ColumnTests, ReadInterval, RowWriteHistory } from './row-write-history.ts'
import { meetsConditions, parseSelectQuery, type SelectQuery, usedColumns } from './select-query.ts'
import { columnNames, type TableRow } from './table-row.ts'
import type { FragmentedTable } from './table-schema.ts'

/** What one select may see of one row. */
interface RowView {
  /** Whether the select can see values that pass the tests. Null if there are too many rows to try. */
  canShow(tests: ColumnTests): boolean | null
  /** Whether the row may be on its way between two fragments, so that the select may find it in both or in neither. */
  readonly mayMove: boolean
}

const UNDECIDED = Symbol('too many rows to try')
type Violation = string | typeof UNDECIDED | null

/** Finds a successful select that omitted a matching row, returned a row that does not match, or returned a stale value. */
export function checkSelects(
  table: FragmentedTable,
  operations: readonly RecordedOperation[],
  written: ReadonlyMap<string, RowWriteHistory>,
): StoreVerdict | null {
  let unjudged: StoreVerdict | null = null
  for (const select of operations) {
    const query = select.f === 'select' && select.outcome === 'ok' ? parseSelectQuery(table, select.value) : ''
    if (typeof query === 'string') continue
    const name = `${table.name}: ${`${select.client}'s select ${select.value}`.trim()}`
    const lines = String(select.facts?.rows ?? '').split('\n')
    const answered = Map.groupBy(
      lines.flatMap((line) => [...rowsFromFact(line)]),
      ([key]) => key,
    )
    for (const [key, row] of written) {
      const view = viewOf(table, row, select)
      const shown = (answered.get(key) ?? []).map(([, copy]) => copy)
      const violation = view === null ? null : findViolation(key, shown, view, query)
      if (typeof violation === 'string') return { verdict: 'invalid', why: `${name} ${violation}`, witness: [...row.operations, select] }
      if (violation === UNDECIDED)
        unjudged ??= { verdict: 'unknown', why: `${name} met too many concurrent writes of row ${key}`, witness: [] }
    }
  }
  return unjudged
}

/** Returns null for a row that need not exist yet, is from an earlier run, or may be half inserted. */
function viewOf(table: FragmentedTable, row: RowWriteHistory, select: ReadInterval): RowView | null {
  const concurrent = row.concurrentWrites(select)
  if (!row.mustExist(select) || !row.hasInsert(select) || concurrent.some(({ operation }) => operation.f === 'insert')) return null
  const { rangeColumn, fragments, key } = table
  // A select reads each fragment at its own moment, so it may see an update in one fragment and not yet in another.
  const mayBeMixed = rangeColumn === null && concurrent.length > 0
  const readAtOnce = mayBeMixed ? fragments.map(({ columns }) => [...key, ...columns]) : [columnNames(table)]
  // The copy that a move leaves behind misses the updates that follow the start of the move.
  const moves = concurrent.filter(({ sets }) => rangeColumn !== null && sets.has(rangeColumn))
  const read = { begin: moves.reduce((first, { operation }) => Math.min(first, operation.begin), select.begin), end: select.end }
  return {
    mayMove: moves.length > 0,
    canShow(tests) {
      const answers = readAtOnce.map((columns) => row.canShow(columns, tests, read))
      return answers.includes(false) ? false : answers.includes(null) ? null : true
    },
  }
}

function findViolation(key: string, shown: readonly TableRow[], view: RowView, query: SelectQuery): Violation {
  if (view.canShow(new Map()) === false) return `read row ${key}, which was inserted twice with different values`
  if (shown.length > 1 && !view.mayMove) return `returned row ${key} twice`
  if (shown.length === 0) return view.mayMove ? null : judgeOmission(key, view, query)
  const violations = shown.map((copy) => judgeCopy(key, copy, view, query))
  return violations.find((violation) => typeof violation === 'string') ?? (violations.includes(UNDECIDED) ? UNDECIDED : null)
}

/** A select may omit a row only if one of its columns may fail the conditions. */
function judgeOmission(key: string, view: RowView, query: SelectQuery): Violation {
  const answers = usedColumns({ ...query, show: [] }).map((column) =>
    view.canShow(new Map([[column, (value) => !meetsConditions(query, column, value)]])),
  )
  if (answers.includes(true)) return null
  return answers.includes(null) ? UNDECIDED : `did not show row ${key}`
}

function judgeCopy(key: string, copy: TableRow, view: RowView, query: SelectQuery): Violation {
  /** Whether the row can meet the conditions while it has the copy's values in these columns. */
  const canMatch = (show: readonly string[]): boolean | null => {
    const testOf = (column: string) => (value: string | null) =>
      meetsConditions(query, column, value) && (!show.includes(column) || value === copy.get(column))
    return view.canShow(new Map(usedColumns({ ...query, show }).map((column) => [column, testOf(column)])))
  }
  const isPossible = canMatch(query.show)
  if (isPossible !== false) return isPossible === null ? UNDECIDED : null
  if (canMatch([]) === false) return `returned row ${key}, which does not match the query`
  const wrong = query.show.find((_, at) => canMatch(query.show.slice(0, at + 1)) === false)
  return `did not return the last written value of column ${wrong} in row ${key}`
}
