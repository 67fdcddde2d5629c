import { expect, test } from 'vitest'
import type { HealthState } from '../../../src/protocol/mode.ts'
import { LONG_DISAGREEMENT_NS as LONG, PredictionWatch } from '../../../src/tui/transcript/prediction-watch.ts'

type Moment = readonly [nowNs: number, predicted: HealthState, observed: HealthState]

/** Returns the times at which the watch reports. */
function reportsOf(moments: readonly Moment[], uncertain = false): number[] {
  const watch = new PredictionWatch()
  return moments.flatMap(([nowNs, predicted, observed]) => {
    const scene = {
      nowNs,
      predicted: { state: predicted, uncertain, spare: 0, why: '' },
      observed: { state: observed, why: '', sinceNs: 0 },
    }
    return watch.poll(scene)?.time ?? []
  })
}

const differing = (...times: readonly number[]): Moment[] => times.map((nowNs) => [nowNs, 'degraded', 'unhealthy'])

test('a long disagreement is reported once', () => {
  expect(reportsOf(differing(0, LONG - 1, LONG, 3 * LONG))).toEqual([LONG])
})

test('an uncertain prediction is never reported', () => {
  expect(reportsOf(differing(0, 3 * LONG), true)).toEqual([])
})

test('the time counts anew after an agreement, and after a reset', () => {
  expect(reportsOf([...differing(0), [1, 'degraded', 'degraded'], ...differing(LONG, 2 * LONG)])).toEqual([2 * LONG])
  expect(reportsOf(differing(LONG, 2 * LONG, 0, LONG))).toEqual([2 * LONG, LONG])
})
