import { describe, expect, test } from 'vitest'
import { checkTransactions } from '../../../src/checkers/transactions/check-transactions.ts'
import { TRANSACTION_KINDS } from '../../../src/checkers/transactions/consistency-models.ts'
import { quickOr } from '../../quick-tier.ts'
import { compareWithExhaustiveSearch } from './exhaustive-search.ts'
import { check, concurrent, inOneProcess, sequential, type Transaction, toEvents } from './histories.ts'

const LONG_FORK = ['append x 1', 'append y 1', 'r x [1]; r y []', 'r y [1]; r x []']

describe('list-append', () => {
  test.each<[anomaly: string, forbids: string, allows: string | null, history: Transaction[]]>([
    ['garbage-read', 'read-uncommitted', null, concurrent('r x [7]')],
    ['duplicate-elements', 'read-uncommitted', null, concurrent('append x 1', 'r x [1,1]')],
    ['G0', 'read-uncommitted', null, concurrent('append x 1; append y 1', 'append x 2; append y 2', 'r x [1,2]; r y [2,1]')],
    ['G1a', 'read-committed', 'read-uncommitted', concurrent('fail: append x 1', 'r x [1]')],
    ['dirty-update', 'read-committed', 'read-uncommitted', concurrent('fail: append x 1', 'append x 2', 'r x [1,2]')],
    ['G1b', 'read-committed', 'read-uncommitted', concurrent('append x 1; append x 2', 'r x [1]')],
    ['G1c', 'read-committed', 'read-uncommitted', concurrent('append x 1; r y [1]', 'append y 1; r x [1]')],
    ['future-read', 'read-committed', 'read-uncommitted', concurrent('r x [1]; append x 1')],
    ['incompatible-order', 'read-committed', 'read-uncommitted', concurrent('info: append x 1', 'append x 2', 'r x [1]', 'r x [2]')],
    ['incompatible-order', 'read-committed', null, concurrent('append x 1; append x 2', 'append x 3', 'r x [2,1,3]')],
    ['cyclic-versions', 'read-uncommitted', null, concurrent('append x 1', 'append x 2', 'r x [1]', 'r x [2]')],
    ['cyclic-versions', 'read-uncommitted', null, concurrent('append x 1; append x 2', 'append x 3', 'r x [2,1,3]')],
    ['internal', 'read-atomic', 'read-committed', concurrent('append x 1; r x []')],
    ['lost-update', 'cursor-stability', 'read-atomic', concurrent('r x []; append x 1', 'r x []; append x 2')],
    ['G-single-item', 'consistent-view', 'cursor-stability', concurrent('append x 1; append y 1', 'r x []; r y [1]')],
    ['G-nonadjacent-item', 'snapshot-isolation', 'consistent-view', concurrent(...LONG_FORK)],
    ['G2-item', 'repeatable-read', 'strong-snapshot-isolation', concurrent('r x []; append y 1', 'r y []; append x 1')],
    ['G-single-item-process', 'strong-session-serializable', 'serializable', inOneProcess('append x 1', 'append y 1', 'r x []')],
    ['G-single-item-realtime', 'strict-serializable', 'strong-session-serializable', sequential('append x 1', 'r x []')],
    ['G0-realtime', 'strong-read-uncommitted', 'serializable', sequential('append x 1', 'append x 2', 'r x [2,1]')],
  ])('%s is forbidden by %s and allowed by %s', (anomaly, forbids, allows, history) => {
    const { verdict, anomalyTypes, not } = check('list-append', history, forbids)
    expect(verdict.verdict).toBe('invalid')
    expect(verdict.witness).not.toEqual([])
    expect(anomalyTypes).toContain(anomaly)
    expect(not).not.toContain(allows)
    if (allows !== null) expect(check('list-append', history, allows).verdict.verdict).toBe('valid')
  })

  test('each edge of a cycle is explained with its key and values', () => {
    const { verdict, not, alsoNot } = check('list-append', concurrent('append x 1; append y 2', 'r x []; r y [2]'), 'serializable')
    expect(verdict.why).toContain('G-single-item (read skew)')
    expect(verdict.cycle?.edges).toEqual([
      { from: 'T2', to: 'T1', kind: 'rw', key: 'x', explanation: 'T2 read key x as [], before T1 appended 1' },
      { from: 'T1', to: 'T2', kind: 'wr', key: 'y', explanation: 'T1 appended 2 to key y, and T2 read it as [2]' },
    ])
    expect(not).toEqual(['consistent-view'])
    expect(alsoNot).toContain('snapshot-isolation')
  })

  test('an append with an unknown outcome may take effect late', () => {
    expect(check('list-append', sequential('info: append x 1', 'r x []', 'r x [1]'), 'strict-serializable').verdict.verdict).toBe('valid')
  })

  test('a history in which nothing committed is unknown', () => {
    expect(check('list-append', concurrent('fail: append x 1'), 'serializable').verdict.verdict).toBe('unknown')
  })

  test.each([0, 3, 7])('among many readers and unread appends, appender %i is linked to all others but not to itself', (place) => {
    const readers = Array.from({ length: 8 }, () => 'r x []')
    const appends = readers.map((_, i) => (i === place ? `r x []; append x ${i}; r y [1]` : `append x ${i}`))
    expect(check('list-append', concurrent(...readers, ...appends, 'append y 1'), 'serializable').verdict.verdict).toBe('valid')
    for (const other of [...appends.keys()].filter((i) => i !== place)) {
      const skewed = appends.with(other, `append x ${other}; append y 1`)
      expect(check('list-append', concurrent(...readers, ...skewed), 'consistent-view').anomalyTypes).toEqual(['G-single-item'])
    }
  })

  test.each([0, 1, 2, 3, 4])('among many readers and unread appends, a reader that appends elsewhere is linked to appender %i', (place) => {
    const appends = [0, 1, 2, 3, 4].map((i) => (i === place ? `r y []; append x ${i}` : `append x ${i}`))
    const history = concurrent('r x []; append y 1', 'r x []', 'r x []', 'r x []', 'r x []', ...appends)
    expect(check('list-append', history, 'serializable').anomalyTypes).toEqual(['G2-item'])
  })

  test('running out of time in the search for G-single gives unknown only where the verdict depends on it', () => {
    const verdictOf = (model: string): string =>
      checkTransactions(toEvents(concurrent(...LONG_FORK)), {
        kind: 'list-append',
        models: [model],
        limits: { timeMs: 0, configurations: 1 },
      }).verdict.verdict
    expect([verdictOf('consistent-view'), verdictOf('snapshot-isolation')]).toEqual(['unknown', 'invalid'])
  })

  test('an element inside a list shows that its writer committed, so the order of its unread appends is in doubt', () => {
    const history = concurrent('info: append x 1; append y 2', 'append y 4; r x []; r y [2,4]; append x 5')
    expect(check('list-append', history, 'cursor-stability').verdict).toMatchObject({ verdict: 'valid', notRuledOut: expect.anything() })
  })
})

