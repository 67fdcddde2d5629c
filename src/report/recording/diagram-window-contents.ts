/** Collects the messages, operations and log events inside each selected time window, and samples them down to what a diagram can show. */
import { messageKind } from '../../events/causality/message-kind.ts'
import { ProbeTraffic } from '../../events/causality/probe-traffic.ts'
import type { EventOf, MessageRecord } from '../../events/event-types.ts'
import { compareIds, isService } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { LogEvent, ShownOperation, TimeWindow, WindowDetail } from './model.ts'

/** Maximum number of messages or operations buffered per window before sampling. */
const MAX_BUFFERED = 20_000
const MAX_LOG_EVENTS = 200
/** Maximum client lanes per window, not counting clients involved in a violation. */
const MAX_CLIENTS = 8
const MAX_NODES = 25

export interface WindowBudget {
  readonly messages: number
  readonly operations: number
}

export class WindowCollector {
  readonly window: TimeWindow
  readonly #budget: WindowBudget
  readonly #byType = new Map<string, MessageRecord[]>()
  readonly #counts = new Map<string, number>()
  readonly #operations: ShownOperation[] = []
  readonly #witnessOperations: ShownOperation[] = []
  readonly #logEvents: LogEvent[] = []
  readonly #probeTraffic = new ProbeTraffic()
  #logEventsDropped = 0
  #operationsDropped = 0
  #unrecorded = 0
  #buffered = 0

  constructor(window: TimeWindow, budget: WindowBudget) {
    this.window = window
    this.#budget = budget
  }

  addMessages({ time: atNs, records, left }: EventOf<'messages'>): void {
    const { fromNs, toNs } = this.window
    const firstNs = (records[0]?.[0] ?? atNs / 1e3) * 1e3
    if (firstNs > toNs || atNs < fromNs) return
    this.#unrecorded += left
    for (const record of records) {
      const kept = this.#probeTraffic.removeFrom(record)
      if (kept !== null && kept[0] * 1e3 >= fromNs && kept[0] * 1e3 <= toNs) this.#addRecord(kept)
    }
  }

