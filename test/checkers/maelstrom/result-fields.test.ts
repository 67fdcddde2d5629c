import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { workloadCheckers } from '../../../src/checkers/maelstrom/index.ts'
import type { WorkloadResult } from '../../../src/checkers/maelstrom/types.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'

type Step = readonly [f: string, value: unknown, fields?: Partial<HistoryEvent>]

/** Checks a history in which step i runs alone, from 10i ms to 10i + 1 ms. `fields` change the completion. */
function check(workload: string, ...steps: readonly Step[]): WorkloadResult {
  const history = steps.flatMap(([f, value, fields = {}], process): HistoryEvent[] => {
    const shared = { process, f, key: null, value, ...fields }
    return [
      { ...shared, type: 'invoke', value: f === 'read' || f === 'generate' ? null : value, time: process * 10e6 },
      { type: 'ok', ...shared, time: process * 10e6 + 1e6 },
    ]
  })
  const checker = workloadCheckers.get(workload)
  if (checker === undefined) throw new Error(`no checker for ${workload}`)
  return checker(history, { consistencyModels: [], limits: { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 } })
}

const final = { final: true } as const
const info = { type: 'info' } as const

test('the set checker sorts elements into stable, stale, lost and never read', () => {
  const { verdict, results } = check(
    'g-set',
    ['add', 0],
    ['add', 1],
    ['add', 2],
    ['add', 3, info],
    ['read', [0, 2]],
    ['read', [0, 1]],
    ['add', 4],
  )
  expect(verdict.verdict).toBe('invalid')
  expect(results).toMatchObject({
    'attempt-count': 5,
    'stable-count': 2,
    stale: [1],
    lost: [2],
    'never-read': [3, 4],
    'never-read-count': 2,
  })
  expect(results['worst-stale']).toMatchObject([{ element: 1, 'stable-latency': 29, known: { index: 3 }, 'last-absent': { index: 8 } }])
  expect(results['stable-latencies']).toEqual(new Map([0, 0.5, 0.95, 0.99, 1].map((q) => [q, q === 0 ? 0 : 29])))
  expect(results['lost-latencies']).toEqual(new Map([0, 0.5, 0.95, 0.99, 1].map((q) => [q, 19])))
})

test('the set checker gives no verdict if no element is stable', () => {
  expect(check('broadcast', ['read', []], ['broadcast', 0]).verdict.verdict).toBe('unknown')
})

test('the id checker compares by structure, and reports duplicates and the range', () => {
  const generate = (...ids: unknown[]) => check('unique-ids', ...ids.map((id): Step => ['generate', id]), ['generate', null, info])
  const counts = { 'attempted-count': 5, 'acknowledged-count': 4, 'duplicated-count': 1 }
  expect(generate(10, 9, 10, 2).results).toEqual({ ...counts, duplicated: new Map([[10, 2]]), range: [2, 10] })
  expect(generate(1, { $number: '1.0' }).verdict.verdict).toBe('valid')
  expect(generate({ a: 1, b: 2 }, { b: 2, a: 1 }).verdict.verdict).toBe('invalid')
  expect(generate(1, '1').verdict.verdict).toBe('unknown')
})

test('the counter checker accepts exactly the sums of subsets of the uncertain deltas', async () => {
  const property = fc.property(fc.array(fc.integer({ min: -5, max: 4 }), { maxLength: 12 }), (deltas) => {
    const sums = new Set([7])
    for (const delta of deltas) for (const sum of [...sums]) sums.add(sum + delta)
    const { results } = check('pn-counter', ['add', 7], ...deltas.map((delta): Step => ['add', delta, info]), ['read', 7, final])
    const accepted = (results.acceptable as [number, number][]).flatMap(([low, high]) =>
      Array.from({ length: high - low + 1 }, (_, i) => low + i),
    )
    expect(accepted).toEqual([...sums].sort((a, b) => a - b))
  })
  await fc.assert(property, { numRuns: 100 })
})

test('the counter checker rejects a final read between two acceptable sums', () => {
  const { results } = check('g-counter', ['add', 1], ['add', 4, info], ['read', 5, final], ['read', 3, final])
  expect(results).toMatchObject({ 'final-reads': [5, 3], errors: [{ index: 7, value: 3 }] })
})

test('the counter checker ignores final reads that were followed by another add', () => {
  const steps: Step[] = [
    ['add', 1],
    ['read', 1, final],
    ['add', 1],
  ]
  expect(check('g-counter', ...steps).verdict.verdict).toBe('unknown')
  expect(check('g-counter', ...steps, ['read', 2, final]).verdict.verdict).toBe('valid')
})

test('the lin-kv checker judges each key, and tells 1 from "1"', () => {
  const [a, b] = [{ key: '0' }, { key: '1' }]
  const { verdict, results } = check('lin-kv', ['write', 1, a], ['write', 1, b], ['read', 1, a], ['read', '1', b])
  expect(verdict).toMatchObject({ verdict: 'invalid', key: '1' })
  expect(results.failures).toEqual([1])
  expect([...(results.results as Map<number, unknown>)]).toMatchObject([
    [0, { 'valid?': true }],
    [1, { 'valid?': false }],
  ])
})
