/** Says which stalls of the machine matter, for labs, marking and reporters alike. Only the lab time that passed in a stall counts. */
import { partitionPoint } from '../util/binary-search.ts'
import type { Stall } from './result.ts'

/** Less lost time than this is not reported, and explains no missed deadline: looking at a claim again takes about as long. */
export const SIGNIFICANT_STALL_MS = 250
/** Stalls that took this share of a wait account for its timeout. The work between them was probably short of CPU time too. */
export const STARVED_SHARE = 1 / 3
/** Stalls that took this share of a benchmark spoil its figures. Less is normal on a laptop. */
export const SIGNIFICANT_SHARE = 0.05

export interface Span {
  readonly fromNs: number
  readonly toNs: number
}

export function significantStalls(stalls: readonly Stall[]): readonly Stall[] {
  return stalls.filter((stall) => stall.labMs >= SIGNIFICANT_STALL_MS)
}

/** Returns the longest stall, if it outlasted a timeout of this length. */
export function stallLongerThan(stalls: readonly Stall[], timeoutMs: number): Stall | undefined {
  return stalls.filter((stall) => stall.labMs >= timeoutMs).toSorted((a, b) => b.labMs - a.labMs)[0]
}

export function spanOf(stall: Stall): Span {
  return { fromNs: stall.time - stall.labMs * 1e6, toNs: stall.time }
}

/** Returns how much of a period was taken by stalls. Several processes may report the same stall, which counts once. */
export function stalledMs(stalls: readonly Stall[], fromNs: number, toNs: number): number {
  return coveredMs(unionOf(stalls.map(spanOf)), { fromNs, toNs })
}

/** Returns disjoint spans in the order of time. */
export function unionOf(spans: readonly Span[]): Span[] {
  const union: Span[] = []
  for (const span of spans.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const last = union.at(-1)
    if (last === undefined || span.fromNs > last.toNs) union.push(span)
    else union[union.length - 1] = { fromNs: last.fromNs, toNs: Math.max(last.toNs, span.toNs) }
  }
  return union
}

export function coveredMs(union: readonly Span[], { fromNs, toNs }: Span): number {
  const first = partitionPoint(union.length, (at) => (union[at] as Span).toNs <= fromNs)
  const end = partitionPoint(union.length, (at) => (union[at] as Span).fromNs < toNs)
  return union.slice(first, end).reduce((sum, span) => sum + Math.min(span.toNs, toNs) - Math.max(span.fromNs, fromNs), 0) / 1e6
}
