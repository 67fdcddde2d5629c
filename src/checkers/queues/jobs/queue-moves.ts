/**
 * Chooses the moves with which the search explains one queue of jobs. `queue-model.ts` says what a queue may do, and judges the result.
 * `delivery-rules.ts` has already compared each job's own times and receipts, so only the lengths and the empty takes are left to explain.
 */
import { isEarlierWrite } from '../../../history/earlier-run-writes.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { mixHash } from '../../../util/mix-hash.ts'
import { Grouper, type Interchangeable, Spent } from '../../execution/indeterminate.ts'
import { type PersistentHeap, withItem, withoutFirst } from '../../execution/persistent-heap.ts'
import type { Moment, Move, MoveChooser } from '../../execution/search.ts'
import { type Job, provenAt, type QueueHistory } from './job-histories.ts'
import { type JobStep, jobStepsOf, NEVER, type Observation, observationsOf, type QueueStep, urgencyOf } from './job-steps.ts'
import { hidingMsOf, type JobEffect } from './queue-model.ts'

/** A job in the queue. `latest` is its last applied step, or null if no answer shows the job. */
interface Waiting {
  readonly id: number
  readonly latest: JobStep | null
}

export interface QueueState {
  readonly length: number
  /** The jobs, by the time from which they are free. */
  readonly free: PersistentHeap<Waiting>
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

type QueueMove = Move<QueueState, QueueStep, JobEffect>
type QueueMoment = Moment<QueueStep>

export class QueueMoves implements MoveChooser<QueueState, QueueStep, JobEffect> {
  readonly initial: QueueState = { length: 0, free: null, hidden: 0, issued: [], missing: null, missingSince: -1, spent: Spent.NONE }
  /** The steps that every execution must apply. */
  readonly steps: readonly QueueStep[]
  readonly #queue: QueueHistory
  readonly #optional: Readonly<Record<'push' | 'done', readonly JobStep[]>>
  readonly #unseenPushes: readonly Interchangeable[]
  readonly #takes: readonly Interchangeable[]

  constructor(queue: QueueHistory) {
    const grouper = new Grouper()
    const all = queue.jobs.flatMap((job) => jobStepsOf(job, queue, grouper))
    const optional = (wanted: string): JobStep[] =>
      all.filter(({ kind, group }) => kind === wanted && group !== undefined).sort((a, b) => urgencyOf(a) - urgencyOf(b))
    this.steps = [...all.filter(({ group }) => group === undefined), ...observationsOf(queue)]
    this.#queue = queue
    this.#optional = { push: optional('push'), done: optional('done') }
    // No answer shows the text of these pushes or the client of these takes. So the earliest of a group can stand in for any later one.
    this.#unseenPushes = grouper.by(queue.unseenPushes, ({ invoke }) => String(isEarlierWrite(invoke)))
    this.#takes = grouper.by(queue.indeterminateTakes, ({ invoke }) => String(invoke.value))
  }

  /** The length and the other free times follow from the applied steps and from `spent`, which the search adds to the key. */
  keyOf({ hidden, issued, missing, missingSince }: QueueState): string {
    return `${hidden} ${issued.map(({ job }) => job.id)} ${missing?.id} ${missingSince}`
  }

  *moves(untrimmed: QueueState, moment: QueueMoment): Iterable<QueueMove> {
    const state = trimmed(untrimmed, moment)
    const observations = moment.pending.filter((step) => step.kind === 'empty' || step.kind === 'length') as Observation[]
    // An observation changes nothing, so an execution that applies it later stays one if it is applied now.
    const fitting = observations.find((step) => fits(state, step))
    if (fitting !== undefined) {
      const showsMissing = fitting.kind === 'length' && fitting.begin > state.missingSince
      return yield { step: fitting, state: showsMissing ? { ...state, missing: null, missingSince: -1 } : state }
    }
    // The steps of different jobs commute. So a step that no pending observation needs can wait for its own answer, or for a later one.
    const [answered] = moment.pending
    if ('job' in answered) yield* this.#advance(state, answered, moment)
    const earliestMs = observations.reduce((least, { kind, value }) => (kind === 'empty' ? Math.min(least, value) : least), NEVER)
    for (const observation of observations) {
      if (observation.kind === 'length') yield* this.#changeLength(state, observation.value, moment)
      // A service's own times order its empty takes, so the later ones wait for the earliest.
      else if (this.#queue.mayHaveBounds || observation.value === earliestMs) yield* this.#removeFreeJob(state, observation, moment)
    }
  }

  *#changeLength(state: QueueState, wanted: number, moment: QueueMoment): Iterable<QueueMove> {
    // A length of 0, as after a drain, needs every job done, in whatever order. So only one job that is ready for that is tried.
    const ready = wanted === 0 ? this.#optional.done.find((done) => isReady(state, done, moment)) : undefined
    if (ready !== undefined) return yield* this.#advance(state, ready, moment)
    // A push and a done that cancel out can as well follow the observation, so only steps towards its length are tried.
    const kind = wanted > state.length ? 'push' : 'done'
    for (const step of moment.pending) if (step.kind === kind) yield* this.#advance(state, step, moment)
    for (const step of this.#optional[kind]) yield* this.#advance(state, step, moment)
    if (kind === 'push') yield* this.#pushUnseenJob(state, moment)
  }

  *#pushUnseenJob(state: QueueState, { now }: QueueMoment): Iterable<QueueMove> {
    for (const group of this.#unseenPushes) {
      const push = state.spent.nextOf(group, now)
      if (push === undefined) continue
      const spent = state.spent.with(group)
      // No answer has a negative id.
      const id = -spent.size
      const free = isEarlierWrite(push.invoke) ? state.free : withItem(state.free, -NEVER, { id, latest: null })
      yield { step: null, assumed: { operation: push, assumedJob: id }, state: { ...state, length: state.length + 1, free, spent } }
    }
  }

