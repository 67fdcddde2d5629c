/** Replays a plan: finds the message for each delivery, and adds the steps that the fault model demands. */
import { isDeepStrictEqual } from 'node:util'
import type { FaultModel } from '../fault-model.ts'
import type { NamedMessage } from '../schedule/message-index.ts'
import { type Choice, nameOf } from '../schedule/schedule.ts'
import type { ServerStates, SteppedRun } from '../schedule/stepped-run.ts'
import { WipeGuard } from '../schedule/wipe-guard.ts'
import type { Flush, Matching, Plan, TraceStep } from './plan.ts'
import { TimingGuard } from './timing-guard.ts'

/** How many messages from before the recorded sender are considered for a delivery. */
const EARLIER_MESSAGES = 6
/** How many of the newest messages `any-link` considers. */
const RECENT_MESSAGES = 60
/** What a difference from the recorded message adds to the distance of a candidate. */
const OTHER_SENDER = 2
const OTHER_CONTENT = 1

export class PlanReplay {
  readonly steps: TraceStep[] = []
  readonly timing: TimingGuard
  /** Whether the choices lost more disks than the protocol tolerates, as a directed scenario may. */
  exceedsWipes = false
  /** Set at `recover`, in the idle form of a schedule. */
  statesAtRecovery: ServerStates | null = null
  readonly #wipes: WipeGuard
  readonly #run: SteppedRun
  readonly #model: FaultModel
  /** For each step of the run, its id in the plan. An added step lies half a position after the last planned one. */
  readonly #plannedIds: number[] = [0]

  constructor(run: SteppedRun, model: FaultModel) {
    this.#run = run
    this.#model = model
    this.#wipes = new WipeGuard(run)
    this.timing = new TimingGuard(run, model)
  }

  /** Applies the choices as they are, and widens the timing bounds to what they do. */
  applyExactly(choices: readonly Choice[]): void {
    this.#run.apply(this.#exactly(choices))
  }

  /** Returns false if the run needs more than `maxSteps`. */
  applyPlan(plan: Plan, maxSteps: number): boolean {
    this.#run.apply(this.#planned(plan, maxSteps))
    return this.steps.length <= maxSteps
  }

  *#exactly(choices: readonly Choice[]): Generator<Choice> {
    for (const choice of choices) {
      if (!this.#run.canMake(choice)) continue
      this.timing.allow(choice)
      if (choice.does === 'wipe' && !this.#wipes.allowsWipe) this.exceedsWipes = true
      yield* this.#take(choice)
    }
  }

  *#planned({ steps, matching = 'nearest' }: Plan, maxSteps: number): Generator<Choice> {
    for (const step of steps) {
      if (this.steps.length > maxSteps) return
      if ('limit' in step) {
        yield* this.#flush(step, maxSteps)
        continue
      }
      for (let choice = this.#resolve(step, matching); choice !== null; choice = this.#resolve(step, matching)) {
        const overdue = this.timing.overdueBefore(choice)
        const isPlanned = overdue === null || isSameStep(overdue, choice)
        yield* isPlanned ? this.#take(overdue ?? choice, step.id) : this.#take(overdue)
        if (isPlanned || this.steps.length > maxSteps) break
      }
    }
  }

  *#flush({ after, limit, except }: Flush, maxSteps: number): Generator<Choice> {
    const { all } = this.#run.messages
    const firstStep = this.steps.length - after + 1
    let left = limit
    for (let at = all.findLastIndex(({ sentIn }) => sentIn < firstStep) + 1; at < all.length && left > 0; at++) {
      const message = all[at] as NamedMessage
      const choice = { does: 'deliver', ...nameOf(message) } as const
      if (!this.#isPending(message) || except.includes(message.to) || !this.#run.canMake(choice)) continue
      if (this.timing.overdueBefore(choice) !== null || this.steps.length > maxSteps) return
      yield* this.#take(choice)
      left--
    }
  }

