/** Finds the stale reads and lost writes of a run, and decides what its history cannot tell. */

import { KeyValueHistory, type WriteEvidence } from '../../../checkers/data-anomalies.ts'
import type { Anomalies } from '../../../checkers/staleness/stale-reads.ts'
import { BadHistory } from '../../../history/bad-history-error.ts'
import { NOTHING_LOST } from '../../../models/id-workload.ts'
import type { CheckPolicy } from '../../run/check-policy.ts'
import type { TimedVerdict } from '../../run/checking/unchecked-operations.ts'
import type { Run } from '../../run/run.ts'
import { judgeUnrecorded } from '../check-runner.ts'
import { accessOf } from './request-figures.ts'

/** `why` says that the history can tell nothing. `writes` are given with the lost writes. */
export type Findings = (Anomalies & { readonly writes?: readonly WriteEvidence[] }) | { readonly why: string }

/** Whether clients have read or written keys whose values the lab can follow. */
export function hasKeyValueHistory({ mode, history }: Run): boolean {
  const events = history.writtenEvents()
  if (!mode.operations.includes('get') || mode.data?.http !== undefined) return false
  return events.count('invoke', (at) => accessOf(events, at) !== null) > 0
}

export function findStaleReads(run: Run): Findings {
  return searchHistory(run, (history) => history.staleReads())
}

/** `checked` is the verdict of `nothing-lost`, which alone waits until a missing write can no longer arrive. */
export function findLostWrites(run: Run, checked: TimedVerdict | null): Findings {
  if (checked === null) return { why: 'no final reads followed the last write and the last fault' }
  if (run.history.recorder.full) return { why: 'the history reached its size limit' }
  const { verdict, why } = checked.verdict
  if (verdict === 'unknown') return { why }
  return searchHistory(run, (history) => {
    const writes = history.writeEvidence()
    const { proved, undecided } = verdict === 'valid' ? { proved: [], undecided: [] } : history.lostWrites()
    const discarded = writes.flatMap(({ write }) =>
      write.outcome === 'ok' && run.sceneTracker.isDiscarded(write.completion ?? {}) ? write : [],
    )
    return { proved: [...new Set([...proved, ...discarded])], undecided, writes }
  })
}

/** Returns the latest verdict of `nothing-lost`, unless a write or a fault has followed it. */
export function currentLossVerdict({ record: { checked, changes }, history }: Pick<Run, 'record' | 'history'>): TimedVerdict | null {
  const latest = checked.get(NOTHING_LOST)
  if (latest === undefined || (changes.lastDisturbance?.atNs ?? 0) > latest.atNs) return null
  const events = history.writtenEvents()
  for (let at = events.length - 1; at >= 0 && events.timeAt(at) > latest.atNs; at--) if (events.fAt(at) !== 'get') return null
  return latest
}

/** Makes the final reads, unless a check has just done so. The verdict does not become a result of the run. */
export async function judgeLosses(run: Run, policy: CheckPolicy): Promise<TimedVerdict> {
  const current = currentLossVerdict(run)
  if (current !== null && current.verdict.verdict !== 'unknown') return current
  return { verdict: await judgeUnrecorded(run, NOTHING_LOST, policy), atNs: run.clock.nowNs() }
}

function searchHistory({ history, mode }: Run, search: (history: KeyValueHistory) => Findings): Findings {
  const why = mode.data?.whyUncheckable?.(NOTHING_LOST) ?? null
  if (why !== null) return { why }
  try {
    return search(new KeyValueHistory([...history.writtenEvents()]))
  } catch (error) {
    if (error instanceof BadHistory) return { why: error.message }
    throw error
  }
}
