/** Tests which messages slow motion takes for the health probe's. */
import { expect, test } from 'vitest'
import { ProbeTraffic } from '../../../src/events/causality/probe-traffic.ts'
import { PROBE_KEY } from '../../../src/protocol/endpoint-ids.ts'

test("a forwarded read is the probe's to its last acknowledgement, and a client's on the same link is not", () => {
  const traffic = new ProbeTraffic()
  const exchange = (key: string, token: string): boolean[] => {
    const messages = [
      ['n1', 'n2', { type: 'forward', id: `${token}.1`, token, request: { type: 'get', key } }],
      ['n2', 'n1', { type: 'taken', re: `${token}.1` }],
      ['n2', 'n1', { type: 'outcome', id: `${token}.2`, token }],
      ['n1', 'n2', { type: 'heard', re: `${token}.2` }],
    ] as const
    return messages.map(([from, to, message]) => traffic.includes(from, to, message))
  }
  expect(exchange(`${PROBE_KEY}7`, 'a')).toEqual([true, true, true, true])
  expect(exchange('cart', 'b')).toEqual([false, false, false, false])
})

test("votes on the probe's request are hidden, but not a log that contains it", () => {
  const traffic = new ProbeTraffic()
  const request = { key: PROBE_KEY }
  const messages = [
    { type: 'pre-prepare', digest: 'a1', request },
    { type: 'prepare', digest: 'a1' },
    { type: 'prepare', digest: 'b2' },
    { type: 'new-view', slots: [{ digest: 'a1' }] },
    { type: 'promise', accepted: { 3: request } },
  ]
  expect(messages.map((message) => traffic.includes('n1', 'n2', message))).toEqual([true, true, false, false, false])
})
