/** The rules that concern one job alone. */
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { formatHistoryValue } from '../../explain/value-format.ts'
import { describeClient } from '../../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, judgeAll, judgeEach } from '../../judgement.ts'
import {
  type Delivery,
  deliveryOf,
  factOf,
  isAcknowledged,
  type Job,
  mayHaveIndeterminateDelivery,
  type QueueHistory,
} from './job-histories.ts'

export function judgeJob(job: Job, queue: QueueHistory): Judgement {
  return judgeAll(
    () => judgeOrigin(job),
    () => judgeEach(job.deliveries.keys(), (at) => judgeRedelivery(job, at, queue)),
    () => judgeEach(job.dones.filter(isAcknowledged), (done) => judgeDone(job, done, queue)),
  )
}

const clientOf = ({ invoke }: HistoryOperation): string => describeClient(invoke)

function judgeOrigin({ id, pushes: [push, otherPush], deliveries, dones }: Job): Judgement {
  if (push !== undefined && otherPush !== undefined) {
    const texts = [push, otherPush].map(({ invoke }) => formatHistoryValue(invoke.value))
    return invalid(`the queue called both ${texts.join(' and ')} job ${id}`, [push, otherPush])
  }
  const source = push === undefined ? [] : [push]
  const isAfterPush = ({ end }: HistoryOperation): boolean => push !== undefined && push.begin < end
  const phantom = deliveries.find(({ operation, text }) => !isAfterPush(operation) || push?.invoke.value !== text)
  if (phantom !== undefined) {
    const { operation, text } = phantom
    return invalid(`${clientOf(operation)} got job ${id}, ${formatHistoryValue(text)}, which was never enqueued`, [...source, operation])
  }
  const done = dones.find((operation) => isAcknowledged(operation) && !isAfterPush(operation))
  return done === undefined ? EXPLAINED : invalid(`${clientOf(done)} finished job ${id}, which was never enqueued`, [...source, done])
}

function judgeRedelivery({ id, pushes, deliveries }: Job, at: number, { hasBounds }: QueueHistory): Judgement {
  const next = deliveries[at] as Delivery
  // With bounds, deliveries are ordered by their answers, and the one that was answered later may have come first.
  const overlaps = (before: Delivery): boolean => next.fromMs < before.untilMs && !(hasBounds && before.fromMs >= next.untilMs)
  const rivals = deliveries.slice(Math.max(0, at - (hasBounds ? 2 : 1)), at)
  const before = deliveries.find((other, index) => index < at && other.receipt === next.receipt) ?? rivals.findLast(overlaps)
  if (before === undefined) return EXPLAINED
  const [first, second] = [before, next].map(({ operation }) => clientOf(operation))
  const why =
    next.receipt === before.receipt
      ? `${second} got job ${id}, but its receipt (the id of one delivery) had already been given to ${first}`
      : `${second} got job ${id} ${before.untilMs - next.fromMs} ms too early, while it was still reserved for ${first}`
  return invalid(why, [...pushes, before.operation, next.operation])
}

function judgeDone(job: Job, done: HistoryOperation, queue: QueueHistory): Judgement {
  const { id, pushes, deliveries, dones } = job
  const own = deliveryOf(job, done)?.operation
  const violation = (why: string, ...others: readonly HistoryOperation[]): Judgement =>
    invalid(why, [...pushes, ...(own === undefined ? [] : [own]), done, ...others])
  const late = deliveries.find(({ operation }) => operation.begin > done.end)?.operation
  if (late !== undefined) return violation(`${clientOf(late)} got job ${id} again after ${clientOf(done)} had finished it`, late)
  const finished = `${clientOf(done)} finished job ${id} with receipt ${done.invoke.value}`
  const isInLease = (factOf(done, 'atMs') ?? Number.NaN) < (deliveries.at(-1)?.untilMs ?? Number.NaN)
  if (own === undefined ? isInLease || !mayHaveIndeterminateDelivery(queue, done) : own.begin > done.end)
    return violation(`${finished}, which nobody had got`)
  // Many services know a job by one id, whichever delivery it came with.
  if (queue.hasBounds) return EXPLAINED
  const newer = deliveries.at(-1)?.operation
  if (own !== undefined && newer !== undefined && newer !== own)
    return violation(`${finished}, although ${clientOf(newer)} got it again`, newer)
  const other = dones.find((operation) => operation !== done && isAcknowledged(operation))
  return other === undefined ? EXPLAINED : violation(`${finished}, and ${clientOf(other)} finished it too`, other)
}
