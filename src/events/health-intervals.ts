/** Builds the health timeline, a list of intervals with the oldest first. Used by both the live monitor and the view model. */
import type { HealthState } from '../protocol/mode.ts'

export interface OpenHealthInterval {
  readonly state: HealthState
  /** Nanoseconds since the run began. */
  readonly fromNs: number
  /** Set if the interval is never hidden for being short. */
  readonly isKept?: true
}

export interface ClosedHealthInterval extends OpenHealthInterval {
  readonly toNs: number
}

/** The timeline hides health states shorter than this, such as the brief outage during an election. */
export const FLICKER_NS = 1_000_000_000
/** A cluster that has never replied is shown as starting, not unhealthy, for this long. */
const STARTUP_GRACE_NS = 10_000_000_000
/**
 * A period without replies counts as an outage after this long, as in the health monitor. Shorter ones are caused by elections or by the
 * first round of probes.
 */
export const MIN_OUTAGE_NS = 2_000_000_000
const MAX_INTERVALS = 10_000

/** Records a state change. `fromNs` may be in the past, in which case the new state replaces all later intervals. */
export function pushHealthInterval(
  timeline: readonly OpenHealthInterval[],
  state: HealthState,
  fromNs: number,
): readonly OpenHealthInterval[] {
  if (timeline.at(-1)?.state === state) return timeline
  const intervals = timeline.slice(0, timeline.findLastIndex((interval) => interval.fromNs <= fromNs) + 1)
  if (intervals.at(-1)?.state !== state) intervals.push({ state, fromNs })
  return intervals.slice(-MAX_INTERVALS)
}

/** Returns the intervals from `sinceNs` to `nowNs`. One shorter than `flickerNs` is merged into its predecessor. */
export function healthIntervalsSince(
  timeline: readonly OpenHealthInterval[],
  sinceNs: number,
  nowNs: number,
  flickerNs = FLICKER_NS,
): ClosedHealthInterval[] {
  const intervals: ClosedHealthInterval[] = []
  for (const [i, { state, fromNs, isKept }] of timeline.entries()) {
    const from = Math.max(fromNs, sinceNs)
    const to = timeline[i + 1]?.fromNs ?? nowNs
    if (to <= from || (to - from < flickerNs && !(isKept && from === fromNs))) continue
    const last = intervals.at(-1)
    if (last?.state === state) intervals[intervals.length - 1] = { ...last, toNs: to }
    else intervals.push({ state, fromNs: from, toNs: to })
  }
  return intervals.map((interval, i) => ({ ...interval, toNs: intervals[i + 1]?.fromNs ?? Math.max(interval.toNs, nowNs) }))
}

/**
 * Removes the initial unhealthy interval from the timeline, since it only reflects startup. It is kept if startup took too long. If a fault
 * during startup caused a lasting outage, the part after the fault is kept.
 */
export function withoutStartup<T extends OpenHealthInterval>({
  healthTimeline: timeline,
  marks,
  nowNs,
}: HealthTimelineView<T>): readonly T[] {
  const [first, ...rest] = timeline
  if (first?.state !== 'unhealthy' || timeline.length >= MAX_INTERVALS) return timeline
  const answeredNs = rest[0]?.fromNs ?? nowNs
  const fault = marks.find(({ kind, atNs }) => kind === 'fault' && atNs <= answeredNs)
  const startedNs = Math.max(first.fromNs, fault?.atNs ?? answeredNs)
  if (startedNs - first.fromNs >= STARTUP_GRACE_NS) return timeline
  return answeredNs - startedNs < MIN_OUTAGE_NS ? rest : [{ ...first, fromNs: startedNs }, ...rest]
}

export function isStarting(
  scene: HealthTimelineView<OpenHealthInterval> & { readonly observed: { readonly state: HealthState } | null },
): boolean {
  return scene.observed === null || (scene.observed.state === 'unhealthy' && withoutStartup(scene).length === 0)
}

export interface HealthTimelineView<T extends OpenHealthInterval> {
  /** The health timeline since the start of the run. */
  readonly healthTimeline: readonly T[]
  readonly marks: readonly { readonly atNs: number; readonly kind: 'fault' | 'undone' }[]
  readonly nowNs: number
}