  /** The take needs all free jobs gone, in whatever order, so only the first is tried. It goes on to its next step, or is hidden. */
  *#removeFreeJob(state: QueueState, take: Observation, moment: QueueMoment): Iterable<QueueMove> {
    if (state.free === null) return
    const { id, latest } = state.free.item
    if (latest?.next !== undefined) yield* this.#advance(state, latest.next, moment)
    // A delivery of unknown outcome voids the last receipt. A `done` with that receipt cannot have succeeded then.
    const voided = latest?.next?.needsLastReceipt === true ? latest.next : undefined
    if (voided !== undefined && voided.group === undefined) return
    const spent = voided?.group === undefined ? state.spent : state.spent.with(voided.group)
    const hidden = latest === null || voided === undefined ? latest : { ...latest, next: undefined }
    const isLastSeen = hidden !== null && hidden.next === undefined
    for (const group of this.#takes) {
      const hider = state.spent.nextOf(group, moment.now)
      if (hider === undefined) continue
      // The latest possible time hides the job for longest, and a delivery may follow at any time.
      const freeMs = take.value + hidingMsOf(hider, this.#queue)
      yield {
        step: null,
        assumed: { operation: hider, assumedJob: id },
        state: {
          length: state.length,
          free: withItem(withoutFirst(state.free), freeMs, { id, latest: hidden }),
          hidden: state.hidden + mixHash(mixHash(latest?.job.id ?? 0, latest?.begin ?? 0), freeMs),
          issued: latest?.next?.guessedReceipts ? [...state.issued, latest.next] : state.issued,
          missing: isLastSeen ? hidden.job : state.missing,
          missingSince: isLastSeen ? Math.max(state.missingSince, take.begin, provenAt(hidden.job)) : state.missingSince,
          spent: spent.with(group),
        },
      }
    }
  }

  /** Applies the first step that is missing on a job's way to `goal`, if all of them are invoked. */
  *#advance(state: QueueState, goal: JobStep, moment: QueueMoment): Iterable<QueueMove> {
    if (goal.begin > moment.now || isApplied(state, goal, moment)) return
    if (goal.previous !== undefined && !isApplied(state, goal.previous, moment)) return yield* this.#advance(state, goal.previous, moment)
    const { kind, job, operation, freeMs, group, guessedReceipts = 0 } = goal
    const issued = state.issued.filter((step) => step !== goal)
    if (state.issued.length - issued.length < guessedReceipts) return yield* this.#issueReceipt(state, goal, moment)
    const next: QueueState = {
      ...state,
      length: state.length + Number(kind === 'push') - Number(kind === 'done'),
      free: freeMs === NEVER ? state.free : withItem(state.free, freeMs, { id: job.id, latest: goal }),
      issued,
      spent: group === undefined ? state.spent : state.spent.with(group),
    }
    yield group === undefined ? { step: goal, state: next } : { step: null, assumed: { operation, assumedJob: job.id }, state: next }
  }

  /** A take that is needed only for its receipt can wait until just before the `done`. `#removeFreeJob` tries it earlier. */
  *#issueReceipt(state: QueueState, done: JobStep, { now }: QueueMoment): Iterable<QueueMove> {
    for (const group of this.#takes) {
      const take: HistoryOperation | undefined = state.spent.nextOf(group, now)
      if (take === undefined) continue
      const next = { ...state, issued: [...state.issued, done], spent: state.spent.with(group) }
      yield { step: null, assumed: { operation: take, assumedJob: done.job.id }, state: next }
    }
  }
}

function fits({ length, free }: QueueState, { kind, value }: Observation): boolean {
  return kind === 'length' ? value === length : free === null || free.at > value
}

function isApplied({ spent }: QueueState, step: JobStep, moment: QueueMoment): boolean {
  return step.group === undefined ? moment.isApplied(step) : spent.countOf(step.group) > 0
}

function isReady(state: QueueState, step: JobStep, moment: QueueMoment): boolean {
  const isNext = !isApplied(state, step, moment) && (step.previous === undefined || isApplied(state, step.previous, moment))
  return isNext && step.begin < moment.now
}

/** Drops the first entries of `free` whose jobs have gone on to their next step. */
function trimmed(state: QueueState, moment: QueueMoment): QueueState {
  let { free } = state
  while (free?.item.latest?.next !== undefined && isApplied(state, free.item.latest.next, moment)) free = withoutFirst(free)
  return free === state.free ? state : { ...state, free }
}
