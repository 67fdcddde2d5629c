/** The sequential model of one queue of jobs with leases. `delivery-rules.ts` has already compared each job's own times and receipts. */
import { isEarlierWrite } from '../../../history/earlier-run-writes.ts'
import { durationMsOf } from '../../../models/operations.ts'
import { mixHash } from '../../../util/mix-hash.ts'
import { Grouper, type Interchangeable, Spent } from '../../execution/indeterminate.ts'
import { type PersistentHeap, withItem, withoutFirst } from '../../execution/persistent-heap.ts'
import type { Moment, Move, MoveChooser } from '../../execution/search.ts'
import { type Job, provenAt, type QueueHistory } from './job-histories.ts'
import { type JobStep, jobStepsOf, NEVER, type Observation, observationsOf, type QueueStep, urgencyOf } from './job-steps.ts'

/** How late a service that reports no times may free a job. */
const REDELIVERY_GRACE_MS = 1_000

export interface QueueState {
  readonly length: number
  /** The latest step of each job, by the time from which the job is free. Null stands for a job that no answer shows. */
  readonly free: PersistentHeap<JobStep | null>
  /** A hash of the steps after which the takes of unknown outcome have hidden a job, and for how long. */
  readonly hidden: number
  /** The `done` steps whose guessed receipts such takes have issued, once for each receipt. */
  readonly issued: readonly JobStep[]
  /** A job that such a take has hidden, and that no later answer accounts for. */
  readonly missing: Job | null
  /** The position by which each missing job was both confirmed and missed, or -1. Only a length that starts later accounts for them. */
  readonly missingSince: number
  readonly spent: Spent
}

type QueueMove = Move<QueueState, QueueStep, null>
type QueueMoment = Moment<QueueStep>

export class QueueModel implements MoveChooser<QueueState, QueueStep, null> {
  readonly initial: QueueState = { length: 0, free: null, hidden: 0, issued: [], missing: null, missingSince: -1, spent: Spent.NONE }
  /** The steps that every execution must apply. */
  readonly steps: readonly QueueStep[]
  readonly #optional: Readonly<Record<'push' | 'done', readonly JobStep[]>>
  readonly #unseenPushes: readonly Interchangeable[]
  readonly #takes: readonly Interchangeable[]
  readonly #graceMs: number

  constructor(queue: QueueHistory) {
    const grouper = new Grouper()
    const all = queue.jobs.flatMap((job) => jobStepsOf(job, queue, grouper))
    const optional = (wanted: string): JobStep[] =>
      all.filter(({ kind, group }) => kind === wanted && group !== undefined).sort((a, b) => urgencyOf(a) - urgencyOf(b))
    this.steps = [...all.filter(({ group }) => group === undefined), ...observationsOf(queue)]
    this.#optional = { push: optional('push'), done: optional('done') }
    this.#unseenPushes = grouper.by(queue.unseenPushes, ({ invoke }) => String(isEarlierWrite(invoke)))
    this.#takes = grouper.by(queue.indeterminateTakes, ({ invoke }) => String(invoke.value))
    // Only a delivery shows that the times are the service's own.
    const mayHaveBounds = queue.hasBounds || queue.jobs.every(({ deliveries }) => deliveries.length === 0)
    this.#graceMs = mayHaveBounds ? REDELIVERY_GRACE_MS : 0
  }

  keyOf({ hidden, issued, missing, missingSince }: QueueState): string {
    return `${hidden} ${issued.map(({ job }) => job.id)} ${missing?.id} ${missingSince}`
  }

