/** Finds a request's messages with the report's search, and tells those that are surely its own from those that only may be. */
import { mentionsKey, messagesOfOperation, writtenValueOf } from '../../events/causality/operation-messages.ts'
import { mentions } from '../../events/causality/traced-message.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { RequestHop } from '../../protocol/recorded-reason.ts'
import { isObject } from '../../util/schema.ts'
import type { RecordedMessage } from './recorded-messages.ts'
import type { ChosenRequest } from './request-choice.ts'

/** The fields in which a question has its id, and in which an answer repeats it. */
const ID_FIELDS = ['id', 're', 'request', 'token', '$call', '$replyTo']
/** A client's id, alone or as the beginning of an operation's id such as `c0.12`. */
const CLIENT_ID = /\b[cl]\d+\b/g
const AT_ONCE_NS = 5e6

export interface RequestMessage extends RecordedMessage {
  /** False if it was only sent at the right time and place, and so may serve something else. */
  readonly isCertain: boolean
  /** Whether its receiver had sent one of the request's messages to its sender before. */
  readonly isReply: boolean
}

/**
 * `messages` begin somewhat before the request, so that other requests that were still under way are seen. `probeTypes` are the types
 * of messages that the health probe causes without naming itself.
 */
export function messagesOfRequest(
  request: ChosenRequest,
  messages: readonly RecordedMessage[],
  probeTypes: readonly string[] = [],
): RequestMessage[] {
  const { client, key, beginNs, endNs, outcome } = request
  const written = writtenValueOf(request)
  const clientMessages = messages.filter(({ from, isRoutine }) => isClient(from) && !isRoutine)
  const isOwnRequest = ({ from, time }: RecordedMessage): boolean => from === client && time >= beginNs
  const ownIds = new Set(clientMessages.filter(isOwnRequest).flatMap(idsOf))
  const rivals = clientMessages.filter((message) => !isOwnRequest(message) && isOpenAt(message, beginNs, messages))
  const otherClients = new Set(clientMessages.map(({ from }) => from).filter((id) => ![client, key, written.written].includes(id)))
  const namesClient = ({ body }: RecordedMessage): boolean => clientsNamedIn(body).includes(client)

  const isOfOthers = (message: RecordedMessage): boolean => {
    if (message.to === client) return ownIds.size > 0 && idsOf(message).length > 0 && !idsOf(message).some((id) => ownIds.has(id))
    // An answer with an id may name the client that wrote the value in it.
    if (message.from === client || 're' in message.fields || namesClient(message)) return false
    return mentionsKey(message.body, key) && clientsNamedIn(message.body).some((id) => otherClients.has(id))
  }
  const candidates = messages.filter((message) => message.time >= beginNs && message.time <= endNs && !isOfOthers(message))
  const mayAnswer = (question: RecordedMessage, answer: RecordedMessage): boolean => {
    if (probeTypes.includes(answer.type) && !probeTypes.includes(question.type)) return false
    return idsOf(question).length === 0 || idsOf(answer).length === 0 || sharesId(question, answer)
  }
  const operation = { client, beginNs, endNs, outcome: outcome === 'pending' ? 'info' : outcome, key, ...written } as const
  const related = messagesOfOperation(operation, candidates, { keepsRepeats: true, mayAnswer })

  const hasRivalOnKey = rivals.some(({ body }) => body === '' || mentionsKey(body, key))
  const found: RequestMessage[] = []
  const reached = new Set<EndpointId>()
  const byLink = new Map<string, RequestMessage[]>()
  for (const message of candidates) {
    const questions = (byLink.get(`${message.to} ${message.from}`) ?? []).filter(
      ({ fate, left }) => fate === 'passed' && left <= message.time,
    )
    const asked = questions.filter((question) => question.isCertain && mayAnswer(question, message))
    const relation = asked.some((question) => isOutcomeOf(question, message)) ? 'answer' : related.get(message)
    if (relation === undefined) continue
    const isAnswer = asked.some((question) => sharesId(question, message) || (relation === 'answer' && rivals.length === 0))
    const hasValue = written.written !== undefined && mentions(message.body, written.written)
    const isOnKey = (relation === 'key' || relation === 'value') && (!hasRivalOnKey || (hasValue && namesClient(message)))
    // A message to the client that has no id may be a late answer to its previous request.
    const isOwnAnswer =
      idsOf(message).some((id) => ownIds.has(id)) || (reached.has(message.from) && !rivals.some(({ from }) => from === client))
    const isNamed = relation === 'meanwhile' && namesClient(message) && !rivals.some(({ from }) => from === client)
    const isCertain = message.to === client ? isOwnAnswer : message.from === client || isAnswer || isOnKey || isNamed
    // Among other requests, what a node merely sent meanwhile is nearly always theirs.
    if (!isCertain && relation === 'meanwhile' && rivals.length > 0) continue
    if (!isCertain && probeTypes.includes(message.type) && !mayBeOwnLookup(message, found, messages)) continue
    const entry = { ...message, isCertain, isReply: questions.some(({ isReply }) => !isReply) }
    found.push(entry)
    if (message.fate === 'passed') reached.add(message.to)
    byLink.getOrInsert(`${message.from} ${message.to}`, []).push(entry)
  }
  return withEnclosedExchange(found, candidates, client)
}

