/** Chooses the messages that the first screen shows at once, and those that it keeps hidden until asked for. */

import { messagesOfOperation, RELATIONS, type Relation } from '../../../events/causality/operation-messages.ts'
import { type TracedMessage, tracedMessageOf } from '../../../events/causality/traced-message.ts'
import { isClient } from '../../../protocol/endpoint-ids.ts'
import { isIncarnationRefusal } from '../../../protocol/message-display.ts'
import { parseJsonObject } from '../../../util/io/json-lines.ts'
import type { Focus } from './focus.ts'
import { BEFORE_FAILURE_NS, type FocusEvents } from './focus-events.ts'

export const MAX_SHOWN_MESSAGES = 32
/** More messages than this would push the nodes' reports and the faults off the first screen, and are all hidden. */
const MAX_MESSAGES_BESIDE_REPORTS = 6

export interface SelectedMessages {
  readonly shown: readonly TracedMessage[]
  readonly hidden: readonly TracedMessage[]
  /** The time of the last step to draw. */
  readonly untilNs: number
}

export function selectMessages(focus: Focus, events: FocusEvents, maxHidden: number): SelectedMessages {
  const all = events.messages.toSorted((a, b) => a.time - b.time)
  if (focus.cause === null) return firstMessages(all, events, maxHidden)
  const inSpan = all.filter(({ time }) => time <= events.toNs)
  const related = relatedMessages(focus, withoutHandshakes(inSpan))
  const chosen = events.evidence?.records.map(tracedMessageOf) ?? [...strongestOf(related), ...lastMessages(focus, inSpan, related)]
  const shown = events.nodeReports.length > 0 && chosen.length > MAX_MESSAGES_BESIDE_REPORTS ? [] : chosen
  const shownIds = new Set(shown.map(identityOf))
  const others = inSpan.filter((message) => !shownIds.has(identityOf(message)))
  // The hidden messages that are kept are those of the operations, and then those nearest in time to an operation.
  const distanceNs = (message: TracedMessage): number =>
    related.has(message)
      ? -1
      : Math.min(events.toNs - message.time, ...focus.operations.map(({ beginNs }) => Math.abs(message.time - beginNs)))
  const nearest = others.map((message) => ({ message, ns: distanceNs(message) })).sort((a, b) => a.ns - b.ns)
  return { shown, hidden: nearest.slice(0, maxHidden).map(({ message }) => message), untilNs: Number.POSITIVE_INFINITY }
}

function firstMessages(all: readonly TracedMessage[], { toNs }: FocusEvents, maxHidden: number): SelectedMessages {
  const notable = withoutHandshakes(all).filter(({ isRoutine }) => !isRoutine)
  const shown = notable.slice(0, MAX_SHOWN_MESSAGES)
  const untilNs = notable[MAX_SHOWN_MESSAGES]?.time ?? Math.max(toNs, ...shown.map(({ left }) => left))
  const hidden = all.filter((message) => message.time < untilNs && !shown.includes(message))
  return { shown, hidden: hidden.slice(0, maxHidden), untilNs }
}

/** A client's first write to a node only learns the node's incarnation, and is then sent again. That exchange explains nothing. */
function withoutHandshakes(messages: readonly TracedMessage[]): readonly TracedMessage[] {
  const handshakes = new Set<TracedMessage | undefined>()
  for (const refusal of messages.filter(endsHandshake)) {
    const request = messages.findLast(({ from, to, left }) => from === refusal.to && to === refusal.from && left <= refusal.time)
    handshakes.add(refusal).add(request)
  }
  return messages.filter((message) => !handshakes.has(message))
}

function endsHandshake({ to, type, body, fate }: TracedMessage): boolean {
  return isClient(to) && fate === 'passed' && isIncarnationRefusal({ type, code: parseJsonObject(body)?.code })
}

function relatedMessages({ operations }: Focus, messages: readonly TracedMessage[]): ReadonlyMap<TracedMessage, Relation> {
  const related = new Map<TracedMessage, Relation>()
  for (const operation of operations) {
    for (const [message, relation] of messagesOfOperation(operation, messages)) {
      const known = related.get(message)
      if (known === undefined || RELATIONS.indexOf(relation) < RELATIONS.indexOf(known)) related.set(message, relation)
    }
  }
  return related
}

/** Takes whole classes of messages while they fit, since a class with gaps would suggest that messages were never sent. */
function strongestOf(related: ReadonlyMap<TracedMessage, Relation>): TracedMessage[] {
  const shown: TracedMessage[] = []
  for (const wanted of RELATIONS) {
    const messages = [...related].flatMap(([message, relation]) => (relation === wanted ? [message] : []))
    const limit = wanted === 'client' || wanted === 'value' ? 2 * MAX_SHOWN_MESSAGES : MAX_SHOWN_MESSAGES
    if (shown.length + messages.length > limit) return shown.length > 0 ? shown : messages.slice(-limit)
    shown.push(...messages)
  }
  return shown
}

/** Returns the last messages between servers before a failure that no operation proves, such as the votes before a second leader. */
function lastMessages(
  { failedNs, showsUnserved }: Focus,
  messages: readonly TracedMessage[],
  related: ReadonlyMap<TracedMessage, Relation>,
): TracedMessage[] {
  const room = MAX_SHOWN_MESSAGES / 2 - related.size
  if (failedNs === null || showsUnserved || room <= 0) return []
  const isNotable = ({ time, from, to, isRoutine }: TracedMessage): boolean =>
    time >= failedNs - BEFORE_FAILURE_NS && !isRoutine && !isClient(from) && !isClient(to)
  return messages.filter((message) => isNotable(message) && !related.has(message)).slice(-room)
}

function identityOf({ time, from, to, type }: TracedMessage): string {
  return `${time} ${from} ${to} ${type}`
}
