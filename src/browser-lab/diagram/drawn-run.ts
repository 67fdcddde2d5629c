/** Chooses the events of a period that the space-time diagram draws, and joins them into steps. */
import type { EndpointId } from '../../protocol/machine.ts'
import type { EventKind } from '../../report/diagram/space-time-diagram.ts'
import type { EventTimes, RunEvent } from './run-event.ts'

export const MAX_STEPS = 200
/** Between two operations or faults, this many equal messages are drawn. Of a longer series, only the first and the last are. */
const MAX_REPEATS = 3
/** A process that sends within this time after an event has reacted to it. It covers a sync of the disk. */
const REACTION_MS = 15

export interface DrawnStep extends EventTimes {
  readonly kind: EventKind
  readonly process: EndpointId | null
  /** Empty for a step that only sends or receives. */
  readonly text: string
  readonly isElected?: true
}

export interface DrawnMessage {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly label: string
  /** Null if it was sent before the first step. */
  readonly send: DrawnStep | null
  /** Null if it has not arrived. */
  readonly receive: DrawnStep | null
  readonly isLost: boolean
  /** Set if its receiver has counted it for a quorum. */
  readonly isCounted?: true
}

export interface DrawnRun {
  readonly steps: readonly DrawnStep[]
  readonly messages: readonly DrawnMessage[]
  readonly lacksRepeats: boolean
  readonly lacksEarlierSteps: boolean
}

export interface Period {
  readonly fromMs: number
  readonly untilMs: number
}

type Send = Extract<RunEvent, { kind: 'send' }>
type Mutable<T> = { -readonly [Field in keyof T]: T[Field] }

/** Returns the events of the period's last cluster, after the faults and conditions that still hold at its start. `log` is in the order of time. */
export function eventsIn(log: readonly RunEvent[], { fromMs, untilMs }: Period): readonly RunEvent[] {
  const upToEnd = log.filter(({ atMs }) => atMs <= untilMs)
  const events = upToEnd.slice(upToEnd.findLastIndex(({ kind }) => kind === 'reset') + 1)
  const earlier = events.filter(({ atMs, kind }) => atMs < fromMs && ['crash', 'sleep', 'restart', 'fault', 'recover'].includes(kind))
  const latest = [...Map.groupBy(earlier, (event) => ('process' in event ? event.process : null)).values()].flatMap((own) => own.slice(-1))
  const within = events.filter(({ atMs }) => atMs >= fromMs)
  // What still holds has no time of its own, so no pause follows it.
  const start: EventTimes = { atMs: fromMs, labMs: within[0]?.labMs ?? 0 }
  const standing = latest.flatMap((event): RunEvent[] => {
    if (event.kind === 'crash' || event.kind === 'sleep')
      return [{ ...event, ...start, text: event.kind === 'crash' ? 'is down' : 'sleeps' }]
    return event.kind === 'fault' && event.sides !== undefined ? [{ ...event, ...start }] : []
  })
  const conditions = conditionsAfter(events.filter(({ atMs }) => atMs < fromMs)).map((event) => ({ ...event, ...start }))
  return [...standing, ...conditions, ...within]
}

function conditionsAfter(events: readonly RunEvent[]): readonly RunEvent[] {
  const changes = events.filter((event) => event.kind === 'condition')
  return [...new Map(changes.map((change) => [change.text, change])).values()].filter(({ holds }) => holds)
}

/** A logical clock counts a receive and the send that it causes as two events. Without clocks they share a step, which saves room. */
export function drawnRunOf(log: readonly RunEvent[], period: Period, hasClocks: boolean): DrawnRun {
  const events = eventsIn(log, period)
  const sends = drawnSendsIn(log, queuedRepeatsIn(log.filter(({ atMs }) => atMs <= period.untilMs)))
  const builder = new StepBuilder(hasClocks)
  for (const event of events) {
    if (!('message' in event)) builder.add(event)
    else builder.addOfMessage(event, sends.get(event.message))
  }
  const steps = builder.steps.slice(-MAX_STEPS)
  const kept = new Set<DrawnStep | null>(steps)
  const messages = builder.messages
    .filter(({ send, receive }) => kept.has(send) || kept.has(receive))
    .map((message) => (kept.has(message.send) ? message : { ...message, send: null }))
  const lacksRepeats = events.some((event) => event.kind === 'send' && (sends.get(event.message)?.label ?? event.label) !== event.label)
  return { steps, messages, lacksRepeats, lacksEarlierSteps: builder.steps.length > MAX_STEPS }
}

/** Returns the messages to draw, by their numbers. The last of a series stays, since it may be the one that succeeds, and has its number in the series. */
function drawnSendsIn(log: readonly RunEvent[], queued: ReadonlySet<Send>): ReadonlyMap<number, Send> {
  const arrived = new Set(log.flatMap((event) => (event.kind === 'receive' ? event.message : [])))
  const handshakes = handshakesIn(log, arrived)
  let phase = 0
  const sends = log.flatMap((event) => {
    if (!('message' in event)) phase++
    return event.kind === 'send' && !handshakes.has(event) && !queued.has(event)
      ? { ...event, phase, arrives: arrived.has(event.message) }
      : []
  })
  const series = Map.groupBy(sends, ({ phase, process, to, label, series, arrives }) =>
    [phase, process, to, series ?? label, arrives].join(),
  )
  const drawn = [...series.values()].flatMap((equal) => {
    const last = equal.at(-1) as Send
    const count = equal.every(({ label }) => label === last.label) ? `sent ${equal.length} times` : `last of ${equal.length}`
    return equal.length <= MAX_REPEATS ? equal : [equal[0] as Send, { ...last, label: `${last.label} (${count})` }]
  })
  return new Map(drawn.map((send) => [send.message, send]))
}

