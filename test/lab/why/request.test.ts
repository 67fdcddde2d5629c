import { describe, expect, it } from 'vitest'
import type { RecordedMessage } from '../../../src/lab/why/recorded-messages.ts'
import type { ChosenRequest } from '../../../src/lab/why/request-choice.ts'
import { messagesOfRequest } from '../../../src/lab/why/request-messages.ts'
import { reasonOf } from '../../../src/lab/why/request-reason.ts'
import { divideTime } from '../../../src/lab/why/time-spent.ts'

const MS = 1e6
const put: ChosenRequest = {
  client: 'c0',
  f: 'put',
  key: 'a',
  value: 'x',
  beginNs: 100 * MS,
  endNs: 600 * MS,
  outcome: 'ok',
  isServed: true,
}
const timedOut: ChosenRequest = { ...put, outcome: 'info', code: 'timeout', isServed: false }

function sent(ms: number, link: string, fields: { type: string; [name: string]: unknown }, fate = 'passed', tookMs = 0): RecordedMessage {
  const [from, to] = link.split('>')
  const { type } = fields
  return { time: ms * MS, left: (ms + tookMs) * MS, from, to, type, label: type, fate, fields, body: JSON.stringify(fields) }
}

const request = sent(100, 'c0>n1', { type: 'put', key: 'a', value: 'x', id: 'q2' })
const copy = (ms: number, fate?: string) => sent(ms, 'n1>n2', { type: 'copy', key: 'a', value: 'x', by: 'c0.2' }, fate)
const reply = (ms: number, fate?: string) => sent(ms, 'n1>c0', { type: 'done', re: 'q2' }, fate)
const found = (messages: RecordedMessage[]) =>
  messagesOfRequest(put, messages).map(({ time, isCertain }) => `${time / MS}${isCertain ? '' : '?'}`)

describe("a request's messages", () => {
  it('leave out the late answer to an earlier request', () => {
    expect(found([request, sent(150, 'n1>c0', { type: 'done', re: 'q1' }), reply(600)])).toEqual(['100', '600'])
  })

  it("leave out another client's write of the key, and doubt an answer without an id beside it", () => {
    const ack = sent(130, 'n2>n1', { type: 'ack' })
    const rival = [sent(105, 'l1>n1', { type: 'put', key: 'a', value: 'y' }), sent(106, 'n1>n2', { type: 'copy', key: 'a', by: 'l1.7' })]
    expect(found([request, copy(110), ack, reply(600)])).toEqual(['100', '110', '130', '600'])
    expect(found([request, ...rival, copy(110), ack, reply(600)])).toEqual(['100', '110', '130?', '600'])
  })

  it('doubt an answer without an id from a node that the request had not reached', () => {
    expect(found([request, sent(101, 'n3>c0', { type: 'done' }), reply(600)])).toEqual(['100', '101?', '600'])
  })
})

describe('the time of a request', () => {
  const shares = (messages: RecordedMessage[]) =>
    divideTime(put, messagesOfRequest(put, messages)).map(({ kind, nodes, ns }) => [kind, ...nodes, ns / MS])

  it('goes to the slow receiver of a repeated message, and to the sender of a lost one', () => {
    const end = [sent(500, 'n2>n1', { type: 'ack' }, 'passed', 90), reply(600)]
    const network = ['network', 90]
    expect(shares([request, copy(110), copy(450), ...end])).toEqual([['node', 'n2', 390], network, ['node', 'n1', 20]])
    expect(shares([request, copy(110, 'loss'), copy(450), ...end])).toEqual([['node', 'n1', 360], network, ['node', 'n2', 50]])
  })

  it("stays with a slow node when the client's retry reaches that node too", () => {
    const retry = [sent(300, 'c0>n2', { type: 'put', key: 'a', value: 'x', id: 'q2' }), sent(301, 'n2>c0', { type: 'refusal', re: 'q2' })]
    expect(shares([request, copy(110), ...retry, sent(590, 'n2>n1', { type: 'ack' }), reply(600)])[0]).toEqual(['node', 'n2', 480])
  })
})

it('a served request counts as answered even if its client sent more after the answer', () => {
  const messages = [request, reply(120), sent(130, 'c0>n2', { type: 'note' }, 'cut')]
  expect(reasonOf(put, messagesOfRequest(put, messages), { messages, isComplete: true, hasAllBodies: true }, false).code).toBe('answered')
})

describe('the reason for a timeout', () => {
  const codeOf = (messages: RecordedMessage[], isComplete = true) =>
    reasonOf(timedOut, messagesOfRequest(timedOut, messages), { messages, isComplete, hasAllBodies: true }, false).code

  it.each([
    ['not-sent', []],
    ['not-delivered', [{ ...request, fate: 'cut' }]],
    ['unanswered', [request, copy(110, 'cut')]],
    ['answer-missed', [request, reply(120, 'cut')]],
    ['refused', [request, reply(120)]],
  ])('is %s, but only if the record is complete', (code, messages) => {
    expect([codeOf(messages), codeOf(messages, false)]).toEqual([code, 'unrecorded'])
  })
})
