/** Names the steps of transactions whose reads and writes the checker cannot tell, so that a history with such a step is never `valid`. */
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { isTransactionControl } from '../../../history/transaction-numbering.ts'
import { parseRowAccesses } from '../../../models/tables/row-accesses.ts'
import { readVersionFact } from '../../../models/transactions.ts'
import { plural } from '../../../util/plural.ts'
import { KEY_OPERATIONS, transferOf } from './key-accesses.ts'
import type { RecordedTransaction } from './recorded-transactions.ts'
import { ROW_OPERATIONS } from './row-transactions.ts'

/** The errors that depend on what the operation read. Any other leaves the transaction as it was, or keeps it from committing. */
const REFUSALS_AFTER_READING: readonly (string | undefined)[] = ['no-funds', 'no-account', 'not-a-number', 'exists', 'no-row', 'two-rows']

/** Returns one clause for each kind of such a step, in the transactions that did not fail. */
export function unjudgedSteps(transactions: readonly RecordedTransaction[]): string[] {
  const steps = transactions.flatMap((transaction) =>
    transaction.kind !== 'interactive' || transaction.outcome === 'fail'
      ? []
      : transaction.operations.filter((operation) => !isJudged(operation, transaction)).map(({ f }) => ({ f, name: transaction.name })),
  )
  return [...Map.groupBy(steps, ({ f }) => f)].map(([f, [first, ...more]]) => {
    const others = more.length > 0 ? ` and ${plural(more.length, 'other')}` : ''
    return `the ${f} of ${first?.name}${others} is not judged: the history does not tell what it read or wrote`
  })
}

function isJudged({ f, outcome, invoke, completion, begin }: HistoryOperation, { accesses }: RecordedTransaction): boolean {
  if (isTransactionControl(invoke)) return true
  if (outcome === 'fail' && completion?.facts === undefined && !REFUSALS_AFTER_READING.includes(completion?.error)) return true
  if (ROW_OPERATIONS.includes(f)) return parseRowAccesses(completion?.facts) !== null
  if (outcome !== 'fail' || (f !== 'pay' && f !== 'total')) return KEY_OPERATIONS.includes(f)
  if (!REFUSALS_AFTER_READING.includes(completion?.error)) return true
  if (Object.keys(completion?.facts ?? {}).some((name) => name.startsWith(readVersionFact('')))) return true
  // A read of the transaction's own write has no version to report.
  const transfer = transferOf(invoke.value)
  const keys: unknown = transfer === null ? (invoke.value as { keys?: unknown } | null)?.keys : [transfer.from, transfer.to]
  return accesses.some(({ isWrite, key, operation }) => isWrite && operation.begin < begin && Array.isArray(keys) && keys.includes(key))
}
