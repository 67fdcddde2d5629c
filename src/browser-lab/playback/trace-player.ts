/**
 * Plays a fine trace so that it can be followed. A message needs microseconds in the run, and about half a second on the screen. So the
 * run's time waits until it has arrived there, before its receiver acts. The order of all events stays that of the run.
 */
import type { MessageInFlight } from '../../events/event-types.ts'
import { isBookkeeping } from '../../language/command-classification.ts'
import type { FineTrace, TracePoint } from './fine-trace.ts'

/** A message's time on the screen at playback speed 1, and on the clock of the messages, where it equals that of slow motion. */
const HOP_MS = 450
const HOP_NS = 25e6
/** The run's time does not wait for a routine or repeated message, so that one must be quick. */
const QUICK_HOP_NS = HOP_NS / 3
/** By then a lost message has faded. */
const FORGOTTEN_AFTER_NS = 2 * HOP_NS
const MAX_MESSAGES = 60
/** The virtual time for which the other nodes may go on after a message has arrived in the run, but not yet on the screen. */
const MAX_LEAD_MS = 5
/** After each command, time waits for this many successive messages of one type at playback speed 1. Later ones are mostly retries. */
const HOPS_PER_TYPE = 3
/** Timeouts expire after a fault, so that virtual time passes more slowly. It covers Raft's longest default election timeout. */
const AFTER_FAULT = { ms: 700, rate: 1 / 5 }
/** A long wait without commands or new kinds of messages passes more quickly. */
const WHEN_QUIET = { ms: 1_500, rate: 4 }

/** A message that holds up the run's time. */
interface Awaited {
  readonly to: string
  /** Its arrival in virtual time, and on the clock of the messages. */
  readonly arrivalMs: number
  readonly dueNs: number
}

export class TracePlayer {
  /** The shown virtual time, which lies between `point` and the next one. */
  atMs: number
  point: TracePoint
  /** The clock of `messages`. It also runs while `atMs` waits. */
  flightNs: number
  messages: readonly MessageInFlight[] = []
  readonly #trace: Pick<FineTrace, 'point'>
  #index: number
  #awaited: readonly Awaited[] = []
  /** For each type of message, the times at which awaited ones have left since the last command. */
  readonly #departures = new Map<string, Set<number>>()
  #faultMs = Number.NEGATIVE_INFINITY
  #newsMs: number

  /** `afterNs` is the `flightNs` of the previous player, whose messages must be out of sight. */
  constructor(trace: Pick<FineTrace, 'point'>, index: number, afterNs: number) {
    this.#trace = trace
    this.#index = index
    this.point = trace.point(index) as TracePoint
    this.atMs = this.point.atMs
    this.#newsMs = this.atMs
    this.flightNs = afterNs + HOP_NS + FORGOTTEN_AFTER_NS
  }

  /** False once the trace has discarded the shown point. */
  get isInTrace(): boolean {
    return this.#trace.point(this.#index) !== undefined
  }

  /** Plays `elapsedMs` of real time, but not beyond the virtual time `untilMs`. */
  play(elapsedMs: number, speed: number, untilMs: number): void {
    this.flightNs += (elapsedMs * speed * HOP_NS) / HOP_MS
    this.#awaited = this.#awaited.filter(({ dueNs }) => dueNs > this.flightNs)
    const targetMs = Math.min(untilMs, this.atMs + elapsedMs * speed * this.#rate)
    for (;;) {
      const limitMs = Math.min(targetMs, ...this.#awaited.map(({ arrivalMs }) => arrivalMs + MAX_LEAD_MS))
      const next = this.#trace.point(this.#index + 1)
      this.atMs = Math.max(this.atMs, Math.min(limitMs, next?.atMs ?? 0))
      if (next === undefined || next.atMs > limitMs || this.#mustWaitFor(next)) return
      this.#enter(next, speed)
    }
  }

  /** The virtual time that passes in a unit of real time, at playback speed 1. */
  get #rate(): number {
    if (this.point.nodes === null) return 1
    if (this.atMs - this.#faultMs < AFTER_FAULT.ms) return AFTER_FAULT.rate
    return this.atMs - this.#newsMs > WHEN_QUIET.ms && this.#awaited.length === 0 ? WHEN_QUIET.rate : 1
  }

  /** A command's answer may be the effect of any message. */
  #mustWaitFor({ atMs, actor, scene }: TracePoint): boolean {
    const hasAnswer = scene.commands !== this.point.scene.commands
    return this.#awaited.some(({ to, arrivalMs }) => arrivalMs <= atMs && (to === actor || hasAnswer))
  }

  #enter(next: TracePoint, speed: number): void {
    const { scene } = this.point
    const command = next.scene.commands.at(-1)
    if (command !== undefined && command.atNs !== scene.commands.at(-1)?.atNs && !isBookkeeping(command.text)) {
      this.#departures.clear()
      this.#newsMs = next.atMs
    }
    if (next.scene.faultCount > scene.faultCount) this.#faultMs = next.atMs
    this.point = next
    this.#index++
    if (next.sent !== undefined) this.#send(next.sent, speed)
  }

  #send(message: MessageInFlight, speed: number): void {
    const { label, to, isRoutine, lostAt } = message
    const sentNs = this.flightNs
    const departures = this.#departures.get(label) ?? new Set()
    const isAwaited = !isRoutine && (departures.has(sentNs) || departures.size < HOPS_PER_TYPE / speed)
    // A link's delay passes at the rate of the run's time.
    const delayNs = (((message.dueNs - message.sentNs) / 1e6 / Math.min(1, this.#rate)) * HOP_NS) / HOP_MS
    const dueNs = sentNs + Math.max(delayNs, isAwaited ? HOP_NS : QUICK_HOP_NS)
    if (isAwaited) {
      this.#departures.set(label, departures.add(sentNs))
      this.#newsMs = this.atMs
      this.#awaited = [...this.#awaited, { to: lostAt === undefined ? to : '', arrivalMs: message.dueNs / 1e6, dueNs }]
    }
    const kept = this.messages.filter((other) => other.dueNs > sentNs)
    if (isAwaited || kept.length < MAX_MESSAGES)
      this.messages = [...kept, { ...message, sentNs, dueNs, ...(!isAwaited && { isRoutine: true as const }) }]
  }
}
