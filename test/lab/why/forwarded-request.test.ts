import { expect, it } from 'vitest'
import { hopsOf, messagesOfRequest } from '../../../src/lab/why/request-messages.ts'
import { divideTime } from '../../../src/lab/why/time-spent.ts'
import { aboutRequest, reasonsOfRequest } from '../../../src/protocol/recorded-reason.ts'

const MS = 1e6
const put = { client: 'c0', f: 'put', key: 'a', value: 'x', beginNs: 100 * MS, endNs: 404 * MS, outcome: 'ok', isServed: true } as const
const write = { key: 'a', value: 'x', op: 'c0.2' }

function sent(ms: number, link: string, fields: { type: string; [name: string]: unknown }) {
  const [from, to] = link.split('>')
  const { type } = fields
  return { time: ms * MS, left: ms * MS, from, to, type, label: type, fate: 'passed', fields, body: JSON.stringify(fields) }
}

const messages = messagesOfRequest(put, [
  sent(100, 'c0>n4', { type: 'put', ...write, id: 'q1' }),
  sent(101, 'n4>n1', { type: 'forward', token: 't1', request: write, id: 'q2' }),
  sent(102, 'n1>n4', { type: 'taken', re: 'q2' }),
  sent(102, 'n1>n3', { type: 'replicate', ...write, id: 'q3' }),
  sent(200, 'n1>n4', { type: 'outcome', token: 'another', id: 'q4' }),
  sent(402, 'n1>n4', { type: 'outcome', token: 't1', id: 'q5' }),
  sent(403, 'n4>c0', { type: 'done', re: 'q1' }),
])

it("the time until the outcome of a forwarded request is the coordinator's", () => {
  expect(messages.filter(({ type }) => type === 'outcome')).toMatchObject([{ time: 402 * MS, isCertain: true }])
  expect(divideTime(put, messages)[0]).toEqual({ kind: 'node', nodes: ['n1'], ns: 301 * MS, missed: ['n3'] })
})

it("a reason that names the forwarded message is the request's", () => {
  const waits = (node: string, sender: string, id: string) => ({
    time: 401 * MS,
    node,
    reason: { about: aboutRequest(sender, id), code: 'awaits-quorum', decision: 'waits' },
  })
  const own = waits('n1', 'n4', 't1')
  const others = [waits('n1', 'n4', 'another'), waits('n1', 'n5', 't1'), waits('n2', 'n4', 't1')]
  expect(reasonsOfRequest([own, ...others], put, new Set(['q1']), hopsOf(messages))).toEqual([own])
})
