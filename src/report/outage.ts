/** Finds the outage that an application's users saw: the periods in which their writes failed or were slow. */
import type { HealthState } from '../protocol/mode.ts'
import { partitionPoint } from '../util/binary-search.ts'
import { plural } from '../util/plural.ts'
import { formatReportDuration } from './formats/reporter-phrases.ts'
import type { HealthSpan, UserOutage } from './result.ts'

/** A write that takes longer counts as an outage even if it succeeds, as when a library holds it back until it has reconnected. */
export const SLOW_NS = 1e9
/** Writes that lie closer together belong to one period. */
const MAX_GAP_NS = 1e9

export interface Span {
  readonly fromNs: number
  readonly toNs: number
}

export interface UserPeriod extends Span {
  /** `degraded`: other writes succeeded meanwhile. */
  readonly state: HealthState
}

export class OutageTracker {
  readonly #bad: Span[] = []
  readonly #good: Span[] = []
  #failed = 0

  add(fromNs: number, toNs: number, isAcknowledged: boolean): void {
    if (!isAcknowledged) this.#failed++
    ;(isAcknowledged && toNs - fromNs <= SLOW_NS ? this.#good : this.#bad).push({ fromNs, toNs })
  }

  /** Returns the periods with prompt answers, and then those of the outage, which may overlap them. */
  periods(): readonly UserPeriod[] {
    const good = this.#good.toSorted((a, b) => a.fromNs - b.fromNs)
    const goodBefore = (ns: number): number => partitionPoint(good.length, (at) => (good[at]?.fromNs ?? 0) < ns)
    // Requests that are in flight at the edges of an outage may still succeed.
    const isPartial = ({ fromNs, toNs }: Span): boolean => goodBefore(toNs - (toNs - fromNs) / 4) > goodBefore(fromNs + (toNs - fromNs) / 4)
    return [
      ...merge(good).map((span): UserPeriod => ({ ...span, state: 'healthy' })),
      ...merge(this.#bad).map((span): UserPeriod => ({ ...span, state: isPartial(span) ? 'degraded' : 'unhealthy' })),
    ]
  }

  /** Returns how much of the database's own outages fell into the times in which the application had users. */
  overlapMs(outages: readonly Span[]): number {
    const used = merge([...this.#good, ...this.#bad])
    const overlapNs = (a: Span, b: Span): number => Math.max(0, Math.min(a.toNs, b.toNs) - Math.max(a.fromNs, b.fromNs))
    return outages.flatMap((outage) => used.map((span) => overlapNs(outage, span))).reduce((sum, ns) => sum + ns, 0) / 1e6
  }

  /** Returns undefined if there was no write. */
  summary(): UserOutage | undefined {
    const writes = this.#good.length + this.#bad.length
    if (writes === 0) return undefined
    const outages = merge(this.#bad)
    const lastGoodNs = this.#good.reduce((latest, { fromNs }) => Math.max(latest, fromNs), Number.NEGATIVE_INFINITY)
    return {
      ms: outages.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0) / 1e6,
      writes,
      failed: this.#failed,
      slow: this.#bad.length - this.#failed,
      hasEnded: outages.every(({ toNs }) => toNs <= lastGoodNs),
    }
  }
}

function merge(spans: readonly Span[]): readonly Span[] {
  const merged: { fromNs: number; toNs: number }[] = []
  for (const span of spans.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const last = merged.at(-1)
    if (last !== undefined && span.fromNs - last.toNs <= MAX_GAP_NS) last.toNs = Math.max(last.toNs, span.toNs)
    else merged.push({ ...span })
  }
  return merged
}

/** Returns one clause on the application's users, and one on the database. */
export function describeOutage(
  { ms, writes, failed, slow, hasEnded, unclear = 0, databaseMs }: UserOutage,
  database: readonly HealthSpan[],
): [string, string] {
  const counts = `${failed} of ${plural(writes, 'write')} not acknowledged${slow === 0 ? '' : `, ${slow} slower than 1s`}`
  const outage = `an outage of ${formatReportDuration(ms)}${hasEnded ? '' : ' that had not ended by their last write'}: ${counts}`
  const certain = `the application's users saw ${failed + slow === 0 ? `no outage in ${plural(writes, 'write')}` : outage}`
  const states = (['unhealthy', 'degraded'] as const).flatMap((state) => {
    const total = database.reduce((sum, span) => sum + (span.state === state ? span.ms : 0), 0)
    return total === 0 ? [] : [`${state} for ${formatReportDuration(total)}`]
  })
  const ofPrimary = databaseMs ? `; its primary took no writes for ${formatReportDuration(databaseMs)}` : ''
  return [
    unclear === 0 ? certain : `the application's users may have seen ${outage}; ${unclear} got an unclear answer, which may mean success`,
    `the health probe found the database ${states.join(' and ') || 'healthy throughout'}${ofPrimary}`,
  ]
}
