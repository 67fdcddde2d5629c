/** Names and describes the checks of a lab's transactions. */
import type { CheckSpec } from '../../checker.ts'

/** The `of` of these checks, and the name of the one that runs at the end of a lab. */
export const TRANSACTIONS = 'transactions'
/** The check that forbids every anomaly, and so finds all of them. */
export const STRICTEST_CHECK = 'strict-serializable'

const COMMON = { of: TRANSACTIONS, wantsReads: 'unread-keys' } as const

export const TRANSACTION_CHECKS: readonly CheckSpec[] = [
  { ...COMMON, name: 'read-committed', help: 'no transaction saw a write that was aborted or unfinished' },
  { ...COMMON, name: 'snapshot-isolation', help: 'each transaction saw one state, and no update was lost; write skew is allowed' },
  { ...COMMON, name: 'serializable', help: 'the transactions look as if they ran one at a time, in some order' },
  { ...COMMON, name: STRICTEST_CHECK, help: 'serializable, and a transaction that ended before another began comes first' },
  {
    ...COMMON,
    name: TRANSACTIONS,
    wantsScene: true,
    help: 'the transactions satisfy the weakest isolation level that any of them requested',
  },
  {
    ...COMMON,
    name: 'total',
    wantsReads: 'every-key-twice',
    help: 'transfers do not change the sum of the accounts, as read by each total command and at the end',
  },
]
