/** Downsamples the health and node timelines for the whole-run chart. Space-time diagrams use the full ones. */
import type { EventSummary, HealthInterval, TimelineOverview } from './model.ts'
import { isSameNodeState } from './node-state-timelines.ts'
import { downsampleTimeline } from './state-timeline.ts'

export function overviewOf({ observed, predicted, lanes, changesLeft }: EventSummary, maxChanges: number): TimelineOverview {
  const health = (intervals: readonly HealthInterval[]): readonly HealthInterval[] =>
    downsampleTimeline(intervals, isSameHealth, maxChanges)
  const shown = {
    observed: health(observed),
    predicted: health(predicted),
    lanes: lanes.map(({ id, stretches }) => ({ id, stretches: downsampleTimeline(stretches, isSameNodeState, maxChanges) })),
  }
  const count = (all: Omit<TimelineOverview, 'changesLeft'>): number =>
    [all.observed, all.predicted, ...all.lanes.map(({ stretches }) => stretches)].reduce((sum, { length }) => sum + length, 0)
  return { ...shown, changesLeft: changesLeft + count({ observed, predicted, lanes }) - count(shown) }
}

export function isSameHealth(a: HealthInterval, b: HealthInterval): boolean {
  return a.state === b.state
}
