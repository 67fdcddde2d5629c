/**
 * Marks submissions in three passes. The first runs all of them at high concurrency. The second reruns those that were starved of CPU, at
 * low concurrency. The third reruns, one at a time, those that host load may still have affected.
 */
import { forEachAdaptively } from './adaptive-concurrency.ts'
import type { ConcurrencyLimits } from './host-capacity.ts'
import type { SubmissionGroup } from './submission-group-marker.ts'

export type SchedulableGroup = Pick<SubmissionGroup, 'runFirstPass' | 'runSecondPass' | 'runAlone' | 'needsRerun' | 'wasOnlyStarved'>

/** Progress callbacks of the marking passes. Each is called once per group of identical submissions. */
export interface PassListener<P> {
  begin(group: P): void
  finish(group: P): void
}

export async function markInPasses<P extends SchedulableGroup>(
  groups: readonly P[],
  limits: ConcurrencyLimits,
  listener: PassListener<P>,
): Promise<void> {
  const unsettled = new Set(groups)
  const settle = (group: P): boolean => {
    if (group.needsRerun) return false
    unsettled.delete(group)
    listener.finish(group)
    return true
  }
  let running = 0
  let exceededLowLimit = false
  await forEachAdaptively(groups, limits, async (group) => {
    listener.begin(group)
    if (++running > limits.low) exceededLowLimit = true
    await group.runFirstPass()
    running--
    return settle(group)
  })
  const starved = [...unsettled].filter((group) => group.wasOnlyStarved)
  // Rerun at low concurrency only if the first pass ran above it. Otherwise other programs caused the CPU starvation, and would cause it
  // again.
  if (exceededLowLimit && limits.low > 1 && starved.length > 1) {
    await forEachAdaptively(starved, { ...limits, initial: limits.low, max: limits.low }, async (group) => {
      await group.runSecondPass()
      return settle(group)
    })
  }
  for (const group of unsettled) {
    await group.runAlone()
    listener.finish(group)
  }
}
