import { expect, it } from 'vitest'
import { recordedViolations } from '../../../src/chaos/minimise/recording/recorded-violations.ts'
import { isSameViolation } from '../../../src/chaos/minimise/violation.ts'
import { linearizabilityChecker } from '../../../src/checkers/linearizability/checker.ts'

const check = (name, verdict) => ({ type: 'check', time: 1e9, name, verdict })

it('puts the first stale read of a history before the one that the verdict names', () => {
  const operations = [
    ['put', 'late', '1'],
    ['put', 'early', '1'],
    ['get', 'early', null],
    ...Array.from({ length: 200 }, () => ['get', 'late', '1']),
    ['get', 'late', null],
  ]
  const history = operations.flatMap(([f, key, value], at) => [
    { process: 0, type: 'invoke', f, key, value: f === 'get' ? null : value, time: 2 * at },
    { process: 0, type: 'ok', f, key, value, time: 2 * at + 1 },
  ])
  const verdict = linearizabilityChecker.check(history, { timeMs: Number.POSITIVE_INFINITY, configurations: 10_000 })
  const lock = { process: 1, type: 'invoke', f: 'lock', key: 'door', value: '1s', time: 0 }
  const violations = recordedViolations(null, [check('linearizable', verdict)], [lock, ...history])
  expect(violations.map(({ kind, witness }) => [kind, witness[0].key])).toEqual([
    ['stale', 'early'],
    ['stale', 'late'],
  ])
})

it('puts the rule that broke first before the one that the verdict names', () => {
  const broken = ['early', 'late'].map((rule, at) => ({ type: 'broken', time: (at + 1) * 1e6, rule }))
  const verdict = { verdict: 'invalid', kind: 'late', why: '', witness: [], operations: 0, open: 0 }
  const violations = recordedViolations(null, [...broken, check('invariants', verdict)], [])
  expect(violations.map(({ kind, noticedMs }) => [kind, noticedMs])).toEqual([
    ['early', 1],
    ['late', 2],
  ])
})

it('takes a stale read with a cause for an unexplained wrong answer, but not for one with another cause', () => {
  const found = { check: 'linearizable', kind: 'stale', cause: 'reads=serializable' }
  const sought = [
    { kind: 'wrong', cause: null },
    { kind: 'stale', cause: null },
    { kind: 'wrong', cause: 'bug=no-sessions' },
  ]
  expect(sought.map((one) => isSameViolation({ check: 'linearizable', ...one }, found))).toEqual([true, false, false])
})