describe('rw-register', () => {
  const goesBack = sequential('w x 1', 'w x 2', 'r x 1')

  test('a model brings the assumptions that it implies, and rules out no weaker model by them', () => {
    const { verdict, not } = check('rw-register', goesBack, 'strict-serializable')
    expect(verdict.why).toContain('2 precedes 1, because T3 wrote 2 and ended before the start of T5, which read 1 (linearizable-keys)')
    expect(not).toEqual(['strong-snapshot-isolation'])
    expect(check('rw-register', goesBack, 'strong-session-serializable').verdict.verdict).toBe('valid')
  })

  test('under cursor stability, a register may change between two reads only if the reader does not write it', () => {
    const anomalies = (reader: string) => check('rw-register', concurrent('w x 1', 'w x 2', reader), 'cursor-stability').anomalyTypes
    expect(anomalies('r x 1; r x 2; w x 3')).toContain('lost-update')
    expect(anomalies('r x 1; r x 2')).not.toContain('lost-update')
    expect(anomalies('r x 1; w x 3; r x 3; w x 4')).toEqual([])
  })

  test('given assumptions replace those of the model', () => {
    expect(check('rw-register', goesBack, 'strict-serializable', ['wfr-keys']).verdict.verdict).toBe('valid')
    expect(check('rw-register', goesBack, 'read-uncommitted', ['linearizable-keys']).anomalyTypes).toEqual(['cyclic-versions'])
    expect(check('rw-register', inOneProcess('w x 1', 'w x 2', 'r x 1'), 'serializable', ['sequential-keys']).anomalyTypes).toEqual([
      'cyclic-versions',
    ])
  })

  test.each([
    ['garbage-read', ['r x 9']],
    ['G1a', ['fail: w x 1', 'r x 1']],
    ['G1b', ['w x 1; w x 2', 'r x 1']],
    ['internal', ['w x 1', 'r x null; r x 1']],
    ['future-read', ['r x 1; w x 1']],
    ['lost-update', ['w x 1', 'r x 1; w x 2', 'r x 1; w x 3']],
    ['G-single-item', ['w x 1', 'r x 1; w x 2; w y 1', 'r x 1; r y 1']],
  ])('%s is found', (anomaly, texts) => {
    expect(check('rw-register', concurrent(...texts), 'snapshot-isolation').anomalyTypes).toContain(anomaly)
  })
})

test.each(TRANSACTION_KINDS)('%s agrees with an exhaustive search on generated histories', (kind) => {
  const counts = compareWithExhaustiveSearch(kind, 'quick', quickOr(12, 60))
  expect(Math.min(counts.get('valid') ?? 0, counts.get('invalid') ?? 0)).toBeGreaterThan(quickOr(5, 30))
})
