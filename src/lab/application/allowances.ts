/** Measures the slowness that is no outage: what an application needs without a fault, and what the lab's slow link adds. */
import type { Span } from '../../report/outage.ts'
import type { Allowance } from '../../report/result.ts'

/** A write belongs to the warm-up if it began before this many were acknowledged. */
const WARM_UP_WRITES = 5
/** The usual time is that of at most this many writes after the warm-up, so that a later slowdown cannot become usual. */
const USUAL_WRITES = 100
const TYPICAL_PERCENTILE = 0.95
/** A shorter allowance is about the resolution of the database's own outage, and is left out. */
const MIN_ALLOWANCE_NS = 1e8

export interface TimedWrite extends Span {
  /** `open`: it has no answer yet, and `toNs` is the present. */
  readonly outcome: 'acknowledged' | 'failed' | 'open'
}

export interface Disturbances {
  /** When each fault or repair happened, in order. */
  readonly faultsNs: readonly number[]
  readonly slowLinks: readonly Span[]
}

/** `writes` are in the order of their ends. */
export function allowancesOf(writes: readonly TimedWrite[], { faultsNs, slowLinks }: Disturbances): readonly Allowance[] {
  const nextFaultNs = (afterNs: number): number => faultsNs.find((ns) => ns > afterNs) ?? Number.POSITIVE_INFINITY
  const own = ownAllowances(writes, nextFaultNs(-1)).filter(isSignificant)
  const usualNs = own.find(({ cause }) => cause === 'usual')?.ns ?? 0
  const ofLinks = slowLinks.map(({ fromNs, toNs }): Allowance => {
    // Only the time until the next fault shows what the link alone does to a write.
    const endNs = Math.min(toNs, nextFaultNs(fromNs))
    const whole = writes.filter((write) => write.outcome === 'acknowledged' && write.fromNs >= fromNs && write.toNs <= endNs)
    const typicalNs = typicalDuration(whole)
    if (typicalNs !== undefined) return { cause: 'slow-link', fromNs, toNs, ns: typicalNs - usualNs }
    // If the writes were too slow to end in that time, the link may account for all that they spent in it.
    const parts = writes.flatMap((write) => (write.toNs > endNs ? [{ fromNs: Math.max(write.fromNs, fromNs), toNs: endNs }] : []))
    return { cause: 'slow-link', fromNs, toNs, ns: longest(parts) }
  })
  return [...own, ...ofLinks.filter(isSignificant)]
}

function isSignificant({ ns }: Allowance): boolean {
  return ns >= MIN_ALLOWANCE_NS
}

/** Returns nothing if too few writes came before the first fault to tell a warm-up from the usual time. */
function ownAllowances(writes: readonly TimedWrite[], firstFaultNs: number): readonly Allowance[] {
  const undisturbed = writes.filter(({ outcome, toNs }) => outcome === 'acknowledged' && toNs <= firstFaultNs)
  const warmNs = undisturbed[WARM_UP_WRITES - 1]?.toNs ?? Number.POSITIVE_INFINITY
  const usualNs = typicalDuration(undisturbed.filter(({ fromNs }) => fromNs >= warmNs).slice(0, USUAL_WRITES))
  if (usualNs === undefined) return []
  const warmUp = undisturbed.filter(({ fromNs }) => fromNs < warmNs)
  return [
    { cause: 'warm-up', fromNs: 0, toNs: warmUp.at(-1)?.toNs ?? 0, ns: longest(warmUp) - usualNs },
    { cause: 'usual', fromNs: 0, toNs: writes.at(-1)?.toNs ?? 0, ns: usualNs },
  ]
}

function typicalDuration(spans: readonly Span[]): number | undefined {
  const durations = spans.map(({ fromNs, toNs }) => toNs - fromNs).sort((a, b) => a - b)
  return durations[Math.ceil(durations.length * TYPICAL_PERCENTILE) - 1]
}

function longest(spans: readonly Span[]): number {
  return spans.reduce((most, { fromNs, toNs }) => Math.max(most, toNs - fromNs), 0)
}
