import { describe, expect, test } from 'vitest'
import type { Checker } from '../../../src/checkers/checker.ts'
import { findOverwrite } from '../../../src/checkers/explain/stale-read-evidence.ts'
import { linearizabilityChecker } from '../../../src/checkers/linearizability/checker.ts'
import { searchLinearization } from '../../../src/checkers/linearizability/search.ts'
import { SearchBudget } from '../../../src/checkers/linearizability/search-budget.ts'
import type { Rows, StepTable } from '../../../src/checkers/linearizability/step-table.ts'
import { dropUnobservedWrites } from '../../../src/checkers/linearizability/unobserved-writes.ts'
import { checkZones } from '../../../src/checkers/linearizability/zone-test.ts'
import { locksChecker } from '../../../src/checkers/locks/checker.ts'
import { queueChecker } from '../../../src/checkers/queues/queue.ts'
import { setHistoriesOf } from '../../../src/checkers/sets/set-history.ts'
import { stalenessChecker } from '../../../src/checkers/staleness/staleness-report.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { pairOperations } from '../../../src/history/operation-pairing.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { tableOf } from '../../checkers/linearizability/differential-harness.ts'
import { type RandomHistoryOptions, randomHistory } from '../../checkers/linearizability/random-history.ts'
import { lineageScript } from '../../checkers/versions/lineage-history-dsl.ts'

const BUSY: RandomHistoryOptions = {
  operations: 4_000,
  clients: 8,
  mix: ['get', 'get', 'put', 'cas'],
  values: 'unique',
  unknown: 0.05,
  spoilt: 0,
}

function stepsOf(options: RandomHistoryOptions): { table: StepTable; rows: Rows } {
  const { table, rows } = tableOf(randomHistory(seededRandom('cost'), options))
  return { table, rows: dropUnobservedWrites(table, rows) }
}

/** Counts how often the zone test reads the table. Unlike elapsed time, this does not depend on machine load. */
function tableReadsOf({ table, rows }: ReturnType<typeof stepsOf>): number {
  let reads = 0
  const watched = new Proxy(table, {
    get: (target, field) => {
      reads += 1
      const member = Reflect.get(target, field)
      return typeof member === 'function' ? member.bind(target) : member
    },
  })
  checkZones(watched, rows)
  return reads
}

/** Counts how often a checker reads a field of an operation. Unlike elapsed time, this does not depend on machine load. */
function looksOf<T extends object>(judge: (steps: readonly T[]) => unknown, steps: readonly T[]): number {
  let looks = 0
  const watched = steps.map(
    (operation) =>
      new Proxy(operation, {
        get: (target, field) => {
          looks += 1
          return Reflect.get(target, field)
        },
      }),
  )
  judge(watched)
  return looks
}

/** Counts the search's clock reads. That measures the configurations visited, since it reads the clock once per fixed number of them. */
function askedOf({ table, rows }: ReturnType<typeof stepsOf>): number {
  let asked = 0
  const deadline = new SearchBudget({ timeMs: 1, configurations: 4_000_000 }, () => {
    asked += 1
    return 0
  })
  expect(searchLinearization(table, rows, deadline).verdict).toBe('valid')
  return asked
}

