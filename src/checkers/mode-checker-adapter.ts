/** Adapts the consistency check of a store that one mode defines for itself to the `Checker` interface. */

import type { HistoryOperation } from '../history/operation-pairing.ts'
import type { ModeStore, RecordedOperation, StoreVerdict } from '../protocol/mode-specific-store.ts'
import type { Checker } from './checker.ts'
import { describeClient } from './explain/violation-phrases.ts'
import { vacuous } from './judgement.ts'
import { countsOf, dataOperations, isUnansweredRead, witnessOf } from './operation-helpers.ts'
import { type RecordedTransaction, recordedTransactions } from './transactions/recorded/recorded-transactions.ts'

export function modeStoreChecker(store: ModeStore): Checker {
  const { name, help, operations: names, notFoundCode: absent } = store
  return {
    name,
    help,
    of: name,
    needs: names,
    wantsReads: 'every-thing',
    check(history) {
      const { operations } = dataOperations(history)
      const storeOperations = operations.filter(({ f }) => names.includes(f))
      const counts = countsOf(storeOperations.filter((operation) => !isUnansweredRead(operation)))
      const transactions = recordedTransactions(operations.filter(({ invoke }) => invoke.txn !== undefined))
      const byNumber = new Map(transactions.map((transaction) => [transaction.operations[0]?.invoke.txn, transaction]))
      const byView = new Map(
        storeOperations.map((operation) => [asCommitted(storeOperationOf(operation), byNumber.get(operation.invoke.txn)), operation]),
      )
      const verdicts = [...new Set(storeOperations.map(({ key }) => key ?? ''))].flatMap((key): readonly StoreVerdict[] => {
        const keyOperations = [...byView].filter(([item]) => item.key === key)
        // Skip a key if all its operations failed because it does not exist.
        const isAbsent = keyOperations.every(([, { completion }]) => completion?.error === absent)
        return isAbsent ? [] : [store.check(keyOperations.map(([item]) => item))]
      })
      const worst = verdicts.find(({ verdict }) => verdict === 'invalid') ?? verdicts.find(({ verdict }) => verdict === 'unknown')
      if (verdicts.length === 0) return { ...vacuous(`no operation was recorded for the check ${name}`), ...counts }
      const { verdict, why, witness: shown } = worst ?? { verdict: 'valid', why: verdicts.map((item) => item.why).join('; '), witness: [] }
      return { verdict, why, witness: witnessOf(shown.map((item) => byView.get(item))), ...counts }
    },
  }
}

/** An operation inside a transaction takes effect during the commit, and only if both it and the commit succeed. */
function asCommitted(operation: RecordedOperation, transaction: RecordedTransaction | undefined): RecordedOperation {
  if (transaction === undefined) return operation
  const outcome = operation.outcome === 'fail' || transaction.outcome === 'ok' ? operation.outcome : transaction.outcome
  const end = outcome === 'info' ? Number.POSITIVE_INFINITY : transaction.end
  return { ...operation, outcome, begin: transaction.commitBegin, end, isInTransaction: true }
}

function storeOperationOf({ f, key, outcome, invoke, completion, begin, end }: HistoryOperation): RecordedOperation {
  return {
    f,
    key: key ?? '',
    client: describeClient(invoke),
    value: String(invoke.value ?? ''),
    outcome,
    facts: completion?.facts,
    begin,
    end,
  }
}
