/** Decides how far a request came, from its messages and the client's own result. `request-reason.ts` puts that into words. */

import type { EndpointId } from '../../protocol/machine.ts'
import type { MessageRecording } from './recorded-messages.ts'
import type { ChosenRequest } from './request-choice.ts'
import { attemptsOf, type RequestMessage } from './request-messages.ts'

/** A client ends a request at most this long after the reply that decides it has arrived. */
const ENDING_NS = 20e6
/** A node that has answered each poll is silent once the next has had no answer for this many intervals between polls. */
const SILENT_INTERVALS = 2

/** All kinds but `answered` and `unrecorded` claim that a message is absent, and need a complete record. */
export type RequestProgress = Answered | { readonly kind: 'unrecorded' | 'not-sent' | 'ended-by-client' | 'not-delivered' } | Unfinished

export interface Answered {
  readonly kind: 'answered'
  readonly reply: RequestMessage
}

/** The request reached a node, and no answer ended it. */
export interface Unfinished {
  readonly kind: 'unfinished'
  /** The nodes that no message of the client reached in time. */
  readonly unreached: readonly EndpointId[]
  /** The nodes that did not answer the last message that reached them, unless it only ended a series of answered polls. */
  readonly silent: readonly EndpointId[]
  /** The nodes whose last answer was lost or late. */
  readonly missed: readonly EndpointId[]
  readonly lastReply: RequestMessage | undefined
}

/** `isInFlight` tells whether a link of the client may still delay a message, which is recorded only when it leaves. */
export function classifyRequest(
  request: ChosenRequest,
  messages: readonly RequestMessage[],
  recording: MessageRecording | null,
  isInFlight: boolean,
): RequestProgress {
  const { client, endNs, outcome, isServed } = request
  const sent = attemptsOf(client, messages)
  const replies = messages.filter(({ to }) => to === client)
  const isInTime = ({ fate, left }: RequestMessage): boolean => fate === 'passed' && left <= endNs
  const arrived = replies.filter(isInTime).sort((a, b) => a.left - b.left)
  const lastReply = arrived.at(-1)

  const reply = endingReply(request, arrived, sent)
  if (reply !== undefined) return { kind: 'answered', reply }
  if (recording?.isComplete !== true) return { kind: 'unrecorded' }
  if (sent.length === 0) return { kind: isInFlight || outcome === 'pending' ? 'unrecorded' : 'not-sent' }
  if (isServed) return { kind: 'ended-by-client' }
  const delivered = sent.filter(isInTime)
  if (delivered.length === 0) return { kind: 'not-delivered' }

  const lastDelivered = new Map(delivered.map((message) => [message.to, message]))
  const hasAnswer = ({ to, left }: RequestMessage): boolean => replies.some(({ from, time }) => from === to && time >= left)
  // A node that has answered before is not silent if the client's time ended just after its last question.
  const hadNoTime = ({ to, left }: RequestMessage): boolean => endNs - left < ENDING_NS && arrived.some(({ from }) => from === to)
  const isSuperseded = ({ from, time }: RequestMessage): boolean =>
    replies.some((other) => other.from === from && other.time > time && isInTime(other))
  const isSilent = (message: RequestMessage): boolean =>
    !hasAnswer(message) && !hadNoTime(message) && !endsAnsweredPolls(message, sent, arrived, endNs)
  return {
    kind: 'unfinished',
    unreached: sent.map(({ to }) => to).filter((node) => !lastDelivered.has(node)),
    silent: [...lastDelivered.values()].filter(isSilent).map(({ to }) => to),
    missed: replies.filter((reply) => !isInTime(reply) && !isSuperseded(reply)).map(({ from }) => from),
    lastReply,
  }
}

/** A client that polls a node, as for a lock, may send its last message just to withdraw. A missing answer to that alone shows nothing. */
function endsAnsweredPolls(
  last: RequestMessage,
  sent: readonly RequestMessage[],
  arrived: readonly RequestMessage[],
  endNs: number,
): boolean {
  const series = sent.slice(0, sent.indexOf(last))
  const first = series.at(-2)
  const second = series.at(-1)
  if (first === undefined || second === undefined) return false
  const isAnsweredPoll = (poll: RequestMessage, next: RequestMessage): boolean =>
    poll.to === last.to &&
    poll.label === last.label &&
    arrived.some(({ from, time }) => from === poll.to && time >= poll.left && time < next.left)
  const isRecent = endNs - last.left < SILENT_INTERVALS * (second.time - first.time)
  return isRecent && isAnsweredPoll(first, second) && isAnsweredPoll(second, last)
}

export function isTimeout({ outcome, code }: ChosenRequest): boolean {
  return outcome === 'pending' || code === 'timeout'
}

/** `arrived` are the replies in the order of their arrival. Several may come at the end, so the client's own report decides among those. */
function endingReply(
  request: ChosenRequest,
  arrived: readonly RequestMessage[],
  sent: readonly RequestMessage[],
): RequestMessage | undefined {
  const { endNs, node, isServed } = request
  if (isTimeout(request)) return undefined
  const certain = arrived.filter(({ isCertain }) => isCertain)
  const replies = certain.length > 0 ? certain : arrived
  const atEnd = replies.filter(({ left }) => endNs - left <= ENDING_NS)
  const isReported = ({ from }: RequestMessage): boolean => from === node
  const reply = atEnd.findLast(isReported) ?? atEnd.at(-1) ?? replies.findLast(isReported)
  if (isServed) return reply ?? replies.at(-1)
  const hasTriedAgain = reply !== undefined && sent.some(({ time }) => time > reply.left)
  return hasTriedAgain ? undefined : reply
}
