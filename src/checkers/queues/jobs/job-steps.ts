/** Turns each job into the chain of steps that an execution must apply in order: its push, its deliveries and its `done`. */

import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { LENGTH_FACT } from '../../../models/job-queue.ts'
import type { Grouper, Interchangeable } from '../../execution/indeterminate.ts'
import type { Step } from '../../execution/search.ts'
import {
  deliveryOf,
  factOf,
  finishersOf,
  isAcknowledged,
  isFromEarlierRun,
  type Job,
  provenAt,
  type QueueHistory,
} from './job-histories.ts'
import { freeMsOf } from './loss-rules.ts'

export const NEVER = Number.POSITIVE_INFINITY

export interface JobStep extends Step {
  readonly kind: 'push' | 'delivery' | 'done' | 'repeated done'
  readonly operation: HistoryOperation
  readonly job: Job
  /** From when a `take` must find the job after this step. */
  readonly freeMs: number
  /** Set on a `done` that a further delivery would make fail, because it has the receipt of a known one. */
  readonly needsLastReceipt?: boolean
  /** The number of receipts that a `done` had although no answer showed them. Each needs a take of unknown outcome. */
  readonly guessedReceipts?: number
  previous?: JobStep
  next?: JobStep | undefined
  /** Set if the outcome is unknown. */
  readonly group?: Interchangeable<Step>
}

/** An answer that changes nothing: an empty `take` with its time, or a `queue` with its length. */
export interface Observation extends Step {
  readonly kind: 'empty' | 'length'
  readonly operation: HistoryOperation
  readonly value: number
}

export type QueueStep = JobStep | Observation

export function jobStepsOf(job: Job, queue: QueueHistory, grouper: Grouper): JobStep[] {
  const stepOf = (kind: JobStep['kind'], operation: HistoryOperation, freeMs: number, end = operation.end): JobStep => {
    const { begin } = operation
    return { kind, operation, job, freeMs, begin, end, ...(end === NEVER && { group: grouper.one([{ begin, end }]) }) }
  }
  const push = job.pushes[0] as HistoryOperation
  // An earlier run may have left the job with a lease of any length.
  const pushedMs = isFromEarlierRun(job) ? NEVER : -NEVER
  // A user's service may overlook a job until its last delivery, so no empty take has to account for it before.
  const unlessOverlooked = (freeMs: number, later: number): number => (queue.hasBounds && later > 0 ? NEVER : freeMs)
  // The reported times order a job's deliveries. With bounds no observation depends on their order, and that of the answers is possible.
  const { deliveries } = job
  const chain = [
    stepOf('push', push, unlessOverlooked(pushedMs, deliveries.length)),
    ...deliveries.map(({ operation, freeMs }, at) => {
      return stepOf('delivery', operation, unlessOverlooked(queue.hasBounds ? freeMsOf(job) : freeMs, deliveries.length - 1 - at))
    }),
  ]
  const finishers = finishersOf(job, queue)
  // Only the first `done` changes the queue. It comes before the earliest answer, and the one that was invoked first can be at any such moment.
  const [first, ...others] = finishers
  const repeats = others.filter(isAcknowledged).map((done) => stepOf('repeated done', done, NEVER))
  if (first !== undefined) {
    // The search needs a position of its own for each answer.
    const end = repeats.reduce((earliest, repeat) => Math.min(earliest, repeat.end - 0.5), first.end)
    chain.push({ ...stepOf('done', first, NEVER, end), ...receiptsOf(job, finishers, queue) })
  }
  for (const [at, step] of chain.entries()) Object.assign(step, { previous: chain[at - 1], next: chain[at + 1] })
  for (const repeat of repeats) Object.assign(repeat, { previous: chain.at(-1) })
  return repeats.length === 0 ? chain : [...chain, ...repeats]
}

function receiptsOf(
  job: Job,
  finishers: readonly HistoryOperation[],
  { hasBounds }: QueueHistory,
): Pick<JobStep, 'needsLastReceipt' | 'guessedReceipts'> {
  const unseen = finishers.filter((done) => deliveryOf(job, done) === undefined)
  const guessed = isFromEarlierRun(job) ? [] : unseen.filter(isAcknowledged)
  return { needsLastReceipt: !hasBounds && unseen.length === 0, guessedReceipts: new Set(guessed.map(({ invoke }) => invoke.value)).size }
}

export function observationsOf({ emptyTakes, lengths }: QueueHistory): Observation[] {
  const observe = (kind: Observation['kind'], fact: string) => (operation: HistoryOperation) => {
    return { kind, operation, value: factOf(operation, fact) as number, begin: operation.begin, end: operation.end }
  }
  return [...emptyTakes.map(observe('empty', 'atMs')), ...lengths.map(observe('length', LENGTH_FACT))]
}

/** Orders the steps of unknown outcome by when an execution is likely to need them. */
export function urgencyOf({ kind, job }: JobStep): number {
  return kind === 'push' ? provenAt(job) : freeMsOf(job)
}
