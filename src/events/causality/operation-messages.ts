/** Finds the messages that carry one operation of a real run, by causality and by the operation's key and value. */
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { mentions, type TracedMessage } from './traced-message.ts'
import { spreadOf } from './value-path.ts'

/** A node may pass a write on after it has replied. An operation without an end is also followed for this long. */
export const AFTERMATH_NS = 1e9
/** An acknowledgement that comes this long after its operation has ended still belongs to it. */
const LATE_ANSWER_NS = 20e6

/** The history may stamp an invocation up to this long after its request has left. */
export const EARLY_REQUEST_NS = 20e6

export interface TracedOperation {
  readonly client: EndpointId
  readonly beginNs: number
  readonly endNs: number | null
  readonly outcome: 'ok' | 'fail' | 'info'
  readonly key: string | null
  /** The value that it writes, if that is a single string or number. */
  readonly written?: string | number
}

/** Why a message belongs to an operation, the strongest reason first. A `detour` is a client's redirect, retry or lookup. */
export const RELATIONS = ['client', 'value', 'key', 'answer', 'meanwhile', 'detour'] as const
export type Relation = (typeof RELATIONS)[number]

export interface SearchOptions<Message> {
  /** Whether to return the repeated messages on a link too. */
  readonly keepsRepeats?: boolean
  /** Rules out a later message of a question's receiver as its answer, as when the two have different ids. */
  readonly mayAnswer?: (question: Message, message: Message) => boolean
}

export function writtenValueOf({ f, value }: { readonly f: string; readonly value: unknown }): Pick<TracedOperation, 'written'> {
  const written: unknown = f === 'cas' && Array.isArray(value) ? value[1] : value
  return typeof written === 'string' || typeof written === 'number' ? { written } : {}
}

/** Returns when the operation began: at its invocation, or at an unanswered request just before it if the client sent none afterwards. */
export function firstRequestNs({ client, beginNs, endNs }: TracedOperation, messages: readonly TracedMessage[]): number {
  const own = messages.filter(({ from, to }) => from === client || to === client)
  if (own.some(({ from, time }) => from === client && time >= beginNs && time <= (endNs ?? beginNs + AFTERMATH_NS))) return beginNs
  const request = own.findLast(({ time }) => time < beginNs)
  return request?.from === client && beginNs - request.time <= EARLY_REQUEST_NS ? request.time : beginNs
}

/** The history has a key as a string even if messages have it as a number. */
export function mentionsKey(body: string, key: string | null): boolean {
  if (key === null) return false
  return (
    mentions(body, key) ||
    (/^\d+$/.test(key) &&
      body
        .replaceAll(' ', '')
        .match(/"key":\d+/g)
        ?.includes(`"key":${key}`) === true)
  )
}

/**
 * Returns the operation's messages among `messages`, which are in the order of their sending. They are the client's own, those that first
 * bring the written value to a server, those about the key, and the answers to these. If no body tells, they are what the servers
 * that the request had reached sent meanwhile. Of repeated messages on one link, only the first is returned.
 */
export function messagesOfOperation<Message extends TracedMessage>(
  operation: TracedOperation,
  messages: readonly Message[],
  { keepsRepeats = false, mayAnswer = () => true }: SearchOptions<Message> = {},
): Map<TracedMessage, Relation> {
  const withoutRepeats = (all: readonly TracedMessage[]): readonly TracedMessage[] => (keepsRepeats ? all : firstOnEachLink(all))
  const { client, key, written } = operation
  const beginNs = firstRequestNs(operation, messages)
  const endNs = operation.endNs ?? beginNs + AFTERMATH_NS
  const later = messages.filter(({ time }) => time >= beginNs)
  const during = later.filter(({ time }) => time <= endNs + LATE_ANSWER_NS)
  const own = during.filter(({ from, to, time, isRoutine }) => time <= endNs && !isRoutine && (from === client || to === client))
  const requests = own.filter(({ from }) => from === client)
  const related = new Map<TracedMessage, Relation>()
  const reply = own.findLast(({ to, fate }) => to === client && fate === 'passed' && operation.outcome !== 'info')
  const request = requests.findLast(({ to, time, fate }) => to === reply?.from && time <= reply.time && fate === 'passed')
  for (const message of reply === undefined || request === undefined ? withoutRepeats(own) : [request, reply])
    related.set(message, 'client')

  if (written !== undefined) {
    const carries = ({ body }: TracedMessage): boolean => mentions(body, written) && (key === null || mentionsKey(body, key))
    const { firstDelivery, drops } = spreadOf([...requests, ...later.filter(({ from }) => !isClient(from))].filter(carries))
    for (const message of [...firstDelivery.values(), ...drops.flatMap((sends) => sends.slice(0, 1))])
      if (!related.has(message)) related.set(message, 'value')
  }
  const between = during.filter(({ from, to }) => !isClient(from) && !isClient(to))
  const onKey = causedBy(requests, between, (message) => message.time <= endNs && mentionsKey(message.body, key))
  for (const message of withoutRepeats(onKey)) if (!related.has(message)) related.set(message, 'key')
  const asked = between.filter((message) => related.has(message))
  const answered = new Set<TracedMessage>()
  for (const question of asked) {
    if (question.fate !== 'passed' || answered.has(question)) continue
    const answer = between.find((message) => {
      const { from, to, time, isRoutine } = message
      return !isRoutine && from === question.to && to === question.from && time >= question.left && mayAnswer(question, message)
    })
    if (answer === undefined) continue
    answered.add(answer)
    if (!related.has(answer)) related.set(answer, 'answer')
  }
  if (asked.length === 0)
    for (const message of withoutRepeats(causedBy(requests, between, ({ time, isRoutine }) => time <= endNs && !isRoutine)))
      related.set(message, 'meanwhile')
  for (const message of withoutRepeats(own)) if (!related.has(message)) related.set(message, 'detour')
  return related
}

/** Returns the wanted messages that a chain of wanted messages links to one of the requests. */
function causedBy(
  requests: readonly TracedMessage[],
  messages: readonly TracedMessage[],
  isWanted: (message: TracedMessage) => boolean,
): TracedMessage[] {
  const reachedNs = new Map<EndpointId, number>()
  const deliver = ({ to, left, fate }: TracedMessage): void => {
    if (fate === 'passed') reachedNs.set(to, Math.min(left, reachedNs.get(to) ?? left))
  }
  requests.forEach(deliver)
  return messages.filter((message) => {
    if ((reachedNs.get(message.from) ?? Number.POSITIVE_INFINITY) > message.time || !isWanted(message)) return false
    deliver(message)
    return true
  })
}

function firstOnEachLink(messages: readonly TracedMessage[]): TracedMessage[] {
  const seen = new Set<string>()
  return messages.filter(({ from, to, type, fate }) => seen.size < seen.add(`${from} ${to} ${type} ${fate}`).size)
}