  *#take(choice: Choice, plannedId?: number): Generator<Choice> {
    const message = 'nth' in choice ? this.#run.messages.find(choice) : undefined
    const id = this.steps.length + 1
    const sent = message && { by: message.sentIn, message: message.message, isDuplicate: message.deliveries > 0 }
    const timeUs = this.#run.timeOf(choice)
    this.steps.push(sent === undefined ? { choice, id, timeUs } : { choice, id, timeUs, sent })
    this.#plannedIds.push(plannedId ?? Math.floor(this.#plannedIds.at(-1) ?? 0) + 0.5)
    if (choice.does === 'recover' && this.#run.scenario.idleRecovery === 'only') this.statesAtRecovery = this.#run.serverStates()
    yield choice
    this.timing.record(choice)
    this.#wipes.record(choice)
  }

  /** Returns the choice that a planned step stands for now, or null if there is none. */
  #resolve(step: TraceStep, matching: Matching): Choice | null {
    let { choice } = step
    if (choice.does === 'wipe' && this.#model.limitsWipes === true && !this.#wipes.allowsWipe) return null
    if (choice.does === 'invoke') {
      const request = this.#run.adapt?.(choice.request) ?? choice.request
      if (request.via !== undefined && this.#run.world.process(request.via) === undefined) return null
      if (request !== choice.request) choice = { ...choice, request }
    } else if ('nth' in choice) {
      const message = this.#match(choice, step, matching) ?? (matching === 'any-link' ? this.#onOtherLink(choice) : undefined)
      if (message === undefined || this.#run.timeOf(choice) - message.sentUs > this.timing.bounds.delayUs) return null
      const { from, to, nth } = message
      if (nth !== choice.nth || from !== choice.from || to !== choice.to) choice = { ...choice, from, to, nth }
    }
    return this.#run.canMake(choice) ? choice : null
  }

  #match(name: Extract<Choice, { nth: number }>, { sent }: TraceStep, matching: Matching): NamedMessage | undefined {
    if (sent === undefined) return undefined
    const series = this.#run.messages.series(name)
    const mayRepeat = sent.isDuplicate && this.#model.duplicates
    let best: NamedMessage | undefined
    let bestDistance: number | undefined
    for (let at = series.length - 1, earlier = 0; at >= 0 && earlier < EARLIER_MESSAGES; at--) {
      const message = series[at] as NamedMessage
      const offset = (this.#plannedIds[message.sentIn] ?? 0) - sent.by
      if (offset < 0) earlier++
      if (message.deliveries > 0 && !mayRepeat) continue
      if (matching === 'newest') return message
      if (offset !== 0 && matching === 'sender') continue
      if (best !== undefined) {
        bestDistance ??= this.#distance(best, sent)
        if (offset !== 0 && bestDistance < OTHER_SENDER) continue
        const distance = this.#distance(message, sent)
        if (distance > bestDistance) continue
        bestDistance = distance
      }
      best = message
    }
    return best
  }

  /** The recorded sender counts most, then equal content, and then the distance between the senders. */
  #distance(candidate: NamedMessage, sent: NonNullable<TraceStep['sent']>): number {
    const offset = Math.abs((this.#plannedIds[candidate.sentIn] ?? 0) - sent.by)
    const isEqual = isDeepStrictEqual(candidate.message, sent.message)
    return (offset === 0 ? 0 : OTHER_SENDER) + (isEqual ? 0 : OTHER_CONTENT) + offset / (offset + 1)
  }

  #onOtherLink({ from, to, type }: Extract<Choice, { nth: number }>): NamedMessage | undefined {
    const recent = this.#run.messages.all.slice(-RECENT_MESSAGES)
    return recent.findLast((message) => message.type === type && (message.from === from || message.to === to) && this.#isPending(message))
  }

  #isPending(message: NamedMessage): boolean {
    return message.deliveries === 0 && !this.timing.isTooOld(message.sentUs)
  }
}

function isSameStep(overdue: Choice, planned: Choice): boolean {
  return Object.entries(overdue).every(([field, value]) => (planned as Record<string, unknown>)[field] === value)
}
