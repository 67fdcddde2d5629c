/** Turns each job into the chain of steps that an execution must apply in order: its push, its deliveries and its `done`. */

import { isEarlierWrite } from '../../../history/earlier-run-writes.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { LENGTH_FACT } from '../../../models/job-queue.ts'
import type { Grouper, Interchangeable } from '../../execution/indeterminate.ts'
import type { Step } from '../../execution/search.ts'
import { deliveryOf, factOf, finishersOf, isAcknowledged, type Job, provenAt, type QueueHistory } from './job-histories.ts'
import { freeMsOf } from './loss-rules.ts'

export const NEVER = Number.POSITIVE_INFINITY

export interface JobStep extends Step {
  readonly kind: 'push' | 'delivery' | 'done'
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
  const stepOf = (kind: JobStep['kind'], operation: HistoryOperation, freeMs: number, { begin, end }: Step = operation): JobStep => {
    return { kind, operation, job, freeMs, begin, end, ...(end === NEVER && { group: grouper.one([{ begin, end }]) }) }
  }
  const push = job.pushes[0] as HistoryOperation
  // An earlier run may have left the job with a lease of any length.
  const pushedMs = isEarlierWrite(push.invoke) ? NEVER : -NEVER
  const unlessOverlooked = (freeMs: number, later: number): number => (queue.hasBounds && later > 0 ? NEVER : freeMs)
  const { deliveries } = job
  const steps = [
    stepOf('push', push, unlessOverlooked(pushedMs, deliveries.length)),
    ...deliveries.map(({ operation, freeMs }, at) => {
      return stepOf('delivery', operation, unlessOverlooked(queue.hasBounds ? freeMsOf(job) : freeMs, deliveries.length - 1 - at))
    }),
  ]
  const finishers = finishersOf(job, queue).toSorted((a, b) => a.end - b.end || a.begin - b.begin)
  const [done] = finishers
  const isKnown = (finisher: HistoryOperation): boolean => deliveryOf(job, finisher) !== undefined
  const guessed = queue.isResumed ? [] : finishers.filter((finisher) => !isKnown(finisher))
  const guessedReceipts = new Set(guessed.filter(isAcknowledged).map(({ invoke }) => invoke.value)).size
  const begin = finishers.reduce((first, finisher) => Math.min(first, finisher.begin), NEVER)
  const needsLastReceipt = !queue.hasBounds && finishers.every(isKnown)
  if (done !== undefined) steps.push({ ...stepOf('done', done, NEVER, { begin, end: done.end }), needsLastReceipt, guessedReceipts })
  for (const [at, step] of steps.entries()) Object.assign(step, { previous: steps[at - 1], next: steps[at + 1] })
  return steps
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
