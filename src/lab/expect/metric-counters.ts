/** Flattens node and network counters to the names that `metric(NAME)` accepts: `rss-bytes`, `dropped-crc`, `links-corrupted`. */
import type { NetworkReport } from '../../network/types.ts'
import type { HostStatus } from '../../runtime/process/ipc-messages.ts'

/** The metrics that only a real process has. */
export const USAGE_METRICS: readonly string[] = ['rss-bytes', 'cpu-us']

export type MetricCounters = ReadonlyMap<string, number>

/**
 * Returns a node's counters by metric name. `dropped` is the total of rejected datagrams. A counter for one drop reason or message type is
 * absent while it is zero.
 */
export function nodeCounters(host: HostStatus | null, protocolCounters: Readonly<Record<string, number>> = {}): MetricCounters {
  const counters = flattenCounters('', { ...protocolCounters, ...host })
  const drops = Object.values(host?.dropped ?? {}).reduce((sum, count) => sum + count, 0)
  if (host !== null) counters.set('dropped', drops)
  return counters
}

/** Returns counters summed over all links: `links-passed`, `links-held`, `links-dropped-loss`. */
export function linkCounters({ links }: Pick<NetworkReport, 'links'>): MetricCounters {
  const all = new Map<string, number>()
  for (const link of Object.values(links))
    for (const [name, count] of flattenCounters('links-', { ...link })) all.set(name, (all.get(name) ?? 0) + count)
  return all
}

/** Sums a counter over all sources. Returns null for an unknown counter, but 0 for a drop reason or message type that has not occurred. */
export function sumCounter(all: readonly MetricCounters[], name: string): number | null {
  const found = all.flatMap((counters) => counters.get(name) ?? [])
  if (found.length > 0) return found.reduce((sum, count) => sum + count, 0)
  return SPARSE_COUNTER_PREFIXES.some((prefix) => name.startsWith(prefix)) ? 0 : null
}

const SPARSE_COUNTER_PREFIXES = ['dropped-', 'messages-out-', 'links-dropped-', 'links-datagrams-']

function flattenCounters(prefix: string, numbers: Readonly<Record<string, unknown>>): Map<string, number> {
  const out = new Map<string, number>()
  for (const [name, value] of Object.entries(numbers)) {
    if (typeof value === 'number') out.set(`${prefix}${toKebabCase(name)}`, value)
    else if (typeof value === 'object' && value !== null)
      for (const [inner, count] of flattenCounters(`${prefix}${toKebabCase(name)}-`, { ...value })) out.set(inner, count)
  }
  return out
}

function toKebabCase(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
}
