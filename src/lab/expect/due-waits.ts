/** Lists how long the requests of a period waited from when they were due, including those that were never sent or never served. */
import type { EventColumns } from '../../history/event-columns.ts'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import { MAX_OVERDUE_NS, type UnsentRequests } from '../../workload/load/backlog.ts'
import type { LoadSchedule } from '../run/clients/load-schedule.ts'
import { isServedAt, scanOpenOperations } from '../run/history-queries.ts'

/** The least time that a request gets before it counts as never served. See `allowanceNs`. */
const MIN_ALLOWANCE_NS = 250e6

/** `count` requests that waited from one time to another. */
export interface Wait {
  readonly fromNs: number
  readonly toNs: number
  readonly count: number
  /** Set if the requests were never served. `toNs` is then the earliest time at which a repetition could have been. */
  readonly isUnserved?: boolean
  /** For one request that was sent: when, and the position of its latest event in the history. */
  readonly sent?: { readonly ns: number; readonly at: number; readonly isServed: boolean }
  /** For requests that were not sent: the zone whose clients should have sent them. */
  readonly zone?: string | undefined
}

type GivenUp = UnsentRequests & { readonly endNs: number }
type GrowingWait = { -readonly [Field in keyof Wait]: Wait[Field] }

export function lengthNs({ fromNs, toNs }: Wait): number {
  return toNs - fromNs
}

/** Like `requestWaitsSince`, but without the requests that were served with a refusal, such as a `cas` that found another value. */
export function dueWaitsSince(history: EventColumns, schedule: LoadSchedule, sinceNs: number): Wait[] {
  return requestWaitsSince(history, schedule, sinceNs).filter(({ sent }) => sent?.isServed !== true || history.typeAt(sent.at) === 'ok')
}

/**
 * Returns the waits of the requests that were due at or after `sinceNs`. A request at the prompt is due when it is sent. No wait stands for
 * requests on both sides of one of `cutsNs`, which must ascend.
 */
export function requestWaitsSince(history: EventColumns, schedule: LoadSchedule, sinceNs: number, cutsNs: readonly number[] = []): Wait[] {
  const { ended, stopped, open, slowestNs } = sentSince(history, schedule, sinceNs)
  const allowedNs = allowanceNs(slowestNs)
  const isOverdue = (wait: Wait): boolean => lengthNs(wait) > allowedNs
  const partsOf = (requests: GivenUp, fromNs: number, untilNs = requests.toNs): Wait[] => {
    const startsNs = [fromNs, ...cutsNs.filter((ns) => ns > Math.max(fromNs, requests.fromNs) && ns < Math.min(untilNs, requests.toNs))]
    return startsNs.flatMap((startNs, at) => partOf(requests, startNs, startsNs[at + 1] ?? untilNs))
  }
  return [
    ...ended,
    ...stopped.map((wait) => ({ ...wait, isUnserved: isOverdue(wait) })),
    // These may still be served, so they count with the time that they have waited so far.
    ...open.filter(isOverdue),
    ...schedule.queued.flatMap((requests) => partsOf(requests, sinceNs)),
    ...schedule.unsent.flatMap((requests) => {
      const recentNs = Math.max(sinceNs, requests.period.toNs - Math.min(allowedNs, MAX_OVERDUE_NS))
      const overdue = partsOf(requests, sinceNs, recentNs).map((wait) => ({ ...wait, isUnserved: true }))
      return [...overdue, ...partsOf(requests, recentNs)]
    }),
  ]
}

/** Returns the requests that a load gave up sending. */
export function unsentSince({ unsent }: LoadSchedule, sinceNs: number): Wait[] {
  return unsent.flatMap((requests) => partOf(requests, sinceNs))
}

/**
 * Even a calm load has requests under way when it stops or changes its rate. These count as never served only if they have waited much longer
 * than any served request.
 */
function allowanceNs(slowestServedNs: number): number {
  return Math.max(MIN_ALLOWANCE_NS, 2 * slowestServedNs)
}

interface SentRequests {
  readonly ended: readonly Wait[]
  /** The requests that the end of their load has cut off. */
  readonly stopped: readonly Wait[]
  /** The requests that have not ended, up to the history's last event. */
  readonly open: readonly Wait[]
  /** The longest time from the sending of a served request to its answer. */
  readonly slowestNs: number
}

function sentSince(history: EventColumns, schedule: LoadSchedule, sinceNs: number): SentRequests {
  const ended: Wait[] = []
  const stopped: Wait[] = []
  // An unserved request of a load waits until its client is next served, or else until the load ends.
  const unservedByClient = new Map<string, GrowingWait[]>()
  let slowestNs = 0
  const invocations = scanOpenOperations(history, sinceNs, null, (at, startNs) => {
    const client = history.clientAt(at) ?? ''
    const sent = { ns: startNs, at, isServed: isServedAt(history, at) }
    const wait: GrowingWait = { fromNs: schedule.dueNsOf(startNs), toNs: history.timeAt(at), count: 1, sent }
    const isInPeriod = wait.fromNs >= sinceNs
    if (sent.isServed) {
      slowestNs = Math.max(slowestNs, wait.toNs - startNs)
      for (const earlier of unservedByClient.get(client) ?? []) earlier.toNs = Math.min(earlier.toNs, wait.toNs)
      unservedByClient.delete(client)
      if (isInPeriod) ended.push(wait)
      return
    }
    if (!isInPeriod) return
    if (!isUserClient(client)) {
      wait.toNs = Math.max(wait.toNs, schedule.endOfLoadAtNs(startNs))
      unservedByClient.getOrInsert(client, []).push(wait)
    }
    wait.isUnserved = true
    const list = history.errorAt(at) === 'stopped' ? stopped : ended
    list.push(wait)
  })
  const open = invocations.map((at) => {
    const sent = { ns: history.timeAt(at), at, isServed: false }
    return { fromNs: schedule.dueNsOf(sent.ns), toNs: history.timeAt(history.length - 1), count: 1, sent }
  })
  return { ended, stopped, open: open.filter(({ fromNs }) => fromNs >= sinceNs), slowestNs }
}

/** Returns the requests that were due between two times, as if all had been due in the middle of their span. */
function partOf(requests: GivenUp, sinceNs: number, untilNs = requests.toNs): Wait[] {
  const firstNs = Math.max(requests.fromNs, sinceNs)
  const lastNs = Math.min(requests.toNs, untilNs)
  if (lastNs <= firstNs) return []
  const share = (lastNs - firstNs) / (requests.toNs - requests.fromNs)
  return [{ fromNs: (firstNs + lastNs) / 2, toNs: requests.endNs, count: requests.count * share, zone: requests.zone }]
}