  /** The steps of different jobs commute, so one goes before its answer only for the sake of a pending observation. */
  *moves(untrimmed: QueueState, moment: QueueMoment): Iterable<QueueMove> {
    const state = trimmed(untrimmed, moment)
    const observations = moment.pending.filter((step) => step.kind === 'empty' || step.kind === 'length') as Observation[]
    const fitting = observations.find((step) => fits(state, step))
    if (fitting !== undefined) {
      const showsMissing = fitting.kind === 'length' && fitting.begin > state.missingSince
      return yield { step: fitting, state: showsMissing ? { ...state, missing: null, missingSince: -1 } : state }
    }
    const [answered] = moment.pending
    if ('job' in answered) yield* this.#advance(state, answered, moment)
    // By the service's own clock, a job is hidden from the earliest empty take on.
    const earliestMs = observations.reduce((least, { kind, value }) => (kind === 'empty' ? Math.min(least, value) : least), NEVER)
    for (const observation of observations) {
      if (observation.kind !== 'empty') yield* this.#changeLength(state, observation.value > state.length ? 'push' : 'done', moment)
      else if (this.#graceMs > 0 || observation.value === earliestMs) yield* this.#removeFreeJob(state, observation, moment)
    }
  }

  *#changeLength(state: QueueState, kind: 'push' | 'done', moment: QueueMoment): Iterable<QueueMove> {
    for (const step of moment.pending) if (step.kind === kind) yield* this.#advance(state, step, moment)
    const unseen = kind === 'push' ? this.#unseenPushes : []
    for (const step of this.#optional[kind]) yield* this.#advance(state, step, moment)
    for (const group of unseen) {
      const push = state.spent.nextOf(group, moment.now)
      if (push === undefined) continue
      const free = isEarlierWrite(push.invoke) ? state.free : withItem(state.free, -NEVER, null)
      yield { step: null, assumed: null, state: { ...state, length: state.length + 1, free, spent: state.spent.with(group) } }
    }
  }

  *#removeFreeJob(state: QueueState, take: Observation, moment: QueueMoment): Iterable<QueueMove> {
    if (state.free === null) return
    const latest = state.free.item
    if (latest?.next !== undefined) yield* this.#advance(state, latest.next, moment)
    // A delivery of unknown outcome voids the last receipt, and so uses up a `done` of unknown outcome that has it.
    const voided = latest?.next?.needsLastReceipt === true ? latest.next : undefined
    if (voided !== undefined && voided.group === undefined) return
    const spent = voided?.group === undefined ? state.spent : state.spent.with(voided.group)
    const hidden = latest === null || voided === undefined ? latest : { ...latest, next: undefined }
    for (const group of this.#takes) {
      const hider = state.spent.nextOf(group, moment.now)
      if (hider === undefined) continue
      const freeMs = take.value + Math.max(1, durationMsOf(String(hider.invoke.value))) + this.#graceMs
      const isLast = hidden !== null && hidden.next === undefined
      yield {
        step: null,
        assumed: null,
        state: {
          length: state.length,
          free: withItem(withoutFirst(state.free), freeMs, hidden),
          hidden: state.hidden + mixHash(mixHash(latest?.job.id ?? 0, latest?.begin ?? 0), freeMs),
          issued: latest?.next?.guessedReceipts ? [...state.issued, latest.next] : state.issued,
          missing: isLast ? hidden.job : state.missing,
          missingSince: isLast ? Math.max(state.missingSince, take.begin, provenAt(hidden.job)) : state.missingSince,
          spent: spent.with(group),
        },
      }
    }
  }

  /** Applies the first step that is missing on a job's way to `goal`, if all of them are invoked. */
  *#advance(state: QueueState, goal: JobStep, moment: QueueMoment): Iterable<QueueMove> {
    if (goal.begin > moment.now || isApplied(state, goal, moment)) return
    if (goal.previous !== undefined && !isApplied(state, goal.previous, moment)) return yield* this.#advance(state, goal.previous, moment)
    const { kind, freeMs, group, guessedReceipts = 0 } = goal
    const issued = state.issued.filter((step) => step !== goal)
    if (state.issued.length - issued.length < guessedReceipts) return yield* this.#issueReceipt(state, goal, moment)
    yield {
      ...(group === undefined ? { step: goal } : { step: null, assumed: null }),
      state: {
        ...state,
        length: state.length + Number(kind === 'push') - Number(kind === 'done'),
        free: freeMs === NEVER ? state.free : withItem(state.free, freeMs, goal),
        issued,
        spent: group === undefined ? state.spent : state.spent.with(group),
      },
    }
  }

  *#issueReceipt(state: QueueState, done: JobStep, { now }: QueueMoment): Iterable<QueueMove> {
    for (const group of this.#takes) {
      if (state.spent.nextOf(group, now) === undefined) continue
      yield { step: null, assumed: null, state: { ...state, issued: [...state.issued, done], spent: state.spent.with(group) } }
    }
  }
}

function fits({ length, free }: QueueState, { kind, value }: Observation): boolean {
  return kind === 'length' ? value === length : free === null || free.at > value
}

function isApplied({ spent }: QueueState, step: JobStep, moment: QueueMoment): boolean {
  return step.group === undefined ? moment.isApplied(step) : spent.countOf(step.group) > 0
}

/** Drops the first entries of `free` whose jobs have gone on to their next step. */
function trimmed(state: QueueState, moment: QueueMoment): QueueState {
  let { free } = state
  while (free?.item?.next !== undefined && isApplied(state, free.item.next, moment)) free = withoutFirst(free)
  return free === state.free ? state : { ...state, free }
}