/** Returns the retransmissions that wait behind an equal message, as on a held link. One of a broadcast that reaches others is none. */
function queuedRepeatsIn(log: readonly RunEvent[]): ReadonlySet<Send> {
  const ended = new Set(log.flatMap((event) => (event.kind === 'receive' || event.kind === 'loss' ? event.message : [])))
  const sends = log.filter((event) => event.kind === 'send')
  const broadcastOf = ({ process, atMs, label }: Send): string => [process, atMs, label].join()
  const passed = new Set(sends.filter(({ message }) => ended.has(message)).map(broadcastOf))
  const waiting = sends.filter(({ message }) => !ended.has(message))
  const repeats = [...Map.groupBy(waiting, ({ process, to, label }) => [process, to, label].join()).values()].flatMap((equal) =>
    equal.slice(1),
  )
  return new Set(repeats.filter((send) => !passed.has(broadcastOf(send))))
}

/** The exchange in which a client learns a node's incarnation explains nothing, unless its reply is lost. */
function handshakesIn(log: readonly RunEvent[], arrived: ReadonlySet<number>): ReadonlySet<Send | undefined> {
  const requests = new Map<string, Send>()
  const handshakes = new Set<Send | undefined>()
  for (const send of log.filter((event) => event.kind === 'send')) {
    requests.set(`${send.process} ${send.to}`, send)
    if (send.endsHandshake && arrived.has(send.message)) handshakes.add(send).add(requests.get(`${send.to} ${send.process}`))
  }
  return handshakes
}

class StepBuilder {
  readonly steps: Mutable<DrawnStep>[] = []
  readonly messages: Mutable<DrawnMessage>[] = []
  readonly #hasClocks: boolean
  readonly #byNumber = new Map<number, Mutable<DrawnMessage>>()
  /** The latest step of each process, and whether it has sent a message. */
  readonly #latest = new Map<EndpointId, { readonly step: Mutable<DrawnStep>; sentMs: number | null }>()

  constructor(hasClocks: boolean) {
    this.#hasClocks = hasClocks
  }

  add(event: Exclude<RunEvent, { message: number }>): void {
    if (event.kind === 'reset' || (event.kind === 'condition' && !event.holds)) return
    const { atMs, labMs, kind, text } = event
    const process = 'process' in event ? event.process : null
    const cause = kind === 'complete' || kind === 'elected' ? this.#recentReceive(event.process, atMs) : undefined
    const fields =
      kind === 'elected'
        ? ({ kind: 'event', isElected: true } as const)
        : { kind: kind === 'note' || kind === 'condition' ? 'event' : kind }
    if (cause === undefined) this.#push({ atMs, labMs, process, text, ...fields } as DrawnStep)
    else Object.assign(cause, { text, ...fields })
  }

  addOfMessage(event: Extract<RunEvent, { message: number }>, send: Send | undefined): void {
    if (send === undefined) return
    const known = this.#byNumber.get(event.message)
    const unsent = { from: send.process, to: send.to, label: send.label, send: null, receive: null, isLost: false }
    if (event.kind === 'send') this.#keep(event.message, { ...unsent, send: this.#sendingStep(event) })
    if (event.kind === 'loss' && known !== undefined) known.isLost = true
    if (event.kind === 'counted' && known !== undefined) known.isCounted = true
    if (event.kind !== 'receive') return
    const { atMs, labMs, process } = event
    const arrival = { receive: this.#push({ atMs, labMs, kind: 'deliver', process, text: '' }), isLost: false }
    // A link may deliver a message twice.
    if (known?.receive === null) Object.assign(known, arrival)
    else this.#keep(event.message, { ...(known ?? unsent), ...arrival })
  }

  #keep(number: number, message: DrawnMessage): void {
    this.messages.push(message)
    this.#byNumber.set(number, message)
  }

  #sendingStep({ process, atMs, labMs }: Send): DrawnStep {
    const latest = this.#latest.get(process)
    const isReaction = latest !== undefined && latest.sentMs === null && atMs - latest.step.atMs <= REACTION_MS
    const joins = latest?.sentMs === atMs || (isReaction && (latest.step.kind === 'invoke' || !this.#hasClocks))
    const step = joins && latest !== undefined ? latest.step : this.#push({ atMs, labMs, kind: 'deliver', process, text: '' })
    this.#latest.set(process, { step, sentMs: atMs })
    return step
  }

  #recentReceive(process: EndpointId, atMs: number): Mutable<DrawnStep> | undefined {
    const { step, sentMs } = this.#latest.get(process) ?? {}
    return step?.kind === 'deliver' && sentMs === null && atMs - step.atMs <= REACTION_MS ? step : undefined
  }

  #push(step: DrawnStep): Mutable<DrawnStep> {
    this.steps.push(step)
    if (step.process !== null) this.#latest.set(step.process, { step, sentMs: null })
    return step
  }
}

/** Leaves out the events of these processes, and the messages from and to them. */
export function withoutProcesses(log: readonly RunEvent[], hidden: readonly EndpointId[]): readonly RunEvent[] {
  return log.filter((event) => !('process' in event && hidden.includes(event.process)) && !('to' in event && hidden.includes(event.to)))
}
