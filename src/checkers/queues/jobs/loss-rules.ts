/** The quick rules for a lost job. The queue's model implies those on takes and lengths, but they name the job and decide a history of any length. */

import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { IDS_FACT, LENGTH_FACT } from '../../../models/job-queue.ts'
import { partitionPoint } from '../../../util/binary-search.ts'
import { plural } from '../../../util/plural.ts'
import { describeClient } from '../../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, judgeEach, undecided } from '../../judgement.ts'
import { describeJob, factOf, finishersOf, isAcknowledged, type Job, provenAt, type QueueHistory } from './job-histories.ts'

const MAX_NAMED_JOBS = 3

/** The positions between which a job is certainly in the queue. */
interface Stay {
  readonly job: Job
  readonly from: number
  readonly to: number
  /** The end of its last push or delivery. */
  readonly lastSeen: number
}

function staysOf(queue: QueueHistory): Stay[] {
  return queue.jobs.map((job) => {
    const from = provenAt(job)
    const firstDone = finishersOf(job, queue).reduce((first, { begin }) => Math.min(first, begin), Number.POSITIVE_INFINITY)
    const lastBegin = job.deliveries.reduce((last, { operation }) => Math.max(last, operation.begin), 0)
    const lastSeen = job.deliveries.reduce((last, { operation }) => Math.max(last, operation.end), from)
    return { job, from, to: Math.max(firstDone, lastBegin), lastSeen }
  })
}

function operationsOf({ job: { pushes, deliveries } }: Stay): HistoryOperation[] {
  return [...pushes, ...deliveries.map(({ operation }) => operation)]
}

/** The last empty `take` must have had no job to deliver, apart from one for each `take` of unknown outcome. */
export function judgeLastEmptyTake(queue: QueueHistory): Judgement {
  const take = queue.emptyTakes.at(-1)
  if (take === undefined || queue.isResumed) return EXPLAINED
  const overdue = staysOf(queue).filter(({ job, to, lastSeen }) => {
    return lastSeen < take.begin && take.end < to && freeMsOf(job) <= (factOf(take, 'atMs') as number)
  })
  const [first] = overdue
  if (first === undefined || overdue.length <= queue.indeterminateTakes.filter(({ begin }) => begin < take.end).length) return EXPLAINED
  return invalid(describeOverlookedJob(first.job, take), [...operationsOf(first), take])
}

/** Returns when a job is free at the latest, after its last delivery. */
export function freeMsOf({ deliveries }: Job): number {
  return deliveries.reduce((latest, { freeMs }) => Math.max(latest, freeMs), Number.NEGATIVE_INFINITY)
}

export function describeOverlookedJob(job: Job, take: HistoryOperation): string {
  return `${describeJob(job)}, was enqueued and never finished, but ${describeClient(take.invoke)} found no job in the queue`
}

/** Returns the last answer to `queue` that lists the jobs. An earlier one cannot show more of a job that is lost for good. */
function lastListing({ lengths }: QueueHistory): HistoryOperation | undefined {
  return lengths.findLast(({ completion }) => completion?.facts?.[IDS_FACT] !== undefined)
}

/** A listing must have each job that was in the queue throughout the request. In a length, a push of unknown outcome can hide a loss. */
export function judgeLastListing(queue: QueueHistory): Judgement {
  const look = lastListing(queue)
  if (look === undefined) return EXPLAINED
  const listed = new Set(String(look.completion?.facts?.[IDS_FACT]).split(' ').map(Number))
  const lost = staysOf(queue).find(({ job, from, to }) => from < look.begin && look.end < to && !listed.has(job.id))
  if (lost === undefined) return EXPLAINED
  const why = `${describeJob(lost.job)}, was enqueued and not finished, but ${describeClient(look.invoke)} did not find it in the queue`
  return invalid(why, [...operationsOf(lost), look])
}

/** No length may be below the number of jobs that were in the queue throughout the request. */
export function judgeLengths(queue: QueueHistory): Judgement {
  const stays = staysOf(queue).filter(({ from, to }) => from < to)
  const [froms, tos] = [countBefore(stays.map(({ from }) => from)), countBefore(stays.map(({ to }) => to))]
  // The smallest length has the shortest proof, and after a drain it names the lost jobs.
  const lengths = queue.lengths.toSorted((a, b) => Number(factOf(a, LENGTH_FACT)) - Number(factOf(b, LENGTH_FACT)))
  return judgeEach(lengths, (look) => {
    const length = factOf(look, LENGTH_FACT) as number
    // This count is too low by the jobs that came and went during the request, which the model's search allows for.
    if (length >= froms(look.begin) - tos(look.end)) return EXPLAINED
    const present = stays.filter(({ from, to }) => from < look.begin && look.end < to).sort((a, b) => a.lastSeen - b.lastSeen)
    const vanished = present.filter(({ lastSeen, job }) => lastSeen < look.begin && job.dones.length === 0)
    const suspects = vanished.length >= present.length - length ? vanished : present
    const names = suspects.slice(0, MAX_NAMED_JOBS).map(({ job }) => describeJob(job))
    if (suspects.length > names.length) names.push(`${suspects.length - names.length} more`)
    const among = suspects.length === present.length - length ? 'Lost' : `The ${present.length - length} lost must be among`
    const seen = `${describeClient(look.invoke)} saw only ${length} left in the queue`
    const proof = [...new Set([...suspects, ...present])].slice(0, length + 1).flatMap(operationsOf)
    return invalid(
      `${plural(present.length, 'job was', 'jobs were')} enqueued and not finished, but ${seen}. ${among}: ${names.join('; ')}`,
      [...proof, look],
    )
  })
}

/**
 * A length shows that the jobs which nobody finished are still there only if it is the greatest that the history allows. Otherwise a push or a
 * `done` of unknown outcome, or one that was under way, may make up for a lost job.
 */
export function judgeJobsLeft(queue: QueueHistory): Judgement {
  const look = queue.lengths.at(-1)
  if (look === undefined) return EXPLAINED
  const listedAt = lastListing(queue)?.begin ?? -1
  const [first, ...others] = staysOf(queue).filter(({ job, lastSeen }) => {
    return job.dones.length === 0 && listedAt < lastSeen && lastSeen < look.begin
  })
  if (first === undefined) return EXPLAINED
  const isGone = ({ dones }: Job): boolean => dones.some((done) => isAcknowledged(done) && done.end < look.begin)
  const pushes = [...queue.unseenPushes, ...queue.jobs.flatMap((job) => (isGone(job) ? [] : job.pushes))]
  if (factOf(look, LENGTH_FACT) === pushes.filter(({ begin }) => begin < look.end).length) return EXPLAINED
  const more = others.length === 0 ? '' : ` or ${plural(others.length, 'other job')}`
  const cause = 'only the length of the queue shows it, and a push or done without an answer may make up for it'
  return undecided(`${describeJob(first.job)},${more} may be lost: ${cause}. Take and finish every job at the end`)
}

function countBefore(positions: readonly number[]): (position: number) => number {
  const sorted = Float64Array.from(positions).sort()
  return (position) => partitionPoint(sorted.length, (index) => (sorted[index] ?? 0) < position)
}
