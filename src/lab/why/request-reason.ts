/** Words the reason for a request's outcome, from its messages and the client's own result. */

import { isClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { plural } from '../../util/plural.ts'
import type { MessageRecording } from './recorded-messages.ts'
import type { ChosenRequest } from './request-choice.ts'
import type { RequestMessage } from './request-messages.ts'
import { listIds } from './wording.ts'

const MAX_WAITING_NODES = 2

/** The codes say how far the request came. All but `answered` and `unrecorded` claim that a message is absent, and need a complete record. */
export interface Reason {
  readonly code: 'answered' | 'unrecorded' | 'not-sent' | 'not-delivered' | 'answer-missed' | 'unanswered' | 'refused'
  readonly text: string
}

/** `isInFlight` tells whether a link of the client may still hold a message, which is recorded only when it leaves. */
export function reasonOf(
  request: ChosenRequest,
  messages: readonly RequestMessage[],
  recording: MessageRecording | null,
  isInFlight: boolean,
  cutOff: readonly EndpointId[] = [],
): Reason {
  const { client, endNs, outcome, code, remark, isServed } = request
  const sent = messages.filter(({ from }) => from === client)
  const replies = messages.filter(({ to }) => to === client)
  const isInTime = ({ fate, left }: RequestMessage): boolean => fate === 'passed' && left <= endNs
  const lastReply = replies.findLast(isInTime)
  const isTimeout = outcome === 'pending' || code === 'timeout'
  const ending = outcome === 'pending' ? `${client} is still waiting` : `${client} gave up`
  const withRemark = (text: string): string => (remark === undefined ? text : `${text}: ${remark}`)

  if (lastReply !== undefined && (isServed || (!isTimeout && !sent.some(({ time }) => time > lastReply.left)))) {
    const isWhole = recording?.isComplete === true && recording.hasAllBodies && !isInFlight
    const stayedAlone = isWhole && !isServed && messages.every(({ from, to }) => from === client || to === client)
    const alone = stayedAlone && 'needed' in lastReply.fields ? `; ${lastReply.from} asked no other node for this request` : ''
    return { code: 'answered', text: describeAnswer(request, lastReply, messages) + alone }
  }
  if (recording?.isComplete !== true || (sent.length === 0 && (isInFlight || outcome === 'pending'))) {
    const text = isTimeout
      ? `${ending}, and the record does not show more`
      : `the request ${outcome === 'ok' ? 'was served' : `ended with ${code ?? outcome}`}`
    return { code: 'unrecorded', text: withRemark(text) }
  }
  if (sent.length === 0) {
    const cause = cutOff.length === 0 ? '' : `; the lab lets it send none to ${listIds(cutOff)} while that link is cut`
    return { code: 'not-sent', text: withRemark(`${client} sent no message${cause}`) }
  }
  if (isServed) return { code: 'unanswered', text: withRemark(`${client} ended the request itself, without an answer`) }
  const delivered = sent.filter(isInTime)
  if (delivered.length === 0)
    return { code: 'not-delivered', text: withRemark(`no message of ${client} reached a node in time, and ${ending}`) }

  const missed = replies.filter(
    (reply) => !isInTime(reply) && !replies.some((other) => isInTime(other) && other.from === reply.from && other.time > reply.time),
  )
  const silent = [...Map.groupBy(delivered, ({ to }) => to)]
    .filter(([node, asked]) => !replies.some(({ from, time }) => from === node && time >= (asked.at(-1)?.left ?? 0)))
    .map(([node]) => node)
  const lastWord = lastReply === undefined ? [] : [`the last answer that came was "${lastReply.label}" from ${lastReply.from}`]
  const unreached = sent.map(({ to }) => to).filter((node) => !delivered.some(({ to }) => to === node))
  const parts = [
    ...(recording.hasAllBodies ? describeMissingReplies(request, messages, recording) : []),
    ...(unreached.length > 0 ? [`${client} did not reach ${listIds(unreached)}`] : []),
    ...(silent.length > 0 ? [`${client} got no answer from ${listIds(silent)}`] : []),
    ...(missed.length > 0 ? [`the answer of ${listIds(missed.map(({ from }) => from))} did not reach ${client} in time`] : []),
    ...(silent.length === 0 || lastReply?.fields.code !== undefined ? lastWord : []),
    ending,
  ]
  return { code: missed.length > 0 ? 'answer-missed' : silent.length > 0 ? 'unanswered' : 'refused', text: withRemark(parts.join('; ')) }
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