  addLogEvent(event: LogEvent): void {
    if (event.atNs < this.window.fromNs || event.atNs > this.window.toNs) return
    if (this.#logEvents.length < MAX_LOG_EVENTS) this.#logEvents.push(event)
    else this.#logEventsDropped += 1
  }

  addOperation(operation: ShownOperation, isWitness: boolean): void {
    const { fromNs, toNs } = this.window
    if (operation.beginNs > toNs || (operation.endNs ?? Number.POSITIVE_INFINITY) < fromNs) return
    if (isWitness) this.#witnessOperations.push(operation)
    else if (this.#operations.length < MAX_BUFFERED) this.#operations.push(operation)
    else this.#operationsDropped += 1
  }

  /**
   * Builds the diagram data for this time window. It first chooses which nodes of `ids` to draw, since only their messages can be shown.
   */
  finish(ids: readonly EndpointId[]): WindowDetail {
    const first = this.#witnessOperations.map(({ client }) => client)
    const sampled = sampleByClient(this.#operations, first, this.#budget.operations)
    const operations = [...this.#witnessOperations, ...sampled].sort((a, b) => a.beginNs - b.beginNs)
    const nodes = this.#selectNodes(ids)
    const endpoints = [...this.#byType.values()].flat().flatMap(([, from, to]) => [from, to])
    const services = [...new Set(endpoints.filter(isService))].sort(compareIds).slice(0, MAX_NODES)
    const lanes = new Set([...nodes, ...services, ...operations.map(({ client }) => client)])
    const between = [...this.#byType].map(([type, all]) => [type, all.filter(([, from, to]) => lanes.has(from) && lanes.has(to))] as const)
    return {
      window: this.window,
      nodes,
      messages: sampleByType(new Map(between), this.#budget.messages).sort((a, b) => a[0] - b[0]),
      messageCounts: new Map([...this.#counts].sort(([, a], [, b]) => a - b)),
      unrecorded: this.#unrecorded,
      operations,
      operationsLeft: this.#operationsDropped + this.#operations.length - sampled.length,
      told: this.#logEvents,
      toldLeft: this.#logEventsDropped,
    }
  }

  /**
   * Chooses the nodes to draw: first those mentioned in the reasons for showing this window, then the busiest. Keeps the order of `ids`.
   */
  #selectNodes(ids: readonly EndpointId[]): readonly EndpointId[] {
    if (ids.length <= MAX_NODES) return ids
    const named = new Set(this.window.reasons.join(' ').split(/\W+/))
    const counts = new Map<EndpointId, number>()
    for (const [, from, to] of [...this.#byType.values()].flat()) for (const id of [from, to]) counts.set(id, (counts.get(id) ?? 0) + 1)
    const weight = (id: EndpointId): number => (named.has(id) ? MAX_BUFFERED : 0) + (counts.get(id) ?? 0)
    const chosen = new Set([...ids].sort((a, b) => weight(b) - weight(a)).slice(0, MAX_NODES))
    return ids.filter((id) => chosen.has(id))
  }

  #addRecord(record: MessageRecord): void {
    const type = recordKind(record)
    this.#counts.set(type, (this.#counts.get(type) ?? 0) + 1)
    if (this.#buffered >= MAX_BUFFERED) return
    this.#buffered += 1
    this.#byType.getOrInsert(type, []).push(record)
  }
}

/** Returns the type of a datagram's first message, without the count of further messages: `append+2` gives `append`. */
export function recordKind([, , , type]: MessageRecord): string {
  return messageKind(type) || '?'
}

export function isDropped([, , , , fate]: MessageRecord): boolean {
  return fate !== 'passed'
}

/**
 * Samples up to `limit` messages. Each message type gets an equal share, and the rarest is served first, because rare messages (votes among
 * heartbeats) tell the most. Within a type, messages that the network dropped get up to half of the share, and the sample is spread evenly
 * over time.
 */
export function sampleByType(byType: ReadonlyMap<string, readonly MessageRecord[]>, limit: number): MessageRecord[] {
  const selected: MessageRecord[] = []
  const types = [...byType.values()].sort((a, b) => a.length - b.length)
  for (const [at, records] of types.entries()) {
    const share = Math.max(1, Math.floor((limit - selected.length) / (types.length - at)))
    selected.push(...sampleRecords(records, share))
  }
  return selected
}

/**
 * Reduces the number of operations by omitting whole clients, since a client with some operations missing would seem to pause. Clients in
 * `first` are always kept.
 */
export function sampleByClient(operations: readonly ShownOperation[], first: readonly string[], limit: number): readonly ShownOperation[] {
  const clients = [...new Set([...first, ...operations.map(({ client }) => client).sort(compareIds)])]
  const selected: ShownOperation[] = []
  let lanes = 0
  for (const client of clients) {
    const ofClient = operations.filter((operation) => operation.client === client)
    const needed = first.includes(client)
    if (!needed && (lanes >= MAX_CLIENTS || (selected.length > 0 && selected.length + ofClient.length > limit))) continue
    if (!needed) lanes += 1
    selected.push(...sampleEvenly(ofClient, limit))
  }
  return selected
}

function sampleRecords(records: readonly MessageRecord[], limit: number): readonly MessageRecord[] {
  if (records.length <= limit) return records
  const dropped = sampleEvenly(records.filter(isDropped), Math.ceil(limit / 2))
  const passed = records.filter((record) => !isDropped(record))
  return [...dropped, ...sampleEvenly(passed, limit - dropped.length)]
}

function sampleEvenly<T>(all: readonly T[], limit: number): readonly T[] {
  if (all.length <= limit) return all
  return Array.from({ length: limit }, (_, i) => all[Math.floor((i * all.length) / limit)]).filter((one) => one !== undefined)
}
