/** Finds the periods of assumed health that a claim needs. In such a period the state came from the faults alone, and nothing has confirmed it. */
import type { HealthState } from '../protocol/cluster-view.ts'

export interface AssumedPeriod {
  readonly state: HealthState
  readonly fromNs: number
  /** Null while the period lasts. */
  readonly toNs: number | null
  readonly isConfirmed: boolean
}

/** A claim on the sequence of states since the mark. */
export interface TimelineClaim {
  readonly states: readonly HealthState[]
  /** Whether it says that the sequence is another one. */
  readonly isDenial: boolean
}

export interface Timeline {
  readonly fromNs: number
  readonly toNs: number
  /** The timeline leaves out a shorter state. */
  readonly shortestNs: number
}

export function periodsNeededByTimeline<Period extends AssumedPeriod>(
  periods: readonly Period[],
  { states, isDenial }: TimelineClaim,
  timeline: Timeline,
): readonly Period[] {
  const isShown = ({ fromNs, toNs }: Period): boolean => (toNs ?? timeline.toNs) - Math.max(fromNs, timeline.fromNs) >= timeline.shortestNs
  return periods.filter((period) => !period.isConfirmed && isShown(period) && states.includes(period.state) !== isDenial)
}

/** For a claim that is true in each of `states`. `seen` is the state that the operations and the probe show. */
export function periodsNeededByState<Period extends AssumedPeriod>(
  periods: readonly Period[],
  states: readonly HealthState[],
  seen: HealthState,
): readonly Period[] {
  const current = periods.at(-1)
  if (current === undefined || current.toNs !== null || current.isConfirmed) return []
  return states.includes(current.state) && !states.includes(seen) ? [current] : []
}
