/** The small formats that all parts of an explanation share. */
import { compareIds } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'

const MAX_LISTED_IDS = 6

/** Formats a length of time with about three digits. */
export function formatSpan(ns: number): string {
  const ms = Math.max(0, ns) / 1e6
  if (ms >= 999.5) return `${(ms / 1e3).toFixed(1)} s`
  return `${ms.toFixed(ms < 9.95 ? 1 : 0)} ms`
}

export function listIds(ids: Iterable<EndpointId>): string {
  const sorted = [...new Set(ids)].sort(compareIds)
  if (sorted.length <= MAX_LISTED_IDS) return sorted.join(' ')
  return `${sorted.slice(0, MAX_LISTED_IDS - 2).join(' ')} and ${sorted.length - MAX_LISTED_IDS + 2} more`
}
