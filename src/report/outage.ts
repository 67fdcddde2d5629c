/** Finds the outage that an application's users saw: the periods in which their writes failed or were slow. */
import type { HealthState } from '../protocol/mode.ts'
import { partitionPoint } from '../util/binary-search.ts'
import { plural } from '../util/plural.ts'
import { formatReportDuration } from './formats/reporter-phrases.ts'
import type { Allowance, HealthSpan, UserOutage } from './result.ts'

/** A write that is later than this counts as an outage even if it succeeds, as when a library holds it back until it has reconnected. */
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

/** A write that failed or was late. Its outage begins at `dueNs`, when it should have been acknowledged. */
interface BadWrite extends Span {
  readonly dueNs: number
}

export class OutageTracker {
  readonly #allowances: readonly Allowance[]
  readonly #bad: BadWrite[] = []
  readonly #good: Span[] = []
  #failed = 0

  constructor(allowances: readonly Allowance[] = []) {
    this.#allowances = allowances
  }

  /** Whether a write has taken over a second more than it may. A slow write varies more, so it may also take twice its time. */
  isLate(write: Span): boolean {
    const dueNs = this.#dueNs(write)
    return write.toNs - dueNs > Math.max(SLOW_NS, dueNs - write.fromNs)
  }

  add(fromNs: number, toNs: number, isAcknowledged: boolean): void {
    const write = { fromNs, toNs }
    if (!isAcknowledged) this.#failed++
    if (isAcknowledged && !this.isLate(write)) this.#good.push(write)
    else this.#bad.push({ ...write, dueNs: this.#dueNs(write) })
  }

  #dueNs(write: Span): number {
    const allowedNs = sum(this.#allowances.map((allowance) => Math.min(allowance.ns, overlapNs(allowance, write))))
    return Math.min(write.toNs, write.fromNs + allowedNs)
  }

  /** Joins the bad writes into periods, each of which begins when the first of its writes was due. */
  #outages(): readonly Span[] {
    const due = this.#bad.map(({ dueNs }) => dueNs).sort((a, b) => a - b)
    return merge(this.#bad).map(({ fromNs, toNs }) => ({
      fromNs: due[partitionPoint(due.length, (at) => (due[at] ?? 0) < fromNs)] ?? fromNs,
      toNs,
    }))
  }

  /** Returns the periods with prompt answers, and then those of the outage, which may overlap them. */
  periods(): readonly UserPeriod[] {
    const good = this.#good.toSorted((a, b) => a.fromNs - b.fromNs)
    const goodBefore = (ns: number): number => partitionPoint(good.length, (at) => (good[at]?.fromNs ?? 0) < ns)
    // Requests that are in flight at the edges of an outage may still succeed.
    const isPartial = ({ fromNs, toNs }: Span): boolean => goodBefore(toNs - (toNs - fromNs) / 4) > goodBefore(fromNs + (toNs - fromNs) / 4)
    return [
      ...merge(good).map((span): UserPeriod => ({ ...span, state: 'healthy' })),
      ...this.#outages().map((span): UserPeriod => ({ ...span, state: isPartial(span) ? 'degraded' : 'unhealthy' })),
    ]
  }

  /** Returns how much of the database's own outages fell into the times in which the application had users. */
  overlapMs(outages: readonly Span[]): number {
    const used = merge([...this.#good, ...this.#bad])
    return sum(merge(outages, 0).flatMap((outage) => used.map((span) => overlapNs(outage, span)))) / 1e6
  }

  /** Returns undefined if there was no write. */
  summary(): UserOutage | undefined {
    const writes = this.#good.length + this.#bad.length
    if (writes === 0) return undefined
    const outages = this.#outages()
    const lastGoodNs = this.#good.reduce((latest, { fromNs }) => Math.max(latest, fromNs), Number.NEGATIVE_INFINITY)
    return {
      ms: sum(outages.map(({ fromNs, toNs }) => toNs - fromNs)) / 1e6,
      writes,
      failed: this.#failed,
      slow: this.#bad.length - this.#failed,
      hasEnded: outages.every(({ toNs }) => toNs <= lastGoodNs),
      ...(this.#allowances.length > 0 && { allowances: this.#allowances }),
    }
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0)
}

function overlapNs(a: Span, b: Span): number {
  return Math.max(0, Math.min(a.toNs, b.toNs) - Math.max(a.fromNs, b.fromNs))
}

function merge(spans: readonly Span[], maxGapNs = MAX_GAP_NS): readonly Span[] {
  const merged: { fromNs: number; toNs: number }[] = []
  for (const span of spans.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const last = merged.at(-1)
    if (last !== undefined && span.fromNs - last.toNs <= maxGapNs) last.toNs = Math.max(last.toNs, span.toNs)
    else merged.push({ ...span })
  }
  return merged
}

/** Returns one clause on the application's users, and one on the database. */
export function describeOutage(
  { ms, writes, failed, slow, hasEnded, unclear = 0, databaseMs, allowances = [] }: UserOutage,
  database: readonly HealthSpan[],
): [string, string] {
  const late = allowances.length === 0 ? 'slower than 1s' : 'over 1s slower than usual'
  const counts = `${failed} of ${plural(writes, 'write')} not acknowledged${slow === 0 ? '' : `, ${slow} ${late}`}`
  const outage = `an outage of ${formatReportDuration(ms)}${hasEnded ? '' : ' that had not ended by their last write'}: ${counts}`
  const certain = `the application's users saw ${failed + slow === 0 ? `no outage in ${plural(writes, 'write')}` : outage}`
  const states = (['unhealthy', 'degraded'] as const).flatMap((state) => {
    const total = sum(database.map((span) => (span.state === state ? span.ms : 0)))
    return total === 0 ? [] : [`${state} for ${formatReportDuration(total)}`]
  })
  const ofPrimary = databaseMs ? `; its primary took no writes for ${formatReportDuration(databaseMs)}` : ''
  const uncertain = `the application's users may have seen ${outage}; ${unclear} got an unclear answer, which may mean success`
  return [
    (unclear === 0 ? certain : uncertain) + describeAllowances(allowances),
    `the health probe found the database ${states.join(' and ') || 'healthy throughout'}${ofPrimary}`,
  ]
}

const ALLOWANCE_PHRASES: Readonly<Record<Allowance['cause'], string>> = {
  'warm-up': 'at the start',
  usual: 'without a fault',
  'slow-link': "on the lab's slow link",
}

function describeAllowances(allowances: readonly Allowance[]): string {
  const phrases = Object.entries(ALLOWANCE_PHRASES).flatMap(([cause, phrase]) => {
    const ns = Math.max(0, ...allowances.map((allowance) => (allowance.cause === cause ? allowance.ns : 0)))
    return ns > SLOW_NS ? [`${formatReportDuration(ns / 1e6)} ${phrase}`] : []
  })
  return phrases.length === 0 ? '' : `; not counted: a write takes ${phrases.join(', and ')}`
}
