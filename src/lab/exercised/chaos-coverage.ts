/** Reduces the events of `chaos start faults=auto` to the kinds of fault that it has tried. */
import type { ChaosCoverage } from '../../report/exercised.ts'
import type { LabEvent } from '../answer-types.ts'

/** An event has one of the fields: `excluded` begins a `chaos start`, `struck` counts a fault, and `idle` says that the next had no effect. */
export function coverageAfter(before: ChaosCoverage | undefined, event: LabEvent): ChaosCoverage | undefined {
  const { excluded, onRequest = [], struck, idle } = event as Partial<Pick<ChaosCoverage, 'excluded' | 'onRequest'>> & LabEvent
  if (excluded !== undefined) return withExcluded(before, excluded, onRequest)
  // The other form of `chaos start` has no coverage.
  if (before === undefined) return undefined
  if (typeof struck === 'string') return { ...before, struck: added(before.struck, struck, 1) }
  if (typeof idle === 'string') return { ...before, struck: added(before.struck, idle, -1), idle: added(before.idle, idle, 1) }
  return before
}

/** A kind counts as excluded only if no `chaos start` of the lab could use it. */
function withExcluded(before: ChaosCoverage | undefined, excluded: ChaosCoverage['excluded'], onRequest: readonly string[]): ChaosCoverage {
  const stays = (kind: string): boolean => before === undefined || kind in before.excluded
  const unasked = onRequest.filter(stays)
  return {
    struck: before?.struck ?? {},
    excluded: Object.fromEntries(Object.entries(excluded).filter(([kind]) => stays(kind))),
    ...(unasked.length > 0 && { onRequest: unasked }),
    ...(before?.idle !== undefined && { idle: before.idle }),
  }
}

function added(counts: ChaosCoverage['struck'] | undefined, kind: string, amount: number): ChaosCoverage['struck'] {
  const entries = Object.entries({ ...counts, [kind]: (counts?.[kind] ?? 0) + amount })
  return Object.fromEntries(entries.filter(([, count]) => count !== 0))
}
