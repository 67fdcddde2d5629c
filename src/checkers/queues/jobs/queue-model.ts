/**
 * What a correct queue of jobs may do, one operation at a time: the list "Jobs" in `docs/guides/checks.md`. An operation has at most one
 * following state, so `step` changes the state in place. A copy for each operation would take quadratic time.
 */
import { isEarlierWrite } from '../../../history/earlier-run-writes.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { LENGTH_FACT } from '../../../models/job-queue.ts'
import { durationMsOf, parseReceipt } from '../../../models/operations.ts'
import { Heap } from '../../../util/heap.ts'
import type { SequentialModel } from '../../execution/replay.ts'
import { type Delivery, deliveryIn, factOf, type QueueHistory } from './job-histories.ts'

/** How late a service that reports no times may free a job. */
const REDELIVERY_GRACE_MS = 1_000

export interface JobEffect {
  readonly operation: HistoryOperation
  /** For a `push` or `take` of unknown outcome: the job that it made or got. */
  readonly assumedJob?: number
}

type Service = Pick<QueueHistory, 'hasBounds' | 'mayHaveBounds'>

interface QueuedJob {
  readonly text: unknown
  /** Whether an earlier run pushed it, so that it may have had any lease and any receipt. */
  readonly isEarlier: boolean
  /** The deliveries that an answer has shown. */
  readonly deliveries: Delivery[]
  /** How many deliveries of unknown outcome it has had, and the receipts of these that a `done` has named. */
  unseenDeliveries: number
  readonly namedReceipts: unknown[]
  /** The duration of its latest delivery, if the outcome of that is unknown. */
  hiddenForMs: number | null
  /** From this time on, a `take` must find it. */
  freeMs: number
  isDone: boolean
}

interface Queue {
  readonly jobs: Map<number, QueuedJob>
  length: number
  /** An entry is outdated if its job is done, or has another `freeMs` by now. */
  readonly byFreeTime: Heap<QueuedJob>
  /** The jobs that a `take` of unknown outcome has got since the last empty `take`. */
  readonly justHidden: Set<QueuedJob>
  /** The jobs that were free at an empty `take`, and have not been delivered since. */
  readonly overlooked: Set<QueuedJob>
}

export function queueModel(service: Service): SequentialModel<Queue, JobEffect> {
  return {
    initial: () => ({ jobs: new Map(), length: 0, byFreeTime: new Heap(), justHidden: new Set(), overlooked: new Set() }),
    step: (queue, effect) => (apply(queue, effect, service) ? [queue] : []),
    mayEnd: ({ overlooked }) => overlooked.size === 0,
  }
}

/** Returns for how long a `take` of unknown outcome may keep its job from other takes. */
export function hidingMsOf({ invoke }: HistoryOperation, { mayHaveBounds }: Service): number {
  return Math.max(1, durationMsOf(String(invoke.value))) + (mayHaveBounds ? REDELIVERY_GRACE_MS : 0)
}

function apply(queue: Queue, { operation, assumedJob }: JobEffect, service: Service): boolean {
  const isAnswered = operation.outcome === 'ok'
  const id = isAnswered ? factOf(operation, 'job') : assumedJob
  if (operation.f === 'queue') return factOf(operation, LENGTH_FACT) === queue.length
  if (operation.f === 'done') return finish(queue, operation, service)
  if (operation.f === 'push') return id !== undefined && push(queue, id, operation)
  if (id === undefined) return isAnswered && findNone(queue, operation, service)
  const job = queue.jobs.get(id)
  // A job is delivered only after its push, and before it is done.
  if (job === undefined || job.isDone) return false
  return isAnswered ? deliver(queue, job, deliveryIn(operation), service) : deliverUnseen(queue, job, hidingMsOf(operation, service))
}

