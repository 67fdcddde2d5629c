/** Words the reason for a request's outcome. `request-progress.ts` decides it. */

import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { plural } from '../../util/plural.ts'
import type { MessageRecording } from './recorded-messages.ts'
import type { ChosenRequest } from './request-choice.ts'
import type { RequestMessage } from './request-messages.ts'
import { classifyRequest, isTimeout, type RequestProgress, type Unfinished } from './request-progress.ts'
import { listIds } from './wording.ts'

const MAX_WAITING_NODES = 2

/** The codes say how far the request came. */
export interface Reason {
  readonly code: 'answered' | 'unrecorded' | 'not-sent' | 'not-delivered' | 'answer-missed' | 'unanswered' | 'refused'
  readonly text: string
}

/** `cutOff` are the nodes to which the lab lets the client send nothing. */
export function reasonOf(
  request: ChosenRequest,
  messages: readonly RequestMessage[],
  recording: MessageRecording | null,
  isInFlight: boolean,
  cutOff: readonly EndpointId[] = [],
): Reason {
  const progress = classifyRequest(request, messages, recording, isInFlight)
  const text = describeProgress(progress, request, messages, cutOff)
  // The description of an answer has the remark in its place.
  const addsRemark = progress.kind !== 'answered' && request.remark !== undefined
  return { code: reasonCode(progress), text: addsRemark ? `${text}: ${request.remark}` : text }
}

function reasonCode(progress: RequestProgress): Reason['code'] {
  if (progress.kind === 'ended-by-client') return 'unanswered'
  if (progress.kind !== 'unfinished') return progress.kind
  if (progress.missed.length > 0) return 'answer-missed'
  return progress.silent.length > 0 ? 'unanswered' : 'refused'
}

function describeProgress(
  progress: RequestProgress,
  request: ChosenRequest,
  messages: readonly RequestMessage[],
  cutOff: readonly EndpointId[],
): string {
  const { client, outcome, code } = request
  switch (progress.kind) {
    case 'answered': {
      const answer = describeAnswer(request, progress.reply, messages)
      return progress.askedNobody ? `${answer}; ${progress.reply.from} asked no other node for this request` : answer
    }
    case 'unrecorded':
      if (isTimeout(request)) return `${describeEnding(request)}, and the record does not show more`
      return outcome === 'ok' ? 'the request was served' : `the request ended with ${code ?? outcome}`
    case 'not-sent':
      if (cutOff.length === 0) return `${client} sent no message`
      return `${client} sent no message; the lab lets it send none to ${listIds(cutOff)} while that link is cut`
    case 'ended-by-client':
      return `${client} ended the request itself, without an answer`
    case 'not-delivered':
      return `no message of ${client} reached a node in time, and ${describeEnding(request)}`
    case 'unfinished':
      return describeUnfinished(progress, request, messages)
  }
}

function describeUnfinished(progress: Unfinished, request: ChosenRequest, messages: readonly RequestMessage[]): string {
  const { recording, unreached, silent, missed, lastReply } = progress
  const { client } = request
  const parts = recording.hasAllBodies ? describeMissingReplies(request, messages, recording) : []
  if (unreached.length > 0) parts.push(`${client} did not reach ${listIds(unreached)}`)
  if (silent.length > 0) parts.push(`${client} got no answer from ${listIds(silent)}`)
  if (missed.length > 0) parts.push(`the answer of ${listIds(missed)} did not reach ${client} in time`)
  if (lastReply !== undefined && (silent.length === 0 || lastReply.fields.code !== undefined))
    parts.push(`the last answer that came was "${lastReply.label}" from ${lastReply.from}`)
  parts.push(describeEnding(request))
  return parts.join('; ')
}

function describeEnding({ client, outcome }: ChosenRequest): string {
  return outcome === 'pending' ? `${client} is still waiting` : `${client} gave up`
}

function describeAnswer(
  { client, outcome, code, remark }: ChosenRequest,
  { from, time, fields }: RequestMessage,
  messages: readonly RequestMessage[],
): string {
  const { needed, got, missing } = fields
  if (outcome !== 'ok' && typeof needed === 'number' && typeof got === 'number') {
    const absent = Array.isArray(missing) && missing.length > 0 ? `; missing: ${listIds(missing.map(String))}` : ''
    return `${from} answered that ${plural(needed, 'reply was', 'replies were')} needed, and ${got} came${absent}`
  }
  if (outcome === 'ok') {
    const replies = messages.filter((reply) => reply.to === from && reply.isReply && reply.isCertain && !isClient(reply.from))
    const repliers = replies.filter(({ fate, left }) => fate === 'passed' && left <= time).map((reply) => reply.from)
    const ok = `ok${remark === undefined ? '' : ` (${remark})`}`
    const isOnlyAnswer = !messages.some((other) => other.to === client && other.from !== from && other.isCertain)
    const answer = isOnlyAnswer ? `${from} answered ${ok}` : `the request ended ${ok} with the answer of ${from}`
    return repliers.length === 0 ? answer : `${answer}; ${from} had heard from ${listIds(repliers)}`
  }
  return `${from} answered, and the request ended with ${code ?? outcome}${remark === undefined ? '' : `: ${remark}`}`
}

/** Names the nodes that passed the request on, and those of their receivers from which nothing but routine messages came back. */
function describeMissingReplies(
  { client, endNs }: ChosenRequest,
  messages: readonly RequestMessage[],
  recording: MessageRecording,
): string[] {
  const questions = messages.filter(({ from, isCertain, isReply }) => from !== client && isCertain && !isReply)
  const waiting = [...Map.groupBy(questions, ({ from }) => from)].flatMap(([node, asked]) => {
    const firstByReceiver = [...Map.groupBy(asked, ({ to }) => to).values()].flatMap((sends) => sends.slice(0, 1))
    const unanswered = firstByReceiver.filter((question) => question.to !== client && !hasAnswer(question))
    if (unanswered.length === 0) return []
    const receivers = listIds(firstByReceiver.map(({ to }) => to))
    const silent = listIds(unanswered.map(({ to }) => to))
    return [`${node} asked ${receivers}, and got no reply${silent === receivers ? '' : ` from ${silent}`}`]
  })
  return waiting.slice(-MAX_WAITING_NODES)

  function hasAnswer(question: RequestMessage): boolean {
    return recording.messages.some(({ from, to, time, left, fate, isRoutine }) => {
      const isBack = from === question.to && to === question.from
      return isBack && !isRoutine && fate === 'passed' && time >= question.time && left <= endNs
    })
  }
}
