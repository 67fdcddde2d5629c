/** Decides how far a request came, from its messages and the client's own result. `request-reason.ts` puts that into words. */

import type { EndpointId } from '../../protocol/machine.ts'
import type { MessageRecording } from './recorded-messages.ts'
import type { ChosenRequest } from './request-choice.ts'
import type { RequestMessage } from './request-messages.ts'

/** All kinds but `answered` and `unrecorded` claim that a message is absent, and need a complete record. */
export type RequestProgress = Answered | { readonly kind: 'unrecorded' | 'not-sent' | 'ended-by-client' | 'not-delivered' } | Unfinished

export interface Answered {
  readonly kind: 'answered'
  readonly reply: RequestMessage
  /** Whether a node refused for lack of replies, and the record proves that it asked nobody. */
  readonly askedNobody: boolean
}

/** The request reached a node, and no answer ended it. */
export interface Unfinished {
  readonly kind: 'unfinished'
  readonly recording: MessageRecording
  /** The nodes that no message of the client reached in time. */
  readonly unreached: readonly EndpointId[]
  /** The nodes that did not answer the last message that reached them. */
  readonly silent: readonly EndpointId[]
  /** The nodes whose last answer was lost or late. */
  readonly missed: readonly EndpointId[]
  readonly lastReply: RequestMessage | undefined
}

/** `isInFlight` tells whether a link of the client may still hold a message, which is recorded only when it leaves. */
export function classifyRequest(
  request: ChosenRequest,
  messages: readonly RequestMessage[],
  recording: MessageRecording | null,
  isInFlight: boolean,
): RequestProgress {
  const { client, endNs, outcome, isServed } = request
  const sent = messages.filter(({ from }) => from === client)
  const replies = messages.filter(({ to }) => to === client)
  const isInTime = ({ fate, left }: RequestMessage): boolean => fate === 'passed' && left <= endNs
  const lastReply = replies.findLast(isInTime)

  if (lastReply !== undefined && isEndedBy(request, lastReply, sent)) {
    const isWhole = recording?.isComplete === true && recording.hasAllBodies && !isInFlight
    const stayedWithClient = messages.every(({ from, to }) => from === client || to === client)
    const lackedReplies = !isServed && 'needed' in lastReply.fields
    return { kind: 'answered', reply: lastReply, askedNobody: isWhole && stayedWithClient && lackedReplies }
  }
  if (recording?.isComplete !== true) return { kind: 'unrecorded' }
  if (sent.length === 0) return { kind: isInFlight || outcome === 'pending' ? 'unrecorded' : 'not-sent' }
  if (isServed) return { kind: 'ended-by-client' }
  const delivered = sent.filter(isInTime)
  if (delivered.length === 0) return { kind: 'not-delivered' }

  const lastDelivered = new Map(delivered.map((message) => [message.to, message]))
  const hasAnswer = ({ to, left }: RequestMessage): boolean => replies.some(({ from, time }) => from === to && time >= left)
  const isSuperseded = ({ from, time }: RequestMessage): boolean =>
    replies.some((other) => other.from === from && other.time > time && isInTime(other))
  return {
    kind: 'unfinished',
    recording,
    unreached: sent.map(({ to }) => to).filter((node) => !lastDelivered.has(node)),
    silent: [...lastDelivered.values()].filter((message) => !hasAnswer(message)).map(({ to }) => to),
    missed: replies.filter((reply) => !isInTime(reply) && !isSuperseded(reply)).map(({ from }) => from),
    lastReply,
  }
}

export function isTimeout({ outcome, code }: ChosenRequest): boolean {
  return outcome === 'pending' || code === 'timeout'
}

function isEndedBy(request: ChosenRequest, reply: RequestMessage, sent: readonly RequestMessage[]): boolean {
  if (request.isServed) return true
  const hasTriedAgain = sent.some(({ time }) => time > reply.left)
  return !isTimeout(request) && !hasTriedAgain
}
