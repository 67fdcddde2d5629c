/** Collects what a run has recorded, for the explanations. */
import type { Run } from '../run/run.ts'
import type { RunRecord } from './explanation.ts'

export function recordOfRun(run: Run): RunRecord {
  const { mode, clock, events, network, plan } = run
  const { faultPeriods, timeline } = run.record
  const nowNs = clock.nowNs()
  faultPeriods.endDiskLosses(run, nowNs)
  return {
    mode,
    nowNs,
    isSlowMotion: clock.speed < 1,
    endpoints: plan.endpoints,
    zones: plan.zones,
    events: events.recent(),
    reasons: events.reasons(),
    faultsBetween: (fromNs, toNs) => faultPeriods.between(fromNs, toNs),
    settingsAt: (atNs) => timeline.settingsAt(undefined, atNs),
    trace: async (span) => (await network.pastTrace?.(span)) ?? null,
  }
}
