/** Judges by an application's traffic how it uses the database. */

import { appIds } from '../../application/app-spec.ts'
import { idOf } from '../../checkers/application/listed-writes.ts'
import type { ApplicationTraffic } from '../../drivers/driver.ts'
import { type HistoryOperation, pairOperations } from '../../history/operation-pairing.ts'
import { WRITE } from '../../models/id-workload.ts'
import type { Run } from '../run/run.ts'

/** Fewer requests than this for each write come from a health check, unless they are batches. */
const MIN_REQUESTS_PER_WRITE = 0.25
/** A compressed batch of consecutive ids needs about this much for each. */
const MIN_BYTES_PER_WRITE = 2

/** Returns the writes and reads over HTTP, in the order of their invocations. */
function httpRequests({ history }: Run): readonly HistoryOperation[] {
  return pairOperations(history.settle()).filter(({ invoke }) => invoke.about === 'own')
}

function isAcknowledgedWrite({ f, outcome }: HistoryOperation): boolean {
  return f === WRITE && outcome === 'ok'
}

export function acknowledgedWrites(run: Run): readonly HistoryOperation[] {
  return httpRequests(run).filter(isAcknowledgedWrite)
}

export function endOf({ invoke, completion }: HistoryOperation): number {
  return (completion ?? invoke).time
}

export function confirmationsBeforeAnswer(write: HistoryOperation, traffic: Pick<ApplicationTraffic, 'sendsOf'> | undefined): number {
  return traffic?.sendsOf(idOf(write)).filter(({ confirmedNs }) => confirmedNs !== null && confirmedNs <= endOf(write)).length ?? 0
}

/**
 * Says so if the application keeps its writes elsewhere, such as in SQLite. No fault can touch it then, and a pass would be empty. Only
 * traffic since the first write counts, and so not that of `setup`.
 */
export function unusedDatabaseOf(run: Run): string | undefined {
  // A user's own service may be reached in other ways than through the relay.
  if (run.mode.source !== undefined) return undefined
  const writes = acknowledgedWrites(run)
  const firstNs = writes[0]?.invoke.time
  // An application that rejects every write, as for a missing login, has had no reason to use the database.
  if (firstNs === undefined) return undefined
  const servers = run.application.state.firstStateAfter(firstNs)?.servers
  if (servers === undefined) return undefined
  const copies = appIds(run.settings).join(' ')
  if (!servers.some(({ connectedNs, sentNs }) => connectedNs > 0 || sentNs > 0)) return `${copies} never connected to the database`
  if (!servers.some(({ sentNs }) => sentNs >= firstNs)) return `${copies} sent nothing to the database after the first write`
  const traffic = run.driver.applicationRecord?.traffic
  const faultNs = run.history.recorder.faults().find(({ time }) => time > firstNs)?.time ?? Number.POSITIVE_INFINITY
  if (traffic === undefined || carriesWrites(traffic, writes, faultNs)) return undefined
  return `${copies} sent the database little more than pings, and not the ids of the writes`
}

/** Whether the traffic has the ids, or a request for each write as a rate limiter has, or batches in another encoding. */
function carriesWrites(traffic: ApplicationTraffic, writes: readonly HistoryOperation[], faultNs: number): boolean {
  const firstNs = writes[0]?.invoke.time ?? 0
  // During a fault, the application may rightly go on without the database.
  const undisturbed = writes.filter(({ invoke }) => invoke.time < faultNs)
  const sent = undisturbed.filter((write) => traffic.sendsOf(idOf(write)).length > 0).length
  const requests = traffic.requestsNs.filter((ns) => ns >= firstNs && ns < faultNs).length
  return (
    Math.max(sent, requests) >= MIN_REQUESTS_PER_WRITE * undisturbed.length || traffic.novelBytes >= MIN_BYTES_PER_WRITE * writes.length
  )
}

/**
 * Whether the traffic rules out a worker: the database had confirmed each write before its answer, and the application has neither waited
 * for jobs nor sent a request of its own accord.
 */
export function leavesNoWork(run: Run): boolean {
  const traffic = run.driver.applicationRecord?.traffic
  if (traffic === undefined || traffic.awaitsJobs) return false
  const requests = httpRequests(run)
  const writes = requests.filter(isAcknowledgedWrite)
  if (writes.length === 0 || writes.some((write) => confirmationsBeforeAnswer(write, traffic) === 0)) return false
  let next = 0
  let busyUntilNs = requests[0]?.invoke.time ?? 0
  return traffic.requestsNs.every((ns) => {
    for (let request = requests[next]; request !== undefined && request.invoke.time <= ns; request = requests[++next])
      busyUntilNs = Math.max(busyUntilNs, endOf(request))
    return ns <= busyUntilNs || run.application.state.reads.periods.some(({ fromNs, toNs }) => ns >= fromNs && ns <= toNs)
  })
}
