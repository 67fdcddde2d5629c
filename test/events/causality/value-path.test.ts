import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { messagesOfOperation } from '../../../src/events/causality/operation-messages.ts'
import { parseCutBody } from '../../../src/events/causality/recorded-body.ts'
import { mentions, type TracedMessage } from '../../../src/events/causality/traced-message.ts'
import { pathOfLostValue } from '../../../src/events/causality/value-path.ts'

function message(time: number, link: string, body: object | string, fate = 'passed'): TracedMessage {
  const [from = '', to = ''] = link.split('>')
  const text = typeof body === 'string' ? body : JSON.stringify(body)
  return { time, left: time + 1, from, to, type: /"type":"(\w+)"/.exec(text)?.[1] ?? '', fate, body: text }
}

const lost = { value: 7, node: 'n3', readNs: 100 }
const request = message(0, 'c1>n1', { type: 'broadcast', message: 7 })

it('finds a value in a body, but not in its bookkeeping or inside another value', () => {
  for (const body of ['{"values":[1,7]}', '{"set":{"7":true}}', '{"values":[7,8…']) expect(mentions(body, 7)).toBe(true)
  for (const body of ['{"msg_id":7,"in_reply_to":7}', '{"values":[17,70,7.5,-7]}', '{"text":"7"}']) expect(mentions(body, 7)).toBe(false)
  expect(['{"entry":"put x 1"}', '{"key":"xy"}', '{"type":"x"}'].map((body) => mentions(body, 'x'))).toEqual([true, false, false])
})

it('follows a value to its dropped sends, and ignores a node that cannot have had it', () => {
  const gossip = { type: 'gossip', values: [7] }
  const path = pathOfLostValue(lost, [
    message(0, 'n4>n3', gossip),
    request,
    message(2, 'n1>n2', gossip),
    message(4, 'n2>n3', gossip, 'cut'),
    message(6, 'n2>n3', gossip, 'cut'),
    message(8, 'n1>n3', { type: 'gossip', values: [8] }),
    message(101, 'n1>n3', gossip),
  ])
  expect(path?.hops.map(({ text }) => text)).toEqual([
    'n1 got it from c1 (broadcast)',
    'n2 got it from n1 (gossip)',
    'n2 sent it to n3 2 times, and each message was dropped (cut); it did not try again',
    'n1 never sent it to n3; 1 later message went there without it',
  ])
})

it('says that a value arrived if it did, and claims no missing send if a body was cut short', () => {
  expect(pathOfLostValue(lost, [request, message(2, 'n1>n3', { type: 'state', all: [7] })])?.summary).toContain(
    'a later read there did not return it',
  )
  const unsure = pathOfLostValue(lost, [request, message(2, 'n1>n2', '{"type":"state","all":[1,2…')])
  expect(unsure?.summary).toContain('is not known')
  expect(unsure?.hops).toHaveLength(1)
  expect(pathOfLostValue(lost, [message(2, 'n1>n2', { values: [7] })])).toBeNull()
})

it("selects an operation's messages, and not those of another key or client", () => {
  const messages = [
    message(0, 'c1>n2', { type: 'put', key: 'x', value: 'a' }),
    message(2, 'n2>c1', { type: 'redirect' }),
    message(4, 'c1>n1', { type: 'put', key: 'x', value: 'a' }),
    message(4, 'c2>n1', { type: 'put', key: 'y', value: 'a' }),
    message(6, 'n1>n3', { type: 'copy', key: 'x', value: 'a' }),
    message(6, 'n1>n4', { type: 'copy', key: 'y', value: 'a' }),
    message(8, 'n3>n1', { type: 'copied' }),
    message(8, 'n4>n1', { type: 'copied' }),
    message(10, 'n1>c1', { type: 'done' }),
  ]
  const related = messagesOfOperation({ client: 'c1', beginNs: 0, endNs: 12, outcome: 'ok', key: 'x', written: 'a' }, messages)
  expect(messages.map((one) => related.get(one) ?? '-').join(' ')).toBe('value detour client - value - answer - client')
})

it('parses any start of a body, and invents no field', async () => {
  expect(parseCutBody('{"a":"x,}","b":[1,{"c":2,"d":"long…')).toEqual({ a: 'x,}', b: [1, { c: 2 }], '…': 'cut short' })
  const property = fc.property(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 2 })), fc.nat(80), (body, length) => {
    const fields = Object.keys(parseCutBody(`${JSON.stringify(body).slice(0, length)}…`))
    expect([...Object.keys(body), '…']).toEqual(expect.arrayContaining(fields))
  })
  await fc.assert(property, { numRuns: 100 })
})

it('finds a request that left just before the history stamped its invocation', () => {
  const messages = [message(0, 'n1>c1', { type: 'old' }), message(4, 'c1>n1', { type: 'read' }), message(7, 'n1>c1', { type: 'read_ok' })]
  const related = messagesOfOperation({ client: 'c1', beginNs: 5, endNs: 9, outcome: 'ok', key: null }, messages)
  expect([...related.keys()]).toEqual(messages.slice(1))
})
