import { describe, expect, test } from 'vitest'
import { TransactionGenerator } from '../../../src/models/transaction-generator.ts'
import { txnListAppend } from '../../../src/modes/maelstrom/workloads/transactions.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { everyNth } from '../../quick-tier.ts'
import { runInVirtualTime, type VirtualRun, type VirtualRunOptions } from './virtual-run.ts'

const LISTS = 'txn-list-append'
const REGISTERS = 'txn-rw-register'

function run(workload: string, bug: string | undefined, model: string, more: Partial<VirtualRunOptions> = {}): Promise<VirtualRun> {
  return runInVirtualTime({
    workload,
    bug,
    nodeCount: 2,
    concurrency: 6,
    rate: 1000,
    timeLimitMs: 200,
    consistencyModels: [model],
    ...more,
  })
}

describe('the transaction workloads in virtual time', () => {
  test.each(
    everyNth(2, [
      [LISTS, undefined, 'strict-serializable'],
      [REGISTERS, undefined, 'strict-serializable'],
      [LISTS, 'check-writes-only', 'snapshot-isolation'],
      [LISTS, 'cached-reads', 'serializable'],
    ]),
  )('%s with the variant %s is valid as %s, without a gap', async (workload, variant, model) => {
    expect(await run(workload, variant, model)).toMatchObject({ verdict: { verdict: 'valid' }, gaps: [] })
  })

  test.each(
    everyNth(4, [
      [LISTS, 'interleave', 'read-uncommitted', 'G0'],
      [LISTS, 'interleave', 'read-committed', 'G1b'],
      [LISTS, 'interleave', 'read-committed', 'G1c'],
      [LISTS, 'abort-after-writing', 'read-committed', 'G1a'],
      [LISTS, 'retry-writes', 'read-uncommitted', 'duplicate-elements'],
      [LISTS, 'local-store', 'read-committed', 'incompatible-order'],
      [LISTS, 'miss-own-write', 'snapshot-isolation', 'internal'],
      [LISTS, 'no-commit-check', 'snapshot-isolation', 'lost-update'],
      [LISTS, 'check-writes-only', 'serializable', 'G2-item'],
      [LISTS, 'cached-reads', 'strict-serializable', 'G-single-item-realtime'],
      [LISTS, 'invent-value', 'read-uncommitted', 'garbage-read'],
      [REGISTERS, 'interleave', 'read-committed', 'G1b'],
      [REGISTERS, 'abort-after-writing', 'read-committed', 'G1a'],
      [REGISTERS, 'miss-own-write', 'snapshot-isolation', 'internal'],
      [REGISTERS, 'no-commit-check', 'snapshot-isolation', 'lost-update'],
    ]),
  )('%s with the bug %s is not %s, because of %s', async (workload, bug, model, anomaly) => {
    const { verdict, results } = await run(workload, bug, model)
    expect(verdict.verdict).toBe('invalid')
    expect(verdict.witness).not.toEqual([])
    expect(results['anomaly-types']).toContainEqual({ $keyword: anomaly })
  })

  test.each(
    everyNth(4, [
      ['drop-reads', 'strict-serializable', {}, /a reply must repeat every step/],
      ['invent-value', 'read-committed', {}, /read -\d+ from key \d+, which nobody wrote/],
      ['local-store', 'read-committed', { rate: 30, timeLimitMs: 4000 }, /the nodes do not seem to replicate/],
      [
        'interleave',
        'read-uncommitted',
        { nodeCount: 1, keyCount: 2, concurrency: 3, timeLimitMs: 3000, maxWritesPerKey: 1000 },
        /^G0 \(dirty write\)/,
      ],
    ]),
  )('registers with the bug %s pass as %s, with a warning', async (bug, model, more, explanation) => {
    const { verdict, gaps } = await run(REGISTERS, bug, model, more)
    expect(verdict.verdict).toBe('valid')
    expect(gaps.map(({ why }) => why)).toContainEqual(expect.stringMatching(explanation))
  })
})

test('the generator writes each value once to a key, retires full keys, and favours the last key of the pool', () => {
  const shape = { keyCount: 10, maxTxnLength: 4, maxWritesPerKey: 16 }
  const generator = new TransactionGenerator(shape, seededRandom(1))
  const lastKeys = Array.from({ length: 2000 }, () => generator.nextKey()).filter((key) => key === 9)
  expect(lastKeys.length / 2000).toBeCloseTo(0.5, 1)
  const transactions = Array.from({ length: 500 }, () => generator.nextTransaction())
  expect(new Set(transactions.map(({ length }) => length))).toEqual(new Set([1, 2, 3, 4]))
  const writes = transactions.flat().filter((step) => step.kind === 'write')
  expect(new Set(writes.map(({ key, value }) => `${key} ${value}`)).size).toBe(writes.length)
  expect(Math.max(...writes.map(({ value }) => value))).toBe(16)
})

test.each([[7], [[]], [[['w', 1, 5]]], [[['r', 1]]], [[['r', 1, 5]]], [[['append', 1, null]]]])(
  'txn refuses the steps %j with an example',
  (steps) => {
    expect(txnListAppend.commands[0]?.toOperation({ steps })).toContain('Try: txn [[append,1,5],[r,1,null]]')
  },
)
