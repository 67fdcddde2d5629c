/** Reads from a history the watches with their events, and the writes that can explain an event. */
import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { WATCH, type WatchEvent, type WatchMessage } from '../../models/watches.ts'
import { completionLine } from '../operation-helpers.ts'

/** What lies between a message of a watch and the event before it. `unknown` is a `watch` whose answer, and thus events, may be lost. */
export type Break = 'none' | 'resumed' | 'unknown'

export interface Delivery {
  readonly event: WatchEvent
  /** The response that held the event, as an identity. */
  readonly list: readonly WatchEvent[]
  readonly operation: HistoryOperation
  readonly after: Break
}

/** One client's watch of one prefix, from its `start` over all resumptions. */
export interface RecordedWatch {
  readonly prefix: string
  readonly start: number
  readonly opening: HistoryOperation
  readonly deliveries: Delivery[]
  /** The operations whose answers continue the watch. */
  readonly responses: HistoryOperation[]
  compaction: { readonly revision: number; readonly operation: HistoryOperation } | null
  /** The break since the last event. */
  pendingBreak: Break
}

/** Throws BadHistory for an answer that is no list of watch messages, or that continues a watch that has not begun. */
export function recordedWatches(operations: readonly HistoryOperation[]): RecordedWatch[] {
  const watches: RecordedWatch[] = []
  const current = new Map<string, RecordedWatch>()
  for (const operation of operations) {
    if (operation.f !== WATCH || operation.outcome === 'fail') continue
    const { client, process } = operation.invoke
    const prefix = operation.key ?? ''
    const name = JSON.stringify([client ?? process, prefix])
    let watch = current.get(name)
    if (operation.outcome === 'info' && watch !== undefined) watch.pendingBreak = 'unknown'
    for (const message of operation.outcome === 'ok' ? messagesOf(operation) : []) {
      if ('start' in message) {
        watch = { prefix, start: message.start, opening: operation, deliveries: [], responses: [], compaction: null, pendingBreak: 'none' }
        watches.push(watch)
        current.set(name, watch)
      } else if (watch === undefined || watch.compaction !== null)
        throw new BadHistory(completionLine(operation), 'this watch has not begun: its first message must be like {"start":5}')
      else addMessage(watch, message, operation)
    }
  }
  return watches
}

/** Returns the first revision that a watch has not passed. */
export function nextRevisionOf({ deliveries, start }: RecordedWatch): number {
  return (deliveries.at(-1)?.event.revision ?? start - 1) + 1
}

function addMessage(watch: RecordedWatch, message: WatchMessage, operation: HistoryOperation): void {
  watch.responses.push(operation)
  if ('compacted' in message) watch.compaction = { revision: message.compacted, operation }
  if ('resumed' in message && watch.pendingBreak === 'none') watch.pendingBreak = 'resumed'
  if (!('events' in message)) return
  for (const event of message.events) {
    watch.deliveries.push({ event, list: message.events, operation, after: watch.pendingBreak })
    watch.pendingBreak = 'none'
  }
}

function messagesOf(operation: HistoryOperation): readonly WatchMessage[] {
  const value = operation.completion?.value
  if (Array.isArray(value) && value.every(isMessage)) return value
  const example = '[{"start":5},{"events":[{"revision":5,"key":"a","value":"1"}]},{"resumed":"n2"},{"compacted":9}]'
  throw new BadHistory(completionLine(operation), `watch must return a list of messages, like ${example}`)
}

function isMessage(message: unknown): message is WatchMessage {
  if (typeof message !== 'object' || message === null || Object.keys(message).length !== 1) return false
  const { start, compacted, resumed, events } = message as Readonly<Record<string, unknown>>
  return Number.isSafeInteger(start ?? compacted) || typeof resumed === 'string' || (Array.isArray(events) && events.every(isEvent))
}

function isEvent(event: unknown): boolean {
  const { revision, key, value } = (event ?? {}) as Readonly<Record<string, unknown>>
  return Number.isSafeInteger(revision) && typeof key === 'string' && (value === null || typeof value === 'string')
}

export interface RecordedWrite {
  readonly key: string
  /** The key's new value; undefined if the history does not tell it, as for an `add` without an answer. */
  readonly value: string | null | undefined
  /** The revision that the write was acknowledged with; 0 if it changed nothing. */
  readonly revision: number | undefined
  readonly operation: HistoryOperation
}

const WRITES: readonly string[] = ['put', 'write', 'del', 'cas', 'add', 'mul', 'append']

/** Returns the writes that took effect or may have, in the order of their invocations. */
export function recordedWrites(operations: readonly HistoryOperation[]): RecordedWrite[] {
  return operations.flatMap((operation) => {
    const { f, key, outcome, completion } = operation
    if (key === null || outcome === 'fail' || !WRITES.includes(f)) return []
    const revision = outcome === 'ok' ? completion?.facts?.revision : undefined
    const value = newValueOf(operation)
    return [{ key, value: value == null ? value : String(value), revision: typeof revision === 'number' ? revision : undefined, operation }]
  })
}

function newValueOf({ f, outcome, invoke, completion }: HistoryOperation): unknown {
  if (f === 'del') return null
  if (f === 'put' || f === 'write') return invoke.value
  if (f === 'cas') return Array.isArray(invoke.value) ? invoke.value[1] : undefined
  return outcome === 'ok' ? (completion?.value ?? undefined) : undefined
}
