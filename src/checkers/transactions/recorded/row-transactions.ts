/** Adds the rows that table statements read and wrote to the recorded transactions. Each fragment's part of a row counts as one key. */
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { tableFromFacts } from '../../../models/tables/recorded-schema.ts'
import { parseRowAccesses, type RowAccesses, type RowRead, rowValues } from '../../../models/tables/row-accesses.ts'
import { matchesQuery, parseSelectQuery, type SelectQuery } from '../../../models/tables/select-query.ts'
import { decodeColumns } from '../../../models/tables/table-row.ts'
import { INITIAL_VERSION } from '../../../models/transactions.ts'
import { detailsInFacts } from '../../../protocol/result-details.ts'
import { valueTextOf } from '../../operation-helpers.ts'
import type { KeyAccess } from './key-accesses.ts'
import { finalWrites, type RecordedTransaction } from './recorded-transactions.ts'

/** The statements that `withRows` translates. */
export const ROW_OPERATIONS: readonly string[] = ['select', 'table', 'insert', 'update']

/** `internal` holds the operations on internal keys, among which are the reads of single rows with `get`. */
export function withRows(
  transactions: readonly RecordedTransaction[],
  internal: readonly HistoryOperation[],
): readonly RecordedTransaction[] {
  const reports = new Map<HistoryOperation, RowAccesses>()
  for (const { operations } of transactions)
    for (const operation of operations) {
      const report = ROW_OPERATIONS.includes(operation.f) ? parseRowAccesses(operation.completion?.facts) : null
      if (report !== null) reports.set(operation, report)
    }
  if (reports.size === 0) return transactions
  const written = new Set([...reports.values()].flatMap(({ writes }) => writes.map(({ key }) => key)))
  const keysByFragment = Map.groupBy([...written], (key) => splitRowKey(key).fragment)
  const gets = Map.groupBy(internal.filter(isVersionedGet), ({ invoke }) => invoke.client)
  return transactions.flatMap((transaction) => {
    const [first] = transaction.operations
    if (first === undefined || transaction.kind === 'whole') return [transaction]
    if (transaction.kind === 'plain') return splitStatement(transaction, first, reports.get(first))
    const ownGets = (gets.get(first.invoke.client) ?? []).filter(({ begin }) => begin > first.begin && begin < transaction.commitBegin)
    const operations = [...transaction.operations, ...ownGets].sort((a, b) => a.begin - b.begin)
    const rows = operations.flatMap((operation) => {
      const report = reports.get(operation)
      if (report !== undefined) return statementAccesses(operation, report, keysByFragment)
      return operation.invoke.about === undefined ? [] : [readOfGet(operation)]
    })
    if (rows.length === 0 && !operations.some((operation) => reports.has(operation))) return [transaction]
    const accesses = [...transaction.accesses, ...rows]
    // A commit that failed names no version, but a read of one of its writes would show the id that `begin` gave.
    const version = transaction.version ?? first.completion?.facts?.txn?.toString()
    return [{ ...transaction, operations, version, accesses, writes: finalWrites(accesses) }]
  })
}

/** Outside a transaction a statement is not atomic, so each of its writes is a transaction of its own. */
function splitStatement(
  statement: RecordedTransaction,
  operation: HistoryOperation,
  report: RowAccesses | undefined,
): RecordedTransaction[] {
  if (report === undefined) return [statement]
  return report.writes.map(({ key, columns, version, isIndeterminate }) => {
    const accesses: KeyAccess[] = [{ isWrite: true, isRow: true, key, value: columns, operation }]
    const end = isIndeterminate ? Number.POSITIVE_INFINITY : statement.end
    return { ...statement, outcome: isIndeterminate ? 'info' : 'ok', end, version, accesses, writes: finalWrites(accesses) }
  })
}

function isVersionedGet({ f, outcome, completion }: HistoryOperation): boolean {
  return f === 'get' && outcome === 'ok' && completion?.facts?.version !== undefined && completion.facts.at === undefined
}

function readOfGet(operation: HistoryOperation): KeyAccess {
  const { key, completion } = operation
  return readOf(operation, { key: key ?? '', columns: valueTextOf(completion?.value), version: String(completion?.facts?.version) })
}

function readOf(operation: HistoryOperation, { key, columns, version }: RowRead): KeyAccess {
  return { isWrite: false, isRow: true, key, value: columns, version, operation }
}

/**
 * A scan reads every row that its fragments ever have, the future ones as absent. A row that it shows is an ordinary read. Any other is a
 * predicate read (Adya 1999), which only conflicts with a write that changes whether the row matches.
 */
function statementAccesses(
  operation: HistoryOperation,
  { keyColumns, scans, reads, writes }: RowAccesses,
  keysByFragment: ReadonlyMap<string, readonly string[]>,
): KeyAccess[] {
  const written = writes.map(({ key, columns }): KeyAccess => ({ isWrite: true, isRow: true, key, value: columns, operation }))
  if (scans.length === 0) return [...reads.map((read) => readOf(operation, read)), ...written]
  const seen = new Set(reads.map(({ key }) => key))
  const unseen = scans.flatMap((scan) => keysByFragment.get(scan) ?? []).filter((key) => !seen.has(key))
  const partsByRow = new Map<string, RowRead[]>()
  for (const read of [...reads, ...unseen.map((key) => ({ key, columns: null, version: INITIAL_VERSION }))])
    partsByRow.getOrInsert(splitRowKey(read.key).primaryKey, []).push(read)
  const query = queryOf(operation)
  const scanned = [...partsByRow].flatMap(([primaryKey, parts]) =>
    parts.map((part): KeyAccess => {
      const wouldMatch: NonNullable<KeyAccess['wouldMatch']> = (value, otherWrites) => {
        if (value === null || value === undefined) return false
        // In a table split by columns, the conditions may be on other parts. In one split by rows, `value` overrides every column.
        const texts = [...parts.map(({ key, columns }) => otherWrites?.get(key)?.value ?? columns ?? ''), value]
        return matchesQuery(rowValues(keyColumns, primaryKey, texts), query)
      }
      return wouldMatch(part.columns) ? readOf(operation, part) : { ...readOf(operation, part), wouldMatch }
    }),
  )
  return [...scanned, ...written]
}

/** A select of an earlier release recorded no schema. Its conditions are all equalities. */
function queryOf({ key, invoke, completion }: HistoryOperation): SelectQuery {
  const text = valueTextOf(invoke.value) ?? ''
  const table = tableFromFacts(key ?? '', detailsInFacts(completion?.facts) ?? {})
  const query = table === null ? '' : parseSelectQuery(table, text)
  if (typeof query !== 'string') return query
  return { where: new Map([...decodeColumns(text)].filter(([name]) => name !== 'show')), ranges: [], show: [] }
}

function splitRowKey(key: string): { readonly fragment: string; readonly primaryKey: string } {
  const at = key.indexOf('/') + 1
  return { fragment: key.slice(0, at), primaryKey: key.slice(at) }
}
