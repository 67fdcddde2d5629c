import { describe, expect, test } from 'vitest'
import { UnexpectedOutageDetector } from '../../../src/cluster/health/unexpected-outage.ts'
import type { PredictedHealth } from '../../../src/protocol/mode.ts'

describe('an unexpected outage', () => {
  const predicted: PredictedHealth = { state: 'degraded', uncertain: false, spare: 1, why: '4 of 5 up' }
  const bad = { state: 'unhealthy', why: '' } as const

  test('is reported once when the cluster stays unhealthy past the bound despite a certain prediction', () => {
    const watch = new UnexpectedOutageDetector(() => 5_000)
    expect(watch.check(1_000, bad, predicted)).toBeNull()
    expect(watch.check(5_999, bad, predicted)).toBeNull()
    expect(watch.check(6_000, bad, predicted)).toBe(
      'unhealthy for 5.0 s, but with the current faults the cluster should be degraded (4 of 5 up)',
    )
    expect(watch.check(9_000, bad, predicted)).toBeNull()
  })

  test('restarts its timer when observed health briefly matches the prediction', () => {
    const watch = new UnexpectedOutageDetector(() => 5_000)
    watch.check(0, bad, predicted)
    watch.check(4_000, { state: 'degraded', why: '' }, predicted)
    expect(watch.check(5_000, bad, predicted)).toBeNull()
    expect(watch.check(10_000, bad, predicted)).not.toBeNull()
  })

  test.each([
    [10_000, 14_000],
    [Number.POSITIVE_INFINITY, 34_000],
  ])('with a node that reads its log for %d ms is reported after %d ms', (recoveryMs, reportedMs) => {
    const watch = new UnexpectedOutageDetector(() => 5_000)
    const times = Array.from({ length: 60 }, (_, second) => second * 1000)
    expect(times.filter((nowMs) => watch.check(nowMs, bad, predicted, nowMs < recoveryMs) !== null)).toEqual([reportedMs])
  })

  test('restarts its timer on a reset after host overload', () => {
    const watch = new UnexpectedOutageDetector(() => 5_000)
    watch.check(0, bad, predicted)
    watch.reset()
    expect(watch.check(5_000, bad, predicted)).toBeNull()
    expect(watch.check(9_999, bad, predicted)).toBeNull()
    expect(watch.check(10_000, bad, predicted)).not.toBeNull()
  })

  test('is not reported when the prediction is unhealthy or uncertain', () => {
    for (const allowed of [
      { ...predicted, uncertain: true },
      { ...predicted, state: 'unhealthy' as const },
    ]) {
      const watch = new UnexpectedOutageDetector(() => 0)
      expect(watch.check(0, bad, allowed)).toBeNull()
    }
  })
})
