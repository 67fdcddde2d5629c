/** Finds when each fault of the nemesis was in force. */
import type { FaultEvent } from '../../history/event-types.ts'

export interface FaultPeriod {
  readonly fault: FaultEvent
  readonly fromNs: number
  /** Infinity if the fault lasted until the end of the run. */
  readonly toNs: number
}

const ENDED_BY: Readonly<Record<string, string>> = { partition: 'heal', kill: 'restart', sleep: 'wake' }

/** Returns the periods in the order of their starts. A fault ends when it is undone, or replaced by another of its kind. */
export function faultPeriods(faults: readonly FaultEvent[]): FaultPeriod[] {
  const nextNs = new Map<string, number>()
  const next = (kind: string): number => nextNs.get(kind) ?? Number.POSITIVE_INFINITY
  const periods: FaultPeriod[] = []
  for (const fault of faults.toReversed()) {
    const endedBy = ENDED_BY[fault.kind]
    if (endedBy !== undefined) periods.push({ fault, fromNs: fault.time, toNs: Math.min(next(endedBy), next(fault.kind)) })
    nextNs.set(fault.kind, fault.time)
  }
  return periods.reverse()
}