/** Each push makes a job with a new id, which is free at once. */
function push(queue: Queue, id: number, { invoke }: HistoryOperation): boolean {
  if (queue.jobs.has(id)) return false
  const isEarlier = isEarlierWrite(invoke)
  const untouched = { deliveries: [], unseenDeliveries: 0, namedReceipts: [], hiddenForMs: null, freeMs: 0, isDone: false }
  const job: QueuedJob = { text: invoke.value, isEarlier, ...untouched }
  queue.jobs.set(id, job)
  queue.length++
  freeAt(queue, job, isEarlier ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY)
  return true
}

/** A delivery has the job's text and a new receipt, and lies outside the lease of the previous one. */
function deliver(queue: Queue, job: QueuedJob, delivery: Delivery, { hasBounds }: Service): boolean {
  const previous = job.deliveries.at(-1)
  if (delivery.text !== job.text || hasShown(job, delivery.receipt)) return false
  if (previous !== undefined) {
    const followsLease = delivery.fromMs >= previous.untilMs
    // With bounds, the delivery that was answered later may have come first.
    const precedesLease = hasBounds && previous.fromMs >= delivery.untilMs
    if (!followsLease && !precedesLease) return false
  }
  job.deliveries.push(delivery)
  job.hiddenForMs = null
  queue.overlooked.delete(job)
  freeAt(queue, job, Math.max(...job.deliveries.map(({ freeMs }) => freeMs)))
  return true
}

/** A `take` of unknown outcome may hide one job, and issue one receipt. */
function deliverUnseen(queue: Queue, job: QueuedJob, forMs: number): boolean {
  job.unseenDeliveries++
  job.hiddenForMs = forMs
  queue.justHidden.add(job)
  return true
}

/** A `take` is empty only if no job is free. A user's service may overlook a job that it delivers later. */
function findNone(queue: Queue, take: HistoryOperation, { hasBounds, mayHaveBounds }: Service): boolean {
  const atMs = factOf(take, 'atMs') as number
  // The takes of unknown outcome have no time of their own, but came before this one. With bounds, `atMs` is its earliest time.
  const latestMs = mayHaveBounds ? atMs + Math.ceil(((take.completion?.time ?? 0) - take.invoke.time) / 1e6) + 1 : atMs
  for (const job of queue.justHidden) if (job.hiddenForMs !== null) freeAt(queue, job, Math.max(job.freeMs, latestMs + job.hiddenForMs))
  queue.justHidden.clear()
  while (queue.byFreeTime.nextAt <= atMs) {
    const { at, item: job } = queue.byFreeTime.pop() as { at: number; item: QueuedJob }
    if (job.isDone || job.freeMs !== at) continue
    if (!hasBounds) return false
    queue.overlooked.add(job)
  }
  return true
}

/** `done` succeeds once, with the receipt of the latest delivery. A user's service may accept any receipt of the job, also twice. */
function finish(queue: Queue, { invoke: { value: receipt } }: HistoryOperation, { hasBounds }: Service): boolean {
  const job = queue.jobs.get(parseReceipt(receipt)?.id ?? Number.NaN)
  if (job === undefined) return false
  if (!(hasBounds ? acceptAnyReceipt(job, receipt) : !job.isDone && isLatestReceipt(job, receipt))) return false
  if (!job.isDone) queue.length--
  job.isDone = true
  return true
}

function isLatestReceipt(job: QueuedJob, receipt: unknown): boolean {
  const isLatestUnseen = job.hiddenForMs !== null
  if (!hasShown(job, receipt)) return isLatestUnseen || job.isEarlier
  return !isLatestUnseen && receipt === job.deliveries.at(-1)?.receipt
}

function acceptAnyReceipt(job: QueuedJob, receipt: unknown): boolean {
  if (job.isEarlier || hasShown(job, receipt) || job.namedReceipts.includes(receipt)) return true
  job.namedReceipts.push(receipt)
  return job.namedReceipts.length <= job.unseenDeliveries
}

function hasShown({ deliveries }: QueuedJob, receipt: unknown): boolean {
  return deliveries.some((delivery) => delivery.receipt === receipt)
}

function freeAt(queue: Queue, job: QueuedJob, freeMs: number): void {
  job.freeMs = freeMs
  queue.byFreeTime.push(freeMs, job)
}