describe('a ten times longer history costs about ten times the work', () => {
  const sizes = [2_000, 20_000] as const

  test('sets, where each write replaces the one before', () => {
    const [small = 0, large = 0] = [300, 3_000].map((writes) => {
      const lines = Array.from(
        { length: writes },
        (_, i) => `c1 put A${i} = c1.${i} over ${i === 0 ? '' : `c1.${i - 1}`} @ ${2 * i}-${2 * i + 1}`,
      )
      return looksOf(
        (operations) => {
          const [collection] = setHistoriesOf(operations)
          expect(collection?.additions.filter((one) => collection.removalOf(one, Infinity) === 'none')).toHaveLength(1)
        },
        pairOperations(lineageScript(lines.join('\n'))),
      )
    })
    expect(small).toBeGreaterThan(300)
    expect(large / small).toBeLessThan(13)
  })

  /** Builds a sequential history of `length` operations, each described by `make`. */
  const alternating = (length: number, make: (at: number) => Pick<HistoryEvent, 'f' | 'facts'> & Partial<HistoryEvent>): HistoryEvent[] =>
    Array.from({ length }, (_, at) => at).flatMap((at): HistoryEvent[] => {
      const { facts = {}, value = null, ...told } = make(at)
      const event = { process: 0, key: 'x', value, client: 'c1', ...told }
      return [
        { ...event, type: 'invoke', value: told.f === 'get' ? null : value, time: 2 * at },
        { ...event, type: 'ok', facts, time: 2 * at + 1 },
      ]
    })
  const lease = (at: number): { readonly token: number; readonly atMs: number; readonly untilMs: number } => {
    return { token: at + 1, atMs: at, untilMs: at + 1 }
  }

  test.each<[string, Checker, (at: number) => Pick<HistoryEvent, 'f' | 'facts'> & Partial<HistoryEvent>]>([
    ['one lock, given out again and again', locksChecker, (at) => ({ f: 'lock', facts: lease(at) })],
    ['many locks', locksChecker, (at) => ({ f: 'lock', key: `l${at}`, facts: lease(at) })],
    [
      'reads of a store with one log',
      stalenessChecker,
      (at) => (at % 2 === 0 ? { f: 'put', value: `v${at}`, facts: { epoch: 1, entry: at + 1 } } : { f: 'get', value: `v${at - 1}` }),
    ],
    [
      'looks at a queue',
      queueChecker,
      (at) => (at % 2 === 0 ? { f: 'push', facts: { job: at + 1, atMs: at } } : { f: 'queue', facts: { jobs: (at + 1) / 2 } }),
    ],
  ])(
    '%s',
    (_, checker, make) => {
      // Measure CPU time instead of elapsed time, which a busy machine would inflate. The first run is a warm-up.
      const [, small = 0, large = 0] = [4_000, 4_000, 60_000].map((length) => {
        const history = alternating(length, make)
        const before = process.cpuUsage()
        expect(checker.check(history, { timeMs: 60_000, configurations: 1_000_000 })).toMatchObject({ verdict: 'valid' })
        const { user, system } = process.cpuUsage(before)
        return user + system
      })
      // The large history has 15 times as many operations, so a quadratic checker would take 225 times as long.
      expect(large / small).toBeLessThan(40)
    },
    120_000,
  )

  test('the zone check', () => {
    const [small = 0, large = 0] = sizes.map((operations) => tableReadsOf(stepsOf({ ...BUSY, operations })))
    expect(small).toBeGreaterThan(2_000)
    expect(large / small).toBeLessThan(13)
  })

  test('the search', () => {
    const mix = ['get', 'get', 'put', 'del']
    const [small = 0, large = 0] = sizes.map((operations) => askedOf(stepsOf({ ...BUSY, mix, operations })))
    expect(small).toBeGreaterThan(10)
    expect(large / small).toBeLessThan(20)
  })

  test('finding the write that replaced a value, when many cas operations expect another value', () => {
    const asked = Array.from({ length: 40_000 }, (_, at) => (at === 0 ? { f: 'put', value: 'V' } : { f: 'cas', value: ['free', `u${at}`] }))
    const history = asked.flatMap((one, at): HistoryEvent[] => {
      const event = { ...one, process: 0, key: 'x', time: at } as const
      return [
        { ...event, type: 'invoke' },
        { ...event, type: 'ok' },
      ]
    })
    const { table, rows } = tableOf(history)
    // If each cas scanned all earlier operations, this would take over 30 s and exceed the test's timeout.
    expect(findOverwrite(table, rows, table.values.find('V'), history.length)?.by).toBe(1)
  }, 10_000)
})

describe('a long history with repeated values needs few search states at a time', () => {
  const limits = { timeMs: 60_000, configurations: 60_000 }
  const history = randomHistory(seededRandom('long'), { ...BUSY, operations: 60_000, clients: 5, values: 5, unknown: 0 })

  test('if it is valid', () => {
    expect(linearizabilityChecker.check(history, limits).verdict).toBe('valid')
  })

  test('if it ends with a stale read', () => {
    const ending = (['put 1', 'put 2', 'get 1'] as const).flatMap((command, at): HistoryEvent[] => {
      const [f = '', value] = command.split(' ')
      const event = { process: 100, f, key: 'x', time: 1e12 + at * 1e9 }
      return [
        { ...event, type: 'invoke', value: f === 'get' ? null : value },
        { ...event, type: 'ok', value },
      ]
    })
    expect(linearizabilityChecker.check([...history, ...ending], limits)).toMatchObject({
      verdict: 'invalid',
      why: expect.stringMatching(/^Stale read of key x: process 100 read the value 1 .* replaced it with the value 2/),
      witness: ending,
    })
  })
})

describe('limits', () => {
  /** Forty distinct adds with unknown outcomes, and a read of a sum that no subset of them produces. */
  const hopeless: HistoryEvent[] = Array.from({ length: 40 }, (_, at) => ({
    process: at,
    type: 'invoke' as const,
    f: 'add',
    key: 'n',
    value: String(3 * at + 3),
    time: at,
  }))
  const read: HistoryEvent = { process: 99, type: 'invoke', f: 'get', key: 'n', value: null, time: 100 }
  const history = [...hopeless, read, { ...read, type: 'ok', value: '1000', time: 101 } as const]

  test('exceeding the configuration limit gives unknown with the reason', () => {
    const verdict = linearizabilityChecker.check(history, { timeMs: 60_000, configurations: 5_000 })
    expect(verdict).toMatchObject({
      verdict: 'unknown',
      why: 'n: the check stopped at its limit of 5000 search states; the first 0 of 1 answers are linearizable',
      open: 40,
    })
  })

  test('exceeding the time limit gives unknown with the reason', () => {
    const verdict = linearizabilityChecker.check(history, { timeMs: 1, configurations: 100_000_000 })
    expect(verdict).toMatchObject({
      verdict: 'unknown',
      why: 'n: the check did not finish within 1 ms; the first 0 of 1 answers are linearizable',
    })
  })

  test('a violation on another key is still found', () => {
    const put: HistoryEvent = { process: 200, type: 'invoke', f: 'put', key: 'z', value: 'A', time: 200 }
    const get: HistoryEvent = { process: 200, type: 'invoke', f: 'get', key: 'z', value: null, time: 202 }
    const bad = [...history, put, { ...put, type: 'ok', time: 201 } as const, get, { ...get, type: 'ok', time: 203 } as const]
    expect(linearizabilityChecker.check(bad, { timeMs: 1, configurations: 1_000 })).toMatchObject({ verdict: 'invalid', key: 'z' })
  })
})
