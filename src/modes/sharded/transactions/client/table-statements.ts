/**
 * Runs a table statement inside a transaction. The statement makes the same requests as outside one, but they act on the transaction's
 * reads and write buffer. Only single rows are locked, so another transaction may insert a row that a select would have matched (a phantom).
 */

import { formatRowFields, parseRowFields } from '../../../../models/tables/field-syntax.ts'
import { type RowAccesses, type RowRead, rowAccessFacts } from '../../../../models/tables/row-accesses.ts'
import type { TableOperation } from '../../../../models/tables/table-schema.ts'
import { INITIAL_VERSION } from '../../../../models/transactions.ts'
import type { Operation } from '../../../../protocol/machine.ts'
import { formatFragmentScan } from '../../tables/fragment-scanner.ts'
import { isFragmentScanKey } from '../../tables/rows/row-keys.ts'
import { parseRowRecord } from '../../tables/rows/row-record.ts'
import { findTable } from '../../tables/schema/catalog.ts'
import { startStatement } from '../../tables/start-statement.ts'
import type { FragmentRequest } from '../../tables/statements/statement-steps.ts'
import type { ClientContext } from './client-context.ts'
import { runDataOperation } from './data-operations.ts'
import { failure, type Result, type Steps, TransactionError } from './steps.ts'
import type { KeyRead, Transaction } from './transaction.ts'

/** What a statement has read so far, apart from its transaction's own writes. */
interface ReadLog {
  readonly reads: RowRead[]
  readonly scans: string[]
}

export function* runStatement(context: ClientContext, transaction: Transaction, f: TableOperation, operation: Operation): Steps<Result> {
  const statement = startStatement(f, operation, context.client, context.sharding.placement, () => context.locator.map)
  if ('outcome' in statement) return statement
  const savepoint = transaction.buffer.writes
  const log: ReadLog = { reads: [], scans: [] }
  let step = statement.next([])
  while (step.done !== true) step = statement.next(yield* runRequests(transaction, step.value, f === 'insert' || f === 'update', log))
  const result = step.value
  // A statement is atomic. An insert that met half of another row has buffered its own other half, which must not be committed.
  if (result.outcome !== 'ok') transaction.buffer.rollBackTo(savepoint)
  const before = new Map(savepoint)
  const table = findTable(operation.key, context.client.settings, context.sharding.placement)
  const accesses: RowAccesses = {
    ...log,
    keyColumns: table?.key ?? [],
    writes: transaction.buffer.writes.flatMap(([key, text]) =>
      before.get(key) === text ? [] : [{ key, columns: parseRowRecord(text).columns }],
    ),
  }
  const facts = { ...result.facts, ...rowAccessFacts(accesses) }
  // The checkers need the types of the columns to evaluate a select's conditions.
  const schema = f === 'select' && table !== null && { details: { cut: table.told } }
  if (result.code !== 'half-row') return { ...result, ...schema, outcome: result.outcome === 'ok' ? 'ok' : 'fail', facts }
  return { ...failure('exists', `${operation.key} already has some columns of another row with this key, so nothing was inserted`), facts }
}

/** Runs one batch of a statement's requests. Their keys are read in parallel; a writing statement reads them for update. */
function* runRequests(
  transaction: Transaction,
  requests: readonly FragmentRequest[],
  isWriting: boolean,
  log: ReadLog,
): Steps<readonly Result[]> {
  const keys = requests.map(({ key }) => key)
  if (keys.some(isFragmentScanKey)) return yield* scanFragments(transaction, keys, log)
  const reads = yield* isWriting ? transaction.readForUpdate(keys) : transaction.read(keys)
  for (const [i, read] of reads.entries()) logRead(log, keys[i] ?? '', read)
  const results: Result[] = []
  for (const [i, request] of requests.entries())
    results.push(request.f === 'get' ? { outcome: 'ok', value: reads[i]?.value ?? null } : yield* runDataOperation(transaction, request))
  return results
}

function logRead({ reads }: ReadLog, key: string, { value, version }: KeyRead): void {
  if (version !== undefined) reads.push({ key, columns: parseRowRecord(value).columns, version })
}

/** Returns the rows of each fragment as the transaction sees them: with its own writes and, if its reads lock, under a lock on each row. */
function* scanFragments(transaction: Transaction, prefixes: readonly string[], log: ReadLog): Steps<readonly Result[]> {
  const scans = yield* transaction.readScans(prefixes)
  const rows = new Map<string, KeyRead>()
  for (const prefix of prefixes) {
    for (const [key, version] of scans.get(prefix)?.rowVersions ?? []) rows.set(`${prefix}${key}`, { value: null, version })
    for (const line of (scans.get(prefix)?.value ?? '').split('\n').filter((text) => text !== '')) {
      // A line of a scan is a stored row with its primary key in front, as an unnamed field.
      const [key, ...columns] = parseRowFields(line)
      const storeKey = `${prefix}${key?.value}`
      const version = rows.get(storeKey)?.version ?? INITIAL_VERSION
      rows.set(storeKey, { value: formatRowFields(columns.map(({ name, value }) => [name ?? '', value])), version })
    }
  }
  if (transaction.locksReads) {
    const keys = [...rows].flatMap(([key, { value }]) => (value === null ? [] : [key]))
    for (const [i, read] of (yield* transaction.read(keys)).entries()) rows.set(keys[i] ?? '', read)
  }
  for (const [key, value] of transaction.buffer.writes) rows.set(key, { value })
  log.scans.push(...prefixes)
  for (const [key, read] of rows) logRead(log, key, read)
  return prefixes.map((prefix) => {
    const stored = [...rows].flatMap(([key, { value }]) => (key.startsWith(prefix) && value !== null ? [[key, value] as const] : []))
    const { status, value, why = '' } = formatFragmentScan(prefix, stored)
    if (status !== 'ok') throw new TransactionError(status, why)
    return { outcome: 'ok', value }
  })
}
