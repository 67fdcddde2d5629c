/** Gives each request of a run its period, zone and kind, and selects among them. */
import type { EventColumns } from '../../../history/event-columns.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { endpointOf, isUserClient } from '../../../protocol/endpoint-ids.ts'
import type { Throughput } from '../../../report/figures.ts'
import type { Span } from '../../../report/stalls.ts'
import type { LoadSpan } from '../../run/clients/load-schedule.ts'
import type { Run } from '../../run/run.ts'
import { countOf } from './request-statistics.ts'
import { listRequests, type Request } from './requests.ts'

export type Access = 'read' | 'write'

/** `read` and `write` are the requests of an application, and Maelstrom's names for `get` and `put`. */
const READS: readonly string[] = ['get', 'read']
const WRITES: readonly string[] = ['put', 'del', 'cas', 'add', 'mul', 'append', 'resolve', 'write']

/** Where and when a request was due. */
export interface Placement {
  readonly period: string | null
  readonly zone?: string | undefined
}

export interface PlacedRequest extends Request, Placement {
  readonly access: Access | null
}

/** A null field selects all. */
export interface Selection {
  readonly period: string | null
  readonly zone: string | null
  readonly access?: Access | undefined
}

export function isSelected({ period, zone, access }: Selection, placed: Placement & { readonly access?: Access | null }): boolean {
  if (access !== undefined && access !== placed.access) return false
  return (period === null || period === placed.period) && (zone === null || zone === placed.zone)
}

/** Returns null for a request that neither reads nor writes a key, such as `lock` or an operation of a user's protocol. */
export function accessOf(history: EventColumns, at: number): Access | null {
  if (!history.isDataAt(at)) return null
  const f = history.fAt(at)
  if (READS.includes(f)) return 'read'
  return WRITES.includes(f) ? 'write' : null
}

export function placeRequest(run: Run, { client = '', time }: Pick<HistoryEvent, 'client' | 'time'>): Placement {
  const { schedule } = run.load
  return {
    period: run.record.periods.nameAt(schedule.dueNsOf(time)),
    zone: schedule.loadAt(time)?.zones?.[endpointOf(client)] ?? run.plan.zones?.zoneOf(client),
  }
}

/** Returns the requests that were due before `untilNs`. It does not flush the history. */
export function listPlacedRequests(run: Run, untilNs: number): readonly PlacedRequest[] {
  const history = run.history.writtenEvents()
  const { schedule } = run.load
  const cutsNs = [...run.record.periods.boundariesNs.filter((ns) => ns < untilNs), untilNs]
  const placed: PlacedRequest[] = []
  // A load chooses an operation only when it sends it, so the mix of its sent requests stands in for that of the others.
  const mixes = new Map<LoadSpan | undefined, Map<Access | null, number>>()
  for (const request of listRequests(history, schedule, 0, cutsNs).filter(({ dueNs }) => dueNs < untilNs)) {
    const { at, dueNs, sentNs, count } = request
    const mix = mixes.getOrInsertComputed(schedule.loadAt(dueNs), () => new Map())
    if (at === undefined) {
      const total = mix.values().reduce((sum, sent) => sum + sent, 0)
      for (const [access, sent] of mix)
        placed.push({ ...request, count: (count * sent) / total, access, period: run.record.periods.nameAt(dueNs) })
      continue
    }
    const access = accessOf(history, at)
    const client = history.clientAt(at) ?? ''
    placed.push({ ...request, access, ...placeRequest(run, { client, time: sentNs }) })
    if (!isUserClient(client)) mix.set(access, (mix.get(access) ?? 0) + 1)
  }
  return placed
}

/** Returns the parts of a period, or of the whole run, in which a load ran. Without a load, they reach from the first request to the last. */
export function measuredSpans(run: Run, requests: readonly Request[], period: string | null, untilNs: number): readonly Span[] {
  const { loads } = run.load.schedule
  const ofRequests = (): Span => ({
    fromNs: requests.reduce((first, { dueNs }) => Math.min(first, dueNs), Number.POSITIVE_INFINITY),
    toNs: requests.reduce((last, { endNs }) => Math.max(last, endNs), 0),
  })
  return (loads.length > 0 ? loads : [ofRequests()]).flatMap((active) => {
    const toNs = Math.min(active.toNs, untilNs)
    const startsNs = [active.fromNs, ...run.record.periods.boundariesNs.filter((ns) => ns > active.fromNs)].filter((ns) => ns < toNs)
    const spans = startsNs.map((fromNs, at) => ({ fromNs, toNs: startsNs[at + 1] ?? toNs }))
    return spans.filter(({ fromNs }) => period === null || run.record.periods.nameAt(fromNs) === period)
  })
}

/** Counts the answers that came in the spans, whenever their requests were due. */
export function measureThroughput(requests: readonly Request[], spans: readonly Span[]): Throughput {
  const isInside = (ns: number): boolean => spans.some(({ fromNs, toNs }) => ns > fromNs && ns <= toNs)
  return {
    answers: requests.filter(({ state, endNs }) => state === 'answered' && isInside(endNs)).length,
    unsent: countOf(requests.filter(({ at, dueNs }) => at === undefined && isInside(dueNs))),
    seconds: spans.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0) / 1e9,
  }
}

/** Whether a load ran at `rate=max` in the period, or in the whole run. Its requests are never due. */
export function hasUnlimitedLoad({ load, record: { periods } }: Run, period: string | null): boolean {
  return load.schedule.unlimitedPeriods.some(({ fromNs, toNs }) => {
    const timesNs = [fromNs, ...periods.boundariesNs.filter((ns) => ns > fromNs && ns < toNs)]
    return period === null || timesNs.some((ns) => periods.nameAt(ns) === period)
  })
}
