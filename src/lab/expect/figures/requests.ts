/** Lists the requests of a run from its history and its loads' due times. All figures are computed from this list. */
import type { EventColumns } from '../../../history/event-columns.ts'
import type { UnsentRequests } from '../../../workload/load/due-requests.ts'
import type { LoadSchedule } from '../../run/clients/load-schedule.ts'
import { isServedAt, scanOpenOperations } from '../../run/history-queries.ts'

/** One request with its retries, or several that were not sent. A typed request is due when it is sent. */
export interface Request {
  /** `stopped`: its load ended first. `queued`: the load may still send it. */
  readonly state: 'answered' | 'failed' | 'stopped' | 'open' | 'queued' | 'unsent'
  readonly count: number
  readonly dueNs: number
  /** When its first attempt began, and when its last one ended. What has not happened has the latest time that is known. */
  readonly sentNs: number
  readonly endNs: number
  readonly deadlineMs: number
  /** The position of its latest event in the history. Absent unless it was sent. */
  readonly at?: number
  /** For requests that were not sent: the zone whose clients should have sent them. */
  readonly zone?: string | undefined
}

/** Returns the requests that were due at or after `sinceNs`. No entry stands for requests on both sides of one of `cutsNs`, which ascend. */
export function listRequests(history: EventColumns, schedule: LoadSchedule, sinceNs: number, cutsNs: readonly number[] = []): Request[] {
  const lastNs = Math.max(history.length === 0 ? 0 : history.timeAt(history.length - 1), schedule.loads.at(-1)?.toNs ?? 0)
  const requests: Request[] = []
  /** The position of each client's latest request in the list. */
  const latest = new Map<string | undefined, number>()
  const addAttempt = (state: Request['state'], invokedAt: number, at: number, endNs: number): void => {
    if (history.isAdministrationAt(at)) return
    const client = history.clientAt(at)
    if (history.isRetryAt(invokedAt)) {
      const position = latest.get(client)
      if (position !== undefined) requests[position] = { ...(requests[position] as Request), state, at, endNs }
      return
    }
    const sentNs = history.timeAt(invokedAt)
    latest.set(client, requests.length)
    requests.push({ state, count: 1, dueNs: schedule.dueNsOf(sentNs), sentNs, endNs, deadlineMs: schedule.deadlineMsAt(sentNs), at })
  }
  const open = scanOpenOperations(history, sinceNs, null, (at, _startNs, invokedAt) => {
    const state = isServedAt(history, at) ? 'answered' : history.errorAt(at) === 'stopped' ? 'stopped' : 'failed'
    addAttempt(state, invokedAt, at, history.timeAt(at))
  })
  for (const at of open) addAttempt('open', at, at, lastNs)

  for (const state of ['queued', 'unsent'] as const)
    for (const { dueNs, count, zone } of schedule[state].flatMap((span) => split(span, [sinceNs, ...cutsNs])))
      requests.push({ state, count, dueNs, sentNs: lastNs, endNs: lastNs, deadlineMs: schedule.deadlineMsAt(dueNs), zone })
  return requests.filter(({ dueNs }) => dueNs >= sinceNs)
}

/** Returns the requests that the loads gave up sending, of those that were due at or after `sinceNs`. */
export function unsentSince({ unsent }: LoadSchedule, sinceNs: number): readonly Pick<Request, 'dueNs' | 'count'>[] {
  return unsent.flatMap((span) => split(span, [sinceNs])).filter(({ dueNs }) => dueNs >= sinceNs)
}

/** Each part counts as due in its middle. */
function split({ fromNs, toNs, count, zone }: UnsentRequests, cutsNs: readonly number[]): Pick<Request, 'dueNs' | 'count' | 'zone'>[] {
  const startsNs = [fromNs, ...cutsNs.filter((ns) => ns > fromNs && ns < toNs)]
  return startsNs.map((startNs, at) => {
    const endNs = startsNs[at + 1] ?? toNs
    return { dueNs: (startNs + endNs) / 2, count: (count * (endNs - startNs)) / (toNs - fromNs), zone }
  })
}
