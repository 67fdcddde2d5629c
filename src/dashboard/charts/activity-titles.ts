/** The titles of the throughput and latency charts. They come from the same samples as the header of the lab's screen, so the two agree. */
import type { ThroughputSlice } from '../../lab/attach/attach-protocol.ts'
import { formatLatencyMs, recentRates } from '../../tui/draw/number-format.ts'

export function throughputTitle(throughput: readonly ThroughputSlice[]): string {
  const rates = recentRates(throughput)
  if (rates === null) return 'ops/s: -'
  const { ended, successPercent } = rates
  if (successPercent === null) return `ops/s: ${ended}`
  return `ops/s: ${ended}, ${successPercent === 0 ? 'none' : `${successPercent} %`} succeed`
}

export function latencyTitle(throughput: readonly ThroughputSlice[]): string {
  const { p50Ms = null, p99Ms = null } = throughput.at(-1) ?? {}
  const format = (ms: number | null): string => (ms === null ? '-' : formatLatencyMs(ms))
  return `latency, ms: p50 ${format(p50Ms)}, p99 ${format(p99Ms)}`
}
