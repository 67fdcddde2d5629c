import { expect, test } from 'vitest'
import type { HealthLimit } from '../../../src/cluster/health/client-outlook.ts'
import { LimitEvidence } from '../../../src/cluster/health/limit-evidence.ts'

const LIMIT: HealthLimit = { state: 'unhealthy', why: 'known', unconfirmedWhy: 'assumed' }
const SEEN = { probed: 'healthy', writesSucceed: false, nowNs: 1 } as const
const PUT = { f: 'put', error: 'timeout', timeoutMs: 3_000, startMs: 0, endMs: 3_000 }

function underLimit(): LimitEvidence {
  const evidence = new LimitEvidence()
  expect(evidence.update(LIMIT, SEEN)).toEqual({ state: 'unhealthy', why: LIMIT.unconfirmedWhy })
  return evidence
}

const confirmations = ({ assumptions }: LimitEvidence): boolean[] => assumptions.map(({ isConfirmed }) => isConfirmed)

test.each([
  ['a timeout', PUT, true],
  ['a success after the default timeout', { ...PUT, error: null, timeoutMs: 60_000, endMs: 20_000 }, true],
  ['a prompt success', { ...PUT, error: null, endMs: 5 }, false],
  ['a conflict', { ...PUT, error: 'conflict', isAnswer: true }, false],
  ['a very short timeout', { ...PUT, timeoutMs: 1, endMs: 1 }, false],
])('%s confirms the limit or not', (_, operation, confirms) => {
  const evidence = underLimit()
  evidence.addOperation(operation, 3_000)
  expect(evidence.update(LIMIT, SEEN)?.why).toBe(confirms ? LIMIT.why : LIMIT.unconfirmedWhy)
  expect(confirmations(evidence)).toEqual([confirms])
})

test('a slow success within a longer default timeout confirms nothing', () => {
  const evidence = underLimit()
  evidence.addOperation({ ...PUT, f: 'pay', error: null, timeoutMs: 30_000, endMs: 4_000 }, 30_000)
  expect(evidence.update(LIMIT, SEEN)?.why).toBe(LIMIT.unconfirmedWhy)
  expect(confirmations(evidence)).toEqual([false])
})

test('the probe confirms the limit only by a state that is as bad', () => {
  const evidence = underLimit()
  evidence.update(LIMIT, { ...SEEN, probed: 'degraded' })
  expect(confirmations(evidence)).toEqual([false])
  evidence.update(LIMIT, { ...SEEN, probed: 'unhealthy' })
  expect(confirmations(evidence)).toEqual([true])
})

test('a failure confirms neither an earlier nor a later limit', () => {
  const evidence = underLimit()
  evidence.update(null, SEEN)
  evidence.update(LIMIT, SEEN)
  evidence.addOperation(PUT, 3_000)
  evidence.update(null, SEEN)
  evidence.update(LIMIT, SEEN)
  expect(confirmations(evidence)).toEqual([false, true, false])
})
