/** Tests that each isolation level of sharded mode allows exactly its documented anomalies. Every level runs the same schedules. */
import { describe, expect, test } from 'vitest'
import { ISOLATION_LEVELS, type IsolationLevel } from '../../../src/models/transactions.ts'
import {
  causalReverse,
  longFork,
  lostUpdate,
  readSkew,
  staleRead,
  writeSkew,
} from '../../../src/modes/sharded/sim/directed/anomaly-schedules.ts'
import { TransactionScene } from '../../../src/modes/sharded/sim/directed/transaction-cluster.ts'
import { checkTransactionHistory } from '../../../src/modes/sharded/sim/transactions/history-check.ts'

describe.each<[string, (scene: TransactionScene) => boolean, readonly IsolationLevel[]]>([
  ['a lost update', lostUpdate, ['read-committed']],
  ['a read skew', readSkew, ['read-committed']],
  ['a long fork', longFork, ['read-committed']],
  ['a write skew', writeSkew, ['read-committed', 'snapshot']],
  ['a causal reverse', causalReverse, ['read-committed', 'snapshot', 'serializable']],
  // The model of read committed allows a stale read too, but this store always reads the newest version at that level.
  ['a stale read', staleRead, ['snapshot', 'serializable']],
])('%s', (_, schedule, allowedAt) => {
  const preventedFrom = ISOLATION_LEVELS.slice(ISOLATION_LEVELS.findLastIndex((level) => allowedAt.includes(level)) + 1)

  test.each(ISOLATION_LEVELS.map((level) => [allowedAt.includes(level) ? 'occurs' : 'is prevented', level] as const))(
    '%s at %s, and the checkers agree',
    (expected, level) => {
      const scene = new TransactionScene(1, 'none', level)
      expect(schedule(scene)).toBe(expected === 'occurs')
      scene.checkOutcome()
      if (expected === 'occurs')
        for (const stronger of preventedFrom) expect(checkTransactionHistory(scene.history, stronger)?.verdict.verdict).toBe('invalid')
    },
  )
})
