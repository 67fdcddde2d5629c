import { expect, test } from 'vitest'
import { OperationEvidence } from '../../../src/cluster/health/operation-evidence.ts'

/** Plays one outcome each 100 ms: `.` succeeds, `x` is refused, `a` is refused as an answer, `!` is a repair, and a space is a pause. */
function stateAfter(outcomes, hasLoad = true) {
  const evidence = new OperationEvidence()
  for (const [index, outcome] of [...outcomes].entries()) {
    const operation = { f: 'job', isOfLoad: hasLoad, timeoutMs: 3_000, startMs: index * 100, endMs: index * 100 + 1 }
    if (outcome === '!') evidence.reset(index * 100)
    else if (outcome !== ' ') evidence.add({ ...operation, error: outcome === '.' ? null : 'busy', isAnswer: outcome === 'a' })
  }
  return evidence.limit({ nowMs: outcomes.length * 100, hasFaults: false, hasLoad, hasProbe: true, areExpected: false })?.state ?? 'healthy'
}

test.each([
  ['all fail', 'x'.repeat(25), 'unhealthy'],
  ['all fail, but only briefly', 'x'.repeat(15), 'healthy'],
  ['all are answered with a refusal', 'a'.repeat(25), 'healthy'],
  ['a repair alone ends no outage', `${'x'.repeat(25)}!`, 'unhealthy'],
  ['a success after a repair does', `${'x'.repeat(25)}!.`, 'healthy'],
  ['one in four fails', 'x...'.repeat(8), 'degraded'],
  ['the failures have ended', 'x...'.repeat(8) + '.'.repeat(20), 'healthy'],
  ['one in thirty fails', `${'.'.repeat(29)}x`.repeat(5), 'healthy'],
])('under a load, %s', (_, outcomes, state) => {
  expect(stateAfter(outcomes)).toBe(state)
})

test('three typed refusals count at any pace, unless a success comes between them', () => {
  const outcomes = ['xxx', `${' '.repeat(30)}x`.repeat(3), 'xx', 'xx.x']
  expect(outcomes.map((each) => stateAfter(each, false))).toEqual(['degraded', 'degraded', 'healthy', 'healthy'])
})

test('three typed writes that time out are an outage, but only for a while', () => {
  const evidence = new OperationEvidence()
  for (const startMs of [0, 3_000, 6_000]) evidence.add({ f: 'put', error: 'timeout', timeoutMs: 3_000, startMs, endMs: startMs + 3_000 })
  const stateAt = (nowMs) => evidence.limit({ nowMs, hasFaults: true, hasLoad: false, hasProbe: true, areExpected: true })?.state
  expect([9_000, 15_000].map(stateAt)).toEqual(['unhealthy', 'degraded'])
})

test.each([
  ['put', undefined],
  ['create', false],
])('a load whose every %s fails is an outage, although its reads succeed', (f, isReadOnly) => {
  const evidence = new OperationEvidence()
  for (let startMs = 0; startMs < 2_500; startMs += 100) {
    const operation = { isOfLoad: true, timeoutMs: 3_000, startMs, endMs: startMs + 1 }
    evidence.add({ ...operation, f, isReadOnly, error: 'timeout' })
    evidence.add({ ...operation, f: 'get', error: null })
  }
  expect(evidence.limit({ nowMs: 2_500, hasFaults: true, hasLoad: true, hasProbe: true, areExpected: false })?.state).toBe('unhealthy')
})
