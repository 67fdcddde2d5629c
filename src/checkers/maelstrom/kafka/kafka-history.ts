/** Reads the sends, polls and assigns of a kafka history, and rebuilds each key's log from the offsets that they report. */
import { BadHistory } from '../../../history/bad-history-error.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { canonicalKey, isInteger, isList, isObject, type Json, numberText } from '../../../util/exact-json.ts'
import { completionLine } from '../../operation-helpers.ts'

/** A message of one key, with every operation that sent it. The generator sends each message once; a user may repeat one. */
export interface Message {
  readonly value: Json
  readonly sends: HistoryOperation[]
  firstPoll: HistoryOperation | null
}

/** An occupied offset of a log. */
interface Slot {
  readonly offset: bigint
  /** The slot's position among the log's occupied offsets. Unlike offsets, indexes have no holes. */
  index: number
  /** One entry for each distinct message that was reported here. */
  readonly entries: LogEntry[]
}

/** One operation's claim that a message is at an offset. */
export interface LogEntry {
  readonly log: KeyLog
  readonly slot: Slot
  readonly offset: bigint
  readonly message: Message
  readonly operation: HistoryOperation
}

export interface KeyLog {
  readonly key: string
  /** The messages by value, and the slots by offset. Both are keyed by `identityOf`. */
  readonly messages: Map<number | string, Message>
  readonly slots: Map<number | string, Slot>
  /** The first entry of each slot, by index. */
  readonly ordered: LogEntry[]
}

/** An acknowledged operation. A poll has a list for each key in its reply, which may be empty. */
export type KafkaOperation =
  | { readonly f: 'send'; readonly operation: HistoryOperation; readonly entry: LogEntry }
  | { readonly f: 'poll'; readonly operation: HistoryOperation; readonly lists: ReadonlyMap<string, readonly LogEntry[]> }
  | { readonly f: 'assign'; readonly operation: HistoryOperation; readonly keys: ReadonlySet<string> }

export interface KafkaHistory {
  /** Every operation, whatever its outcome, in the order of invocation. */
  readonly operations: readonly HistoryOperation[]
  /** The acknowledged operations, in the order of invocation. */
  readonly acknowledged: readonly KafkaOperation[]
  readonly sends: readonly LogEntry[]
  readonly logs: ReadonlyMap<string, KeyLog>
}

export function readKafkaHistory(operations: readonly HistoryOperation[]): KafkaHistory {
  const logs = new Map<string, KeyLog>()
  const logOf = (key: string): KeyLog => logs.getOrInsertComputed(key, () => ({ key, messages: new Map(), slots: new Map(), ordered: [] }))
  const acknowledged: KafkaOperation[] = []
  for (const operation of operations) {
    const read = operation.f === 'send' ? readSend(operation, logOf) : operation.outcome === 'ok' ? readConsumer(operation, logOf) : null
    if (read !== null) acknowledged.push(read)
  }
  for (const log of logs.values()) {
    for (const { entries } of log.slots.values()) if (entries[0] !== undefined) log.ordered.push(entries[0])
    log.ordered.sort((a, b) => (a.offset < b.offset ? -1 : 1))
    for (const [index, { slot }] of log.ordered.entries()) slot.index = index
  }
  return { operations, acknowledged, logs, sends: acknowledged.flatMap((one) => (one.f === 'send' ? [one.entry] : [])) }
}

export function indexOf({ slot }: LogEntry): number {
  return slot.index
}

export function parseOffset(value: Json | undefined, operation: HistoryOperation): bigint {
  if (!isInteger(value)) throw new BadHistory(completionLine(operation), 'an offset must be an integer')
  return BigInt(numberText(value) ?? (value as number))
}

/** A send is invoked as `[["send", KEY, MESSAGE]]`, and acknowledged as `[["send", KEY, [OFFSET, MESSAGE]]]`. */
function readSend(operation: HistoryOperation, logOf: (key: string) => KeyLog): KafkaOperation | null {
  const [, key, value = null] = listOf(listOf(operation.invoke.value, operation)[0], operation)
  const log = logOf(String(key))
  const message = messageOf(log, value)
  message.sends.push(operation)
  if (operation.outcome !== 'ok') return null
  const [, , pair] = listOf(listOf(operation.completion?.value, operation)[0], operation)
  return { f: 'send', operation, entry: addEntry(log, listOf(pair, operation)[0], message, operation) }
}

/** An assign's value is a list of keys. A poll is acknowledged as `[["poll", {KEY: [[OFFSET, MESSAGE], …]}]]`. */
function readConsumer(operation: HistoryOperation, logOf: (key: string) => KeyLog): KafkaOperation | null {
  if (operation.f === 'assign') return { f: 'assign', operation, keys: new Set(listOf(operation.invoke.value, operation).map(String)) }
  if (operation.f !== 'poll') return null
  const [, polled] = listOf(listOf(operation.completion?.value, operation)[0], operation)
  if (!isObject(polled)) throw new BadHistory(completionLine(operation), 'a poll must answer with the messages of each key')
  const lists = new Map<string, LogEntry[]>()
  for (const [key, pairs] of Object.entries(polled)) {
    const log = logOf(key)
    const entries = listOf(pairs ?? [], operation).map((pair) => {
      const [offset, value = null] = listOf(pair, operation)
      const message = messageOf(log, value)
      if (message.firstPoll === null || operation.end < message.firstPoll.end) message.firstPoll = operation
      return addEntry(log, offset, message, operation)
    })
    lists.set(key, entries)
  }
  return { f: 'poll', operation, lists }
}

/** Returns a map key for a value. Nearly all offsets and messages are plain numbers, which need no conversion to text. */
function identityOf(value: Json): number | string {
  return typeof value === 'number' ? value : canonicalKey(value)
}

function messageOf(log: KeyLog, value: Json): Message {
  return log.messages.getOrInsertComputed(identityOf(value), () => ({ value, sends: [], firstPoll: null }))
}

/** The most messages kept for one offset. Two prove the conflict, and a node that gives every message offset 0 must not cost more. */
const MAX_MESSAGES_PER_OFFSET = 8

function addEntry(log: KeyLog, offset: Json | undefined, message: Message, operation: HistoryOperation): LogEntry {
  const identity = identityOf(offset ?? null)
  const slot = log.slots.getOrInsertComputed(identity, () => ({ offset: parseOffset(offset, operation), index: -1, entries: [] }))
  const entry = { log, slot, offset: slot.offset, message, operation }
  const others = slot.entries
  if (others.length < MAX_MESSAGES_PER_OFFSET && !others.some((other) => other.message === message)) others.push(entry)
  return entry
}

function listOf(value: unknown, operation: HistoryOperation): readonly Json[] {
  const json = value as Json | undefined
  if (!isList(json))
    throw new BadHistory(
      completionLine(operation),
      `the value of this ${operation.f} does not have the format that the kafka workload requires`,
    )
  return json
}
