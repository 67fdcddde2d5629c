/** Divides a request's time among the links and the processes, along the chain of its messages that led to its end. */
import type { TimeSpan } from '../../network/types.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { TimedReason } from '../../protocol/recorded-reason.ts'
import type { FaultPeriod } from '../run/fault-periods.ts'
import { faultsOfNode } from './message-fate.ts'
import type { ChosenRequest } from './request-choice.ts'
import { attemptsOf, idsOf, type RequestMessage } from './request-messages.ts'
import { formatSpan, listIds } from './wording.ts'

/** A shorter wait needs no explanation. */
export const NOTICEABLE_NS = 20e6
/** A smaller share of the time is not named. */
const MIN_SHARE = 0.1

export interface TimeShare {
  /**
   * `distance`: between zones. `network`: on links otherwise. `node`: between the message that a node acted on and its next, or while it said that it waits.
   * `answer`: the client waited for one. `retry`: it had got one, such as a refusal, and asked again later. `pause`: any other time in the client.
   */
  readonly kind: 'distance' | 'network' | 'node' | 'answer' | 'retry' | 'pause'
  /** The node, or those whose answer the client waited for. */
  readonly nodes: readonly EndpointId[]
  readonly ns: number
  /** The processes that `nodes` had asked, and whose reply is not among the request's messages by then. */
  readonly missed: readonly EndpointId[]
}

/** Returns shares that add up to the request's duration, the largest first. */
export function divideTime(
  { client, beginNs, endNs }: ChosenRequest,
  all: readonly RequestMessage[],
  reasons: readonly TimedReason[] = [],
): TimeShare[] {
  const messages = all.filter(({ isCertain }) => isCertain)
  const arrivals = withoutNotices(firstArrivals(messages), client).sort((a, b) => a.left - b.left)
  const attempts = attemptsOf(client, messages)
  const shares = new Map<string, TimeShare>()
  const add = (kind: TimeShare['kind'], nodes: readonly EndpointId[], ns: number, missed: readonly EndpointId[] = []): void => {
    if (ns === 0) return
    const key = kind === 'node' ? `node ${nodes}` : kind
    const before = shares.get(key)
    shares.set(key, {
      kind,
      nodes: [...new Set([...(before?.nodes ?? []), ...nodes])],
      ns: (before?.ns ?? 0) + ns,
      missed: before !== undefined && before.ns > ns ? before.missed : missed,
    })
  }
  const addAtClient = (fromNs: number, toNs: number): void => {
    const sent = attempts.filter(({ time }) => time >= fromNs && time < toNs)
    const sentNs = sent[0]?.time ?? toNs
    const unanswered = unansweredAt(fromNs, client, messages)
    const missedByAll = (nodes: readonly EndpointId[]): EndpointId[] => nodes.flatMap((node) => missedBy(node, toNs, endNs, all))
    const idle = fromNs > beginNs && sentNs < endNs ? 'retry' : 'pause'
    const waiter = waiterDuring({ fromNs, toNs: sentNs }, client, all, reasons)
    if (unanswered.length > 0) add('answer', unanswered, sentNs - fromNs, missedByAll(unanswered))
    else if (waiter !== undefined) add('node', [waiter], sentNs - fromNs)
    else add(idle, [], sentNs - fromNs)
    const asked = sent.map(({ to }) => to)
    add('answer', asked, toNs - sentNs, missedByAll(asked))
  }
  let [place, untilNs, remaining] = [client, endNs, arrivals.length]
  let sent: RequestMessage | undefined
  for (;;) {
    remaining = arrivals.slice(0, remaining).findLastIndex((each) => each.to === place && each.left <= untilNs && mayCause(each, sent))
    const arrival = arrivals[remaining]
    const sinceNs = arrival?.left ?? beginNs
    if (place === client) addAtClient(sinceNs, untilNs)
    else add('node', [place], untilNs - sinceNs, missedBy(place, (sinceNs + untilNs) / 2, untilNs, all))
    if (arrival === undefined) break
    const transitNs = arrival.left - arrival.time
    const distanceNs = Math.min(transitNs, (arrival.distance?.ms ?? 0) * 1e6)
    add('distance', [], distanceNs)
    add('network', [], transitNs - distanceNs)
    sent = arrival
    place = arrival.from
    untilNs = arrival.time
  }
  return [...shares.values()].filter(({ ns }) => ns > 0).sort((a, b) => b.ns - a.ns)
}

/** Whether the rows show that the sender of `sent` acted on `arrival`. */
function mayCause(arrival: RequestMessage, sent: RequestMessage | undefined): boolean {
  if (sent === undefined) return true
  // A node that stays idle after a reply waits for something else, so the time of that reply was not what held it up.
  if (arrival.isReply) return isClient(sent.from) || sent.time - arrival.left <= NOTICEABLE_NS
  // A reply does not wait for the question of a third process, such as a client's retry at a node that is still syncing its log.
  return !sent.isReply || arrival.from === sent.to
}

/** Leaves out a message that was sent again while its receiver was still working on the first. */
function firstArrivals(messages: readonly RequestMessage[]): RequestMessage[] {
  const open = new Map<string, RequestMessage>()
  return messages.filter((message) => {
    const { from, to, label, fate, time } = message
    const question = open.get(`${to} ${from}`)
    if (question !== undefined && question.left <= time) open.delete(`${to} ${from}`)
    if (fate !== 'passed') return false
    if (!message.isReply && open.get(`${from} ${to}`)?.label === label) return false
    open.set(`${from} ${to}`, message)
    return true
  })
}

