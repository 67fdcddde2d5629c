/** Collects, in bounded memory, the events of a real run in the span of time that the first screen shows. */

import { messageKind } from '../../../events/causality/message-kind.ts'
import { AFTERMATH_NS, EARLY_REQUEST_NS, mentionsKey } from '../../../events/causality/operation-messages.ts'
import { ProbeTraffic } from '../../../events/causality/probe-traffic.ts'
import { type TracedMessage, tracedMessageOf } from '../../../events/causality/traced-message.ts'
import type { EventOf, KnownEvent, MessageTotals, SampledStatusRow } from '../../../events/event-types.ts'
import { DEFAULT_LEADER_LABELS } from '../../../protocol/leader-labels.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { messageName } from '../../../protocol/message-display.ts'
import type { Json } from '../../../util/exact-json.ts'
import { asJsonObject, asString } from '../../../util/io/json-lines.ts'
import { TailBuffer } from '../../../util/tail-buffer.ts'
import type { MessageCount, TraceStep } from '../trace-model.ts'
import type { Focus } from './focus.ts'

const MAX_MESSAGES_PER_OPERATION = 2_000
const MAX_MESSAGES_BETWEEN = 4_000
const MAX_COUNTED_TYPES = 200
/** The first and the last this many incidents are kept: those near the witness's first operation, and near the violation. */
const MAX_INCIDENTS = 6
/** Of the faults before the first operation, this many of the latest are shown. */
const MAX_EARLIER_FAULTS = 4
/** A broken rule is shown with this many of the last events that the nodes reported. */
const MAX_NODE_REPORTS = 5
/** A status row is kept once for each process and slice of the span. */
const STATUS_SLICES = 400
/** The nodes' status is sampled a few times a second, so a change appears up to this much later. */
export const STATUS_LAG_NS = 500e6
/** A failure without a witness is shown with the messages of this span before it. */
export const BEFORE_FAILURE_NS = 500e6

export interface StatusSample {
  readonly atNs: number
  readonly process: EndpointId
  readonly state: Readonly<Record<string, Json>>
}

export class FocusEvents {
  readonly fromNs: number
  readonly toNs: number
  readonly messages: TracedMessage[] = []
  /** How many messages of the span were not recorded. */
  unrecorded = 0
  /** Whether the nodes are real servers, of whose connections only the sizes are recorded. */
  isTcp = false
  evidence: EventOf<'evidence'> | null = null
  readonly initialStates = new Map<EndpointId, StatusSample['state']>()
  /** The incidents that the lab has learnt from a sample, and not from the node. */
  readonly sightings = new Set<TraceStep>()
  readonly #focus: Focus
  readonly #key: string | null
  /** The spans in which every message is kept, with the room that is left in each. */
  readonly #spans: { readonly fromNs: number; readonly toNs: number; room: number }[]
  readonly #states = new Map<EndpointId, StatusSample['state']>()
  readonly #samples = new Map<string, StatusSample>()
  readonly #firstIncidents: TraceStep[] = []
  readonly #incidents = new TailBuffer<TraceStep>(MAX_INCIDENTS)
  readonly #nodeReports = new TailBuffer<TraceStep>(MAX_NODE_REPORTS)
  readonly #counts = new Map<string, { sent: number; lost: number; routine: number }>()
  readonly #probeTraffic = new ProbeTraffic()
  #earlierFaults: TraceStep[] = []
  #roomBetween = MAX_MESSAGES_BETWEEN
  #totals: MessageTotals | null = null
  #areCountsExact = true
  #lastPollNs = 0
  #leader: EndpointId | null = null
  #announced: { readonly leader: EndpointId; readonly atNs: number } | null = null
  #leaderWord: string = DEFAULT_LEADER_LABELS.lead

