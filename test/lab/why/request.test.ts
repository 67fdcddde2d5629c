import { describe, expect, it } from 'vitest'
import { foldMessages } from '../../../src/lab/why/message-rows.ts'
import { chooseQuotes } from '../../../src/lab/why/quoted-reasons.ts'
import type { RecordedMessage } from '../../../src/lab/why/recorded-messages.ts'
import type { ChosenRequest } from '../../../src/lab/why/request-choice.ts'
import { messagesOfRequest } from '../../../src/lab/why/request-messages.ts'
import { classifyRequest } from '../../../src/lab/why/request-progress.ts'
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

function reasonAfter(given: ChosenRequest, messages: RecordedMessage[], isComplete = true) {
  const own = messagesOfRequest(given, messages)
  return reasonOf(given, classifyRequest(given, own, { messages, isComplete, hasAllBodies: true }, false), own)
}

describe('a lookup of several hops', () => {
  const hop = (ms: number, node: string, id = 'x1') => [
    sent(ms, `n1>${node}`, { type: 'route', id }, 'passed', 1),
    sent(ms + 2, `${node}>n1`, { type: 'routed', id }, 'passed', 1),
  ]
  const messages = [request, ...hop(101, 'n2'), ...hop(105, 'n3'), ...hop(109, 'n4'), reply(113)]

  it("is the request's, and has a row for each message", () => {
    const rows = foldMessages(messagesOfRequest(put, messages), [], put.endNs)
    expect(rows.map(({ from, to, isCertain }) => [`${from}>${to}`, isCertain])).toEqual(
      messages.map(({ from, to }) => [`${from}>${to}`, true]),
    )
  })

  it('is in doubt if another one fits as well', () => {
    const both = [...messages, ...hop(102, 'n5', 'x2'), ...hop(108.5, 'n6', 'x2')].sort((a, b) => a.time - b.time)
    expect(messagesOfRequest(put, both).filter(({ isCertain }) => isCertain)).toHaveLength(2)
  })
})

it('names the node whose reply ended the request, and not the one that answered last', () => {
  const retry = sent(300, 'c0>n2', { type: 'put', key: 'a', value: 'x', id: 'q2' })
  const slowReply = sent(200, 'n1>c0', { type: 'done', re: 'q2' }, 'passed', 399)
  const refusal = (ms: number) => sent(ms, 'n2>c0', { type: 'refusal', re: 'q2' })
  expect(reasonAfter(put, [request, slowReply, retry, refusal(301)]).answeredBy).toBe('n1')
  expect(reasonAfter({ ...put, node: 'n1' }, [request, slowReply, retry, refusal(599.5)]).answeredBy).toBe('n1')
})