/** Leaves out a reply that a node repeated unasked, as when it learns of a new leader. The client was not waiting for that node. */
function withoutNotices(messages: readonly RequestMessage[], client: EndpointId): RequestMessage[] {
  const last = messages.findLast(({ to }) => to === client)
  const lastReplies = new Map<EndpointId, string>()
  return messages.filter((message) => {
    const { from, to, label } = message
    if (from === client) lastReplies.delete(to)
    if (to !== client) return true
    const isRepeated = lastReplies.get(from) === label
    lastReplies.set(from, label)
    return !isRepeated || message === last
  })
}

/** Returns a server that is in touch with the client, and has recorded that the request waits there, as for a lock. */
function waiterDuring(
  { fromNs, toNs }: TimeSpan,
  client: EndpointId,
  all: readonly RequestMessage[],
  reasons: readonly TimedReason[],
): EndpointId | undefined {
  const messages = all.filter(({ isCertain }) => isCertain)
  // A server may record its wait only when the client asks again.
  const known = reasons.filter(({ time, reason }) => reason.about.kind === 'request' && time <= toNs + NOTICEABLE_NS)
  const isInTouch = (node: EndpointId): boolean => {
    const isBetween = ({ from, to }: RequestMessage): boolean => (from === node && to === client) || (from === client && to === node)
    const last = messages.findLast((message) => isBetween(message) && message.time <= fromNs)
    return last?.fate === 'passed'
  }
  const latest = new Map(known.map((entry) => [entry.node, entry]))
  const waits = [...latest.values()].filter(({ reason }) => reason.decision === 'waits')
  return waits.find((wait) => isInTouch(wait.node) && !hasMovedOn(client, wait, fromNs, all))?.node
}

/** No process records the end of a wait. It counts as over once the client tries a new node, or another after the waiter has answered. */
function hasMovedOn(client: EndpointId, wait: TimedReason, atNs: number, messages: readonly RequestMessage[]): boolean {
  const attempts = attemptsOf(client, messages).filter(({ time, to }) => time <= atNs && to !== wait.node)
  const triedBefore = new Set(attempts.filter(({ time }) => time <= wait.time).map(({ to }) => to))
  const answer = messages.find(({ from, to, fate, time }) => from === wait.node && to === client && fate === 'passed' && time >= wait.time)
  return attempts.some(({ to, time }) => !triedBefore.has(to) || (answer !== undefined && time >= answer.left))
}

/** Returns the node that the client asked last, unless its answer has come by that time, and else the nodes that still have the request. */
function unansweredAt(atNs: number, client: EndpointId, messages: readonly RequestMessage[]): EndpointId[] {
  const sent = attemptsOf(client, messages).filter(({ time }) => time < atNs)
  const answersTo = (question: RequestMessage): RequestMessage[] =>
    messages
      .filter(({ from, to, left }) => from === question.to && to === client && left >= question.time && left <= atNs)
      .filter((answer) => !haveDifferentIds(question, answer))
  const last = sent.at(-1)
  if (last === undefined) return []
  if (!answersTo(last).some(({ fate }) => fate === 'passed')) return [last.to]
  const lastByNode = new Map(sent.filter(({ fate }) => fate === 'passed').map((question) => [question.to, question]))
  return [...lastByNode.values()].filter((question) => answersTo(question).length === 0).map(({ to }) => to)
}

/** One request may have several steps, such as opening a session and writing. A late answer to one step does not answer the next. */
function haveDifferentIds(question: RequestMessage, answer: RequestMessage): boolean {
  const asked = idsOf(question)
  const answered = idsOf(answer)
  return asked.length > 0 && answered.length > 0 && !asked.some((id) => answered.includes(id))
}

/** Returns the nodes that `node` had asked by `askedNs`, and that had not replied by `untilNs`. */
function missedBy(node: EndpointId, askedNs: number, untilNs: number, messages: readonly RequestMessage[]): EndpointId[] {
  const questions = messages.filter(
    ({ from, to, time, isCertain, isReply }) => from === node && !isClient(to) && isCertain && !isReply && time <= askedNs,
  )
  const replied = messages.filter(({ to, fate, left }) => to === node && fate === 'passed' && left <= untilNs).map(({ from }) => from)
  return [...new Set(questions.map(({ to }) => to))].filter((id) => !replied.includes(id))
}

/** Words the shares that matter, each with the faults of its nodes. */
export function describeTime(
  shares: readonly TimeShare[],
  { client, beginNs, endNs }: ChosenRequest,
  faults: readonly FaultPeriod[],
): string {
  const faultsOf = (nodes: readonly EndpointId[]): string => {
    const own = nodes.flatMap((node) => faultsOfNode(faults, node, beginNs, endNs).filter(({ kind }) => kind !== 'clock'))
    const texts = new Set(own.map(({ text }) => text))
    const isCommon = own.length === texts.size * nodes.length
    return own.length > 0 && isCommon ? ` (${[...texts].join(', ')})` : ''
  }
  const placeOf = ({ kind, nodes, missed, ns }: TimeShare): string => {
    if (kind === 'distance') return 'for the distance between zones'
    if (kind === 'network') return 'on the network'
    if (kind === 'retry') return `between attempts${ns > NOTICEABLE_NS ? ', after answers that were not final' : ''}`
    if (kind === 'pause') return `in the client ${client}`
    const isLacking = missed.length > 0 && ns > NOTICEABLE_NS
    const lack = isLacking ? `no reply from ${listIds(missed)}${faultsOf(missed)}` : ''
    const place = `${listIds(nodes)}${faultsOf(nodes)}`
    if (kind === 'answer') return `waiting for ${place}${lack && `, which had ${lack}`}`
    return `at ${place}${lack && `, with ${lack}`}`
  }
  const large = shares.filter(({ ns }, at) => at === 0 || ns >= MIN_SHARE * (endNs - beginNs))
  return large.map((share) => `${formatSpan(share.ns)} ${placeOf(share)}`).join('; ')
}
