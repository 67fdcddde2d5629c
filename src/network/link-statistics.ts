/** Counts what became of the traffic of one directed link, whatever carries it. */
import type { DropReason, FaultRule, LinkCounters, TouchCounts } from './types.ts'

export function touchCountsOf(links: readonly (readonly [name: string, link: LinkStatistics])[]): TouchCounts {
  const affected = links.filter(([, { touched }]) => Object.values(touched).some((count) => count > 0))
  return Object.fromEntries(affected.map(([name, { touched }]) => [name, { ...touched }]))
}

/** Adds up counts by their names. */
export function sumCounts<K extends string>(a: Readonly<Record<K, number>>, b: Readonly<Record<K, number>> | undefined): Record<K, number> {
  const sums: Record<K, number> = { ...a }
  for (const [name, count] of Object.entries(b ?? {}) as [K, number][]) sums[name] = (sums[name] ?? 0) + count
  return sums
}

/** Returns the counters of a link between real servers, given those of its connections and of its datagrams. */
export function withDatagrams(streams: LinkCounters, datagrams: LinkCounters | undefined): LinkCounters {
  if (datagrams === undefined) return streams
  return {
    ...datagrams,
    passed: streams.passed + datagrams.passed,
    bytes: streams.bytes + datagrams.bytes,
    held: streams.held + datagrams.held,
    dropped: sumCounts(streams.dropped, datagrams.dropped),
    datagrams: { passed: datagrams.passed, dropped: Object.values(datagrams.dropped).reduce((sum, count) => sum + count, 0) },
  }
}

export class LinkStatistics {
  /** How many messages each rule has affected. A message on a link without faults changes none of them. */
  readonly touched: Record<FaultRule, number> = {
    cut: 0,
    reset: 0,
    hold: 0,
    loss: 0,
    corrupt: 0,
    duplicate: 0,
    reorder: 0,
    rate: 0,
    delay: 0,
  }
  protected readonly counts = { passed: 0, bytes: 0, corrupted: 0, duplicated: 0, reordered: 0, held: 0 }
  readonly #dropped: Record<string, number> = {}

  countPassed(bytes: number): void {
    this.counts.passed++
    this.counts.bytes += bytes
  }

  countHeld(): void {
    this.counts.held++
  }

  countDrop(reason: DropReason): void {
    if (reason === 'cut' || reason === 'loss') this.touched[reason]++
    this.#dropped[reason] = (this.#dropped[reason] ?? 0) + 1
  }

  counters(): LinkCounters {
    return { ...this.counts, dropped: { ...this.#dropped } }
  }
}