/**
 * A node may serve a request with an exchange that names neither the client nor the key, as in a lookup. Such messages share an id. They
 * are the request's if they alone begin as soon as the request has arrived, and end just before the node answers.
 */
function withEnclosedExchange(found: RequestMessage[], candidates: readonly RecordedMessage[], client: EndpointId): RequestMessage[] {
  const answer = found.findLast(({ to, isCertain }) => to === client && isCertain)
  if (answer === undefined) return found
  const node = answer.from
  const arrivals = found.filter(({ from, to, fate }) => from === client && to === node && fate === 'passed')
  const follows = (earlierNs: number, laterNs: number): boolean => earlierNs <= laterNs && laterNs - earlierNs < AT_ONCE_NS
  const ofNode = candidates.filter(
    ({ from, to, isRoutine }) => !isRoutine && (from === node ? !isClient(to) : to === node && !isClient(from)),
  )
  const byId = Map.groupBy(
    ofNode.filter((message) => idsOf(message).length > 0),
    (message) => idsOf(message).join(),
  )
  const [exchange, ...others] = [...byId.values()].filter((messages) => {
    const [first] = messages
    const isBegun = first?.from === node && arrivals.some(({ left }) => follows(left, first.time))
    return isBegun && messages.some(({ to, fate, left }) => to === node && fate === 'passed' && follows(left, answer.time))
  })
  if (exchange === undefined || others.length > 0) return found
  const isInExchange = (entry: RequestMessage): boolean =>
    exchange.some(({ from, to, time, body }) => from === entry.from && to === entry.to && time === entry.time && body === entry.body)
  const own = exchange.map((message) => ({ ...message, isCertain: true, isReply: message.to === node }))
  // Once the exchange is known, what was only sent meanwhile is not the request's.
  return [...found.filter((entry) => entry.isCertain && !isInExchange(entry)), ...own].sort((a, b) => a.time - b.time)
}

/**
 * Of the messages that the health probe causes all the time, only one exchange is likely to be the request's: the question that a node
 * sends as soon as the request has arrived, and the answer to it.
 */
function mayBeOwnLookup(message: RecordedMessage, found: readonly RequestMessage[], all: readonly RecordedMessage[]): boolean {
  const isQuestionOf = (earlier: RecordedMessage): boolean =>
    earlier.from === message.to && earlier.to === message.from && earlier.time <= message.time && sharesId(earlier, message)
  if (found.some(isQuestionOf)) return true
  const [request, ...later] = found
  if (request?.to !== message.from || later.length > 0) return false
  return message.time - request.left < AT_ONCE_NS && !all.some(isQuestionOf)
}

/** Whether a client's message had got no answer by that time. One that is sent later has not. */
function isOpenAt({ from, to, time, fate }: RecordedMessage, atNs: number, messages: readonly RecordedMessage[]): boolean {
  if (fate !== 'passed') return false
  return time >= atNs || !messages.some((answer) => answer.from === to && answer.to === from && answer.time >= time && answer.time <= atNs)
}

/**
 * Returns the messages with which the client asked for the request to be served. If these have an id, one without is a side question,
 * such as that for a newer shard map, which gets no answer while there is none.
 */
export function attemptsOf(client: EndpointId, messages: readonly RequestMessage[]): RequestMessage[] {
  const sent = messages.filter(({ from }) => from === client)
  const hasId = (message: RequestMessage): boolean => idsOf(message).length > 0
  // A message whose contents were not recorded may have had an id.
  return sent.some(hasId) ? sent.filter((message) => hasId(message) || message.body === '') : sent
}

/** Returns the messages in which the servers passed the request on, for the reasons that name such a message instead of the client. */
export function hopsOf(messages: readonly RequestMessage[]): RequestHop[] {
  const questions = messages.filter(({ from, isCertain }) => isCertain && !isClient(from))
  return questions.map((message) => ({ from: message.from, to: message.to, ids: idsOf(message) }))
}

/** A node that takes over a request acknowledges it at once, and reports the outcome later in a call that repeats the request's token. */
function isOutcomeOf(question: RequestMessage, { fields }: RecordedMessage): boolean {
  return typeof fields.token === 'string' && fields.token === question.fields.token
}

export function idsOf({ fields }: RecordedMessage): string[] {
  // The default client of a user's protocol has the id inside `op`.
  const values = [...ID_FIELDS.map((name) => fields[name]), isObject(fields.op) ? fields.op.id : undefined]
  return values.filter((value) => typeof value === 'string' || typeof value === 'number').map(String)
}

function sharesId(a: RecordedMessage, b: RecordedMessage): boolean {
  return idsOf(a).some((id) => idsOf(b).includes(id))
}

function clientsNamedIn(body: string): readonly EndpointId[] {
  return body.match(CLIENT_ID) ?? []
}
