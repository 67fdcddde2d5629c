/**
 * Finds the step of a stuck run after which no future recovers: the critical transition of Killian et al., "Life, Death, and the Critical
 * Transition" (NSDI 2007). A binary search replays prefixes, and continues each in several ways without further faults.
 */
import { type Random, seededRandom } from '../../protocol/random.ts'
import { plural } from '../../util/plural.ts'
import type { Interruptible } from '../runner/interruptible.ts'
import type { SentMessage } from '../schedule/message-log.ts'
import type { ScheduleInMode } from '../schedule/saved-schedule.ts'
import { type Choice, keyOf, nameOf } from '../schedule/schedule.ts'
import { ScheduleRun } from '../schedule/schedule-run.ts'
import { type WaitingClient, waitingClients } from './waiting-clients.ts'

/** The futures of one prefix. In the first all messages in flight arrive, and in the second none. The others are random. */
export const FUTURES = 4
const MAX_LOST_NAMED = 3

export type CriticalStep =
  /** `lost` is set if the step is fatal only because these messages, which it sent, never arrive. */
  | { readonly kind: 'step'; readonly step: number; readonly lost?: string }
  /** No future recovers even from the start. */
  | { readonly kind: 'start' }
  /** Some future recovers even after the last step. */
  | { readonly kind: 'none' }
  /** The time ran out. The step is above `after`, and at most `upTo`. */
  | { readonly kind: 'range'; readonly after: number; readonly upTo: number }

class OutOfTime extends Error {}

/** The schedule must end with `recover`, and violate liveness there. `endMs` is a `performance.now()` time. */
export function* findCriticalStep(
  stuck: ScheduleInMode,
  waiting: readonly WaitingClient[],
  endMs: number,
): Interruptible<CriticalStep & { readonly alsoStuck: readonly WaitingClient['client'][] }> {
  const futures = new Futures(stuck, waiting, endMs)
  const critical = yield* bisect(futures, stuck.schedule.choices.length - 1)
  return { ...critical, alsoStuck: [...futures.alsoStuck].sort() }
}

function* bisect(futures: Futures, steps: number): Interruptible<CriticalStep> {
  let after = 0
  let upTo = steps
  try {
    if (!(yield* futures.someRecovers(0, true))) return { kind: 'start' }
    if (upTo === 0 || (yield* futures.someRecovers(upTo, false))) return { kind: 'none' }
    while (upTo - after > 1) {
      const middle = (after + upTo) >> 1
      if (yield* futures.someRecovers(middle, true)) after = middle
      else upTo = middle
    }
    // A schedule has no step for a loss. If the step's own lost messages would have saved the run, their loss is the cause.
    const step = (yield* futures.someRecovers(upTo, true)) ? upTo : (yield* futures.someRecovers(after, false)) ? null : after
    return step === null ? { kind: 'step', step: upTo } : { kind: 'step', step, lost: futures.describeLost(step) }
  } catch (error) {
    if (error instanceof OutOfTime) return { kind: 'range', after, upTo }
    throw error
  }
}

class Futures {
  /** The other clients that were stuck in futures which served the waiting ones. */
  readonly alsoStuck = new Set<WaitingClient['client']>()
  readonly #waiting: readonly WaitingClient[]
  readonly #stuck: ScheduleInMode
  readonly #endMs: number
  /** For each message that the schedule delivers, the last step that does so. */
  readonly #arrivals: ReadonlyMap<string, number>
  readonly #known = new Map<string, boolean>()

  constructor(stuck: ScheduleInMode, waiting: readonly WaitingClient[], endMs: number) {
    this.#waiting = waiting
    this.#stuck = stuck
    this.#endMs = endMs
    this.#arrivals = new Map(stuck.schedule.choices.flatMap((choice, at) => (choice.does === 'deliver' ? [[keyOf(choice), at + 1]] : [])))
  }

  /** With `withLost`, the messages that this step sends may arrive even if the schedule loses them. */
  *someRecovers(step: number, withLost: boolean): Interruptible<boolean> {
    const key = `${step} ${withLost}`
    let recovers = this.#known.get(key) ?? false
    for (let future = 0; future < FUTURES && !recovers && !this.#known.has(key); future++) {
      recovers = this.#recovers(step, withLost, future)
      yield
    }
    this.#known.set(key, recovers)
    return recovers
  }

  describeLost(step: number): string {
    const lost = this.#replay(step).messages.all.filter((message) => message.sentIn === step && !this.#arrivals.has(keyOf(message)))
    const names = [...new Set(lost.map(({ type, to }) => `${type} to ${to}`))]
    const more = names.length - MAX_LOST_NAMED
    return [...names.slice(0, MAX_LOST_NAMED), ...(more > 0 ? [plural(more, 'other')] : [])].join(', ')
  }

  #recovers(step: number, withLost: boolean, future: number): boolean {
    if (performance.now() >= this.#endMs) throw new OutOfTime()
    const run = this.#replay(step)
    const isInFlight = (message: SentMessage): boolean =>
      (this.#arrivals.get(keyOf(message)) ?? 0) > step || (withLost && message.sentIn === step)
    const deliveries = run.messages.all.filter(isInFlight).map((message): Choice => ({ does: 'deliver', ...nameOf(message) }))
    const random = seededRandom(`${step}/${future}/future`)
    run.apply(future === 0 ? deliveries : future === 1 ? [] : randomSteps(run, deliveries, random))
    const earlierEvents = run.run.history.length
    run.apply(this.#stuck.schedule.choices.slice(-1))
    const violation = run.judge()
    if (violation === null) return run.isOver
    if (violation.isStall !== true || this.#waiting.length === 0) return false
    // A step that blocks only another client is not the cause of this violation.
    const { history } = run.run
    const stuck = waitingClients(history, violation.atUs).map(({ client }) => client)
    const served = history.slice(earlierEvents).flatMap(({ type, client }) => (type === 'ok' ? [client] : []))
    const isServed = this.#waiting.every(({ client }) => served.includes(client) && !stuck.includes(client))
    if (!isServed) return false
    for (const client of stuck) this.alsoStuck.add(client)
    return stuck.length > 0
  }

  #replay(steps: number): ScheduleRun {
    const { mode, bug, schedule } = this.#stuck
    const run = new ScheduleRun({ mode, bug, ...schedule })
    run.apply(schedule.choices.slice(0, steps))
    return run
  }
}

/** Delivers some of the messages in another order, and lets the earliest timer of a server fire now and then. */
function* randomSteps(run: ScheduleRun, deliveries: readonly Choice[], random: Random): Generator<Choice> {
  for (const delivery of [...random.shuffle(deliveries), null]) {
    const [first] = run.world.servers.toSorted((a, b) => Math.sign(a.deadlineUs - b.deadlineUs) || 0)
    if (first !== undefined && (delivery === null || random.chance(0.2))) yield { does: 'timer', node: first.id }
    if (delivery !== null && (run.test.scenario.lossless === true || random.chance(0.7))) yield delivery
  }
}