  constructor(focus: Focus) {
    const { operations, failedNs, brokenRule } = focus
    this.#focus = focus
    this.#key = operations.findLast(({ key }) => key !== null)?.key ?? null
    const spans = operations.map(({ beginNs, endNs }) => ({ fromNs: beginNs - EARLY_REQUEST_NS, toNs: endNs ?? beginNs + AFTERMATH_NS }))
    if (failedNs !== null) spans.push({ fromNs: failedNs - BEFORE_FAILURE_NS, toNs: failedNs })
    if (spans.length === 0) spans.push({ fromNs: 0, toNs: Number.MAX_SAFE_INTEGER })
    this.fromNs = Math.min(brokenRule?.sinceNs ?? Number.POSITIVE_INFINITY, ...spans.map(({ fromNs }) => fromNs))
    this.toNs = failedNs ?? Math.max(...spans.map(({ toNs }) => toNs))
    this.#spans = spans.map(({ fromNs, toNs }) => ({ fromNs, toNs: toNs + AFTERMATH_NS, room: MAX_MESSAGES_PER_OPERATION }))
  }

  /** The faults, crashes and changes of leader, after the earlier faults that were still in force. */
  get incidents(): readonly TraceStep[] {
    return [...this.#earlierFaults, ...this.#firstIncidents, ...this.#incidents.all]
  }

  /** What the nodes last reported before a rule broke, such as a lease that ended. Empty for other failures. */
  get nodeReports(): readonly TraceStep[] {
    return this.#nodeReports.all
  }

  get incidentsLeft(): number {
    return this.#incidents.left
  }

  get samples(): readonly StatusSample[] {
    return [...this.#samples.values()].sort((a, b) => a.atNs - b.atNs)
  }

  /** Empty unless every message was counted, since the counts of a sample would mislead. */
  get messageCounts(): readonly MessageCount[] {
    const counted = [...this.#counts].map(
      ([type, { sent, lost, routine }]): MessageCount => ({ type, sent, lost, ...(2 * routine > sent && { isRoutine: true }) }),
    )
    const counts = this.#totals?.map(([type, sent, lost]) => ({ type, sent, lost })) ?? (this.#areCountsExact ? counted : [])
    return counts.sort((a, b) => b.sent - a.sent)
  }

  onEvent(event: KnownEvent): void {
    const { time: atNs, text = '' } = event
    switch (event.type) {
      case 'started':
        this.isTcp = event.driver !== undefined && event.driver !== 'maelstrom'
        this.#leaderWord = event.led?.lead ?? this.#leaderWord
        break
      case 'messages':
        this.#totals = event.totals ?? this.#totals
        if (!this.isTcp) this.#addMessages(event)
        break
      case 'evidence':
        // A check may have run several times. Its last evidence about these operations counts.
        if (event.check === this.#focus.cause?.rule && event.records.some(([atUs]) => this.#isInSpan(atUs * 1e3))) this.evidence = event
        break
      case 'faces':
        for (const row of event.faces) this.#setState(atNs, row.id, stateOfRow(row))
        break
      case 'copies':
        if (event.copies.key === this.#key)
          for (const [id, value] of event.copies.held) this.#setState(atNs, id, { [copyField(this.#key)]: value })
        break
      case 'cluster':
        this.#onCluster(event)
        break
      case 'fault':
      case 'undone': {
        const kind = event.type === 'fault' ? 'fault' : 'recover'
        this.#addIncident({ atNs, kind, process: null, text: event.command ?? text })
        break
      }
      default:
        this.#onProcessEvent(event)
    }
  }

  #onProcessEvent({ type, time: atNs, text, node, event }: KnownEvent): void {
    const process = asString(node)
    if (process === null || text === undefined) return
    if ((type as string) === 'exit') this.#addIncident({ atNs, kind: 'crash', process, text })
    const step: TraceStep = { atNs, kind: 'event', process, text }
    if (/^became-(?:leader|primary)$/.test(asString(asJsonObject(event)?.type) ?? '')) {
      this.#announced = { leader: process, atNs }
      if (atNs >= this.fromNs) this.#addIncident(step)
    } else if ((type as string) === 'node' && this.#focus.brokenRule !== undefined && atNs >= this.fromNs && atNs <= this.toNs)
      this.#nodeReports.push(step)
  }

  #onCluster({ time: atNs, leader, faults }: EventOf<'cluster'>): void {
    if (faults.length === 0 && atNs < this.fromNs) this.#earlierFaults = this.#earlierFaults.filter((fault) => fault.atNs > atNs)
    if (leader === null || leader === this.#leader) return
    const isKnown = this.#leader === null || this.#announced?.leader === leader
    this.#leader = leader
    // A real server does not announce that it leads. The lab sees it at the next sample, perhaps after the last operation.
    if (isKnown || atNs < this.fromNs || atNs > this.toNs + STATUS_LAG_NS) return
    const step: TraceStep = { atNs, kind: 'event', process: leader, text: `${leader} is seen as the new ${this.#leaderWord}` }
    this.sightings.add(step)
    this.#keepIncident(step)
  }

  #addIncident(step: TraceStep): void {
    if (step.atNs >= this.fromNs && step.atNs <= this.toNs) this.#keepIncident(step)
    // After a `recover` nothing is in force, whether or not the cluster's summary has changed.
    else if (step.atNs < this.fromNs)
      this.#earlierFaults = step.text === 'recover' ? [] : [...this.#earlierFaults, step].slice(-MAX_EARLIER_FAULTS)
  }

  #keepIncident(step: TraceStep): void {
    ;(this.#firstIncidents.length < MAX_INCIDENTS ? this.#firstIncidents : this.#incidents).push(step)
  }

  #setState(atNs: number, process: EndpointId, fields: StatusSample['state']): void {
    if (atNs > this.toNs + STATUS_LAG_NS) return
    const before = this.#states.get(process)
    const state = { ...before, ...fields }
    if (JSON.stringify(before) === JSON.stringify(state)) return
    this.#states.set(process, state)
    const slice = Math.floor(((atNs - this.fromNs) * STATUS_SLICES) / Math.max(1, this.toNs - this.fromNs))
    if (atNs < this.fromNs) this.initialStates.set(process, state)
    else this.#samples.set(`${process} ${slice}`, { atNs, process, state })
  }

  #addMessages({ time, records, left }: EventOf<'messages'>): void {
    if (left > 0) this.#areCountsExact = false
    if (time >= this.fromNs && this.#lastPollNs <= this.toNs) this.unrecorded += left
    this.#lastPollNs = time
    for (const record of records) {
      const message = tracedMessageOf(record)
      if (this.#areCountsExact) this.#count(message)
      // A request of the probe just before the span may be answered within it.
      if (time >= this.fromNs && message.time < this.fromNs) this.#probeTraffic.removeFrom(record)
      if (!this.#isInSpan(message.time)) continue
      const span = this.#spans.find(({ fromNs, toNs, room }) => room > 0 && fromNs <= message.time && message.time <= toNs)
      if (span === undefined && (this.#roomBetween === 0 || !mentionsKey(message.body, this.#key))) continue
      const kept = this.#probeTraffic.removeFrom(record)
      if (kept === null) continue
      if (span === undefined) this.#roomBetween--
      else span.room--
      this.messages.push(tracedMessageOf(kept))
    }
  }

  #isInSpan(atNs: number): boolean {
    return atNs >= this.fromNs && atNs <= this.toNs + AFTERMATH_NS
  }

  #count({ type, body, fate, isRoutine }: TracedMessage): void {
    const types = type.includes('+') ? body.split('\n').map((line) => typeOfBody(line) ?? messageKind(type)) : [messageKind(type)]
    const hasAll = !type.includes('+') || type.endsWith(`+${types.length - 1}`)
    if (!hasAll || this.#counts.size >= MAX_COUNTED_TYPES) this.#areCountsExact = false
    for (const one of types) {
      const { sent = 0, lost = 0, routine = 0 } = this.#counts.get(one) ?? {}
      this.#counts.set(one, { sent: sent + 1, lost: lost + Number(fate !== 'passed'), routine: routine + Number(isRoutine === true) })
    }
  }
}

/** Reads the type of one message of a datagram, whose recorded body starts with it. */
export function typeOfBody(line: string): string | null {
  const type = /^\{"type":"([^"]*)"/.exec(line)?.[1]
  return type === undefined ? null : messageName(type)
}

export const COPY_PREFIX = 'copy of '

function copyField(key: string | null): string {
  return `${COPY_PREFIX}${key}`
}

/** The fields of a state that do not describe the node's data. */
export const ROW_FIELDS: readonly string[] = ['process', 'role', 'disk fault', 'clock fault']

function stateOfRow({ state, role, facts, disk, clock }: SampledStatusRow): StatusSample['state'] {
  return {
    process: state,
    role,
    ...Object.fromEntries(facts.map(({ name, value }) => [name, value])),
    'disk fault': disk ?? undefined,
    'clock fault': clock ?? undefined,
  } as StatusSample['state']
}