describe('the quotes', () => {
  const said = (node: string, decision, code: string) => ({
    time: 0,
    node,
    reason: { about: { kind: 'request', client: 'c0' } as const, decision, code, rule: code },
  })
  const quoted = (reasons, path?) => chooseQuotes(reasons, path).map(({ nodes, reason }) => [...nodes, reason.code].join(' '))
  const referrals = [said('n2', 'refuses', 'not-leader'), said('n3', 'refuses', 'not-leader')]
  const timeout = said('c0', 'gives-up', 'unanswered')

  it("are each process's last reason, the deciding one first, and the same reason of several once", () => {
    const refusals = [said('n2', 'refuses', 'lost-disk'), said('n3', 'refuses', 'lost-disk')]
    expect(quoted([said('n1', 'waits', 'lease'), ...refusals, said('n1', 'gives-up', 'quorum')])).toEqual(['n1 quorum', 'n2 n3 lost-disk'])
  })

  it('have a referral only if the request got no further', () => {
    expect(quoted([...referrals, said('n1', 'waits', 'commit'), timeout], { reached: ['n1', 'n2', 'n3'] })).toEqual(['n1 commit'])
    expect(quoted([...referrals, timeout], { reached: ['n1', 'n2', 'n3'] })).toEqual(['c0 unanswered'])
    expect(quoted([...referrals, timeout], { reached: ['n2', 'n3'] })).toEqual(['n2 n3 not-leader', 'c0 unanswered'])
  })

  it('prefer the refusal of a node with a fault', () => {
    const refusals = [said('n1', 'refuses', 'no-leader'), said('n2', 'refuses', 'lost-disk')]
    expect(quoted(refusals, { reached: ['n1', 'n2'], faulty: ['n2'] })).toEqual(['n2 lost-disk', 'n1 no-leader'])
  })

  it('begin with the refusal that ended the request', () => {
    expect(quoted([said('n1', 'waits', 'commit'), ...referrals], { reached: ['n1', 'n2'], refusedBy: 'n2' })).toEqual([
      'n2 not-leader',
      'n1 commit',
    ])
  })
})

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

  it('between a notice to wait and the next attempt is not the work of the client', () => {
    const again = sent(590, 'c0>n1', { type: 'put', key: 'a', value: 'x', id: 'q2' })
    expect(shares([request, sent(101, 'n1>c0', { type: 'wait', re: 'q2' }), again, reply(600)])[0]).toEqual(['retry', 489])
  })

  it('goes to the server that has recorded a wait, and not to one that has refused', () => {
    const again = sent(590, 'c0>n1', { type: 'put', key: 'a', value: 'x', id: 'q2' })
    const messages = messagesOfRequest(put, [request, sent(101, 'n1>c0', { type: 'wait', re: 'q2' }), again, reply(600)])
    const sharesIf = (decision) =>
      divideTime(put, messages, [{ time: 101 * MS, node: 'n1', reason: { about: { kind: 'request', client: 'c0' }, code: 'x', decision } }])
    expect(sharesIf('waits')).toMatchObject([{ kind: 'node', nodes: ['n1'], ns: 500 * MS }])
    expect(sharesIf('refuses')[0].kind).toBe('retry')
  })

  it('goes to the link of a reply only if the node acted on it', () => {
    const ack = (tookMs: number) => sent(111, 'n2>n1', { type: 'ack' }, 'passed', tookMs)
    expect(shares([request, copy(110), ack(200), reply(600)])).toEqual([['node', 'n1', 500]])
    expect(shares([request, copy(110), ack(480), reply(600)])[0]).toEqual(['network', 480])
  })

  it('does not go to a recorded wait after the client has moved on', () => {
    const ask = (ms: number, node: string) => sent(ms, `c0>${node}`, { type: 'put', key: 'a', value: 'x', id: 'q2' })
    const refusal = (ms: number, node: string) => sent(ms, `${node}>c0`, { type: 'refusal', re: 'q2' })
    const before = [request, sent(101, 'c0>v0', { type: 'map-wanted' }), refusal(102, 'n1')]
    const after = [ask(200, 'n4'), refusal(201, 'n4'), ask(599, 'n5'), sent(600, 'n5>c0', { type: 'done', re: 'q2' })]
    const reason = { about: { kind: 'request', client: 'c0' }, code: 'x', decision: 'waits' } as const
    const divided = divideTime(put, messagesOfRequest(put, [...before, ...after]), [{ time: 101 * MS, node: 'v0', reason }])
    expect(divided.slice(0, 2)).toMatchObject([
      { kind: 'retry', ns: 398 * MS },
      { kind: 'node', nodes: ['v0'], ns: 98 * MS },
    ])
  })

  it('goes to a node that has answered only an earlier step of the request', () => {
    const write = (ms: number, node: string) => sent(ms, `c0>${node}`, { type: 'write', key: 'a', value: 'x', id: 'q3' })
    const steps = [request, reply(101), write(102, 'n1'), sent(103, 'n1>c0', { type: 'opened', re: 'q2' })]
    const end = [write(590, 'n2'), sent(600, 'n2>c0', { type: 'done', re: 'q3' })]
    expect(shares([...steps, ...end])[0]).toEqual(['answer', 'n1', 487])
  })

  it('does not go to a node that repeats its refusal unasked', () => {
    const refusal = (ms: number) => sent(ms, 'n1>c0', { type: 'refusal', re: 'q2' })
    const elsewhere = [sent(591, 'c0>n2', { type: 'put', key: 'a', value: 'x', id: 'q2' }), sent(600, 'n2>c0', { type: 'done', re: 'q2' })]
    expect(shares([request, refusal(101), refusal(590), ...elsewhere])[0]).toEqual(['retry', 490])
  })
})

it('a served request counts as answered even if its client sent more after the answer', () => {
  const messages = [request, reply(120), sent(130, 'c0>n2', { type: 'note' }, 'cut')]
  expect(reasonAfter(put, messages).code).toBe('answered')
})

describe('the reason for a timeout', () => {
  const codeOf = (messages: RecordedMessage[], isComplete = true) => reasonAfter(timedOut, messages, isComplete).code
  const poll = (ms: number) => ({ ...request, time: ms * MS, left: ms * MS })

  it.each([
    ['refused', [poll(300), reply(301), poll(400), reply(401), poll(490)]],
    ['unanswered', [poll(200), reply(201), poll(300), reply(301), poll(400), poll(490)]],
    ['unanswered', [poll(100), reply(101), poll(200), reply(201), poll(300)]],
    ['not-sent', []],
    ['not-delivered', [{ ...request, fate: 'cut' }]],
    ['unanswered', [request, copy(110, 'cut')]],
    ['answer-missed', [request, reply(120, 'cut')]],
    ['refused', [request, reply(120)]],
    ['unanswered', [request, reply(120), { ...request, time: 500 * MS, left: 500 * MS }]],
    ['refused', [request, reply(120), { ...request, time: 599 * MS, left: 599 * MS }]],
  ])('is %s, but only if the record is complete', (code, messages) => {
    expect([codeOf(messages), codeOf(messages, false)]).toEqual([code, 'unrecorded'])
  })
})
