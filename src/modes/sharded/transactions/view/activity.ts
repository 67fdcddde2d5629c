/** The few transactions that a status describes for the picture. A query for them would change the timing of a simulated run. */
import { statusWith } from '../../../shared/node-status-readers.ts'
import type { FinishedHolder, LockHolder, TransactionReport } from '../status.ts'

/** The most items of each list, and the most keys of each kind of lock. */
const MAX_ITEMS = 4

export interface TransactionActivity extends Pick<TransactionReport, 'holders' | 'waiters' | 'commits'> {
  readonly finished: readonly FinishedHolder[]
}

export const NO_ACTIVITY: TransactionActivity = { holders: [], waiters: [], commits: [], finished: [] }

const withActivity = statusWith<{ readonly activity: TransactionActivity }>('activity')

export function activityOf(status: unknown): TransactionActivity {
  return withActivity(status)?.activity ?? NO_ACTIVITY
}

/** Keeps the oldest lock holders, so that all groups describe the same transactions. */
export function shortActivity({ holders, waiters, commits, finished }: TransactionActivity): TransactionActivity {
  return {
    holders: holders
      .toSorted((a, b) => a.age - b.age)
      .slice(0, MAX_ITEMS)
      .map(shortHolder),
    waiters: waiters.slice(0, MAX_ITEMS),
    commits: commits.slice(0, MAX_ITEMS),
    finished: [...finished],
  }
}

function shortHolder({ id, age, prepared, shared, exclusive }: LockHolder): LockHolder {
  return { id, age, prepared, shared: shared.slice(0, MAX_ITEMS), exclusive: exclusive.slice(0, MAX_ITEMS) }
}
