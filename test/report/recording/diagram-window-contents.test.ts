import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { MessageRecord } from '../../../src/events/event-types.ts'
import { recordKind, sampleByClient, sampleByType, WindowCollector } from '../../../src/report/recording/diagram-window-contents.ts'
import type { ShownOperation, TimeWindow } from '../../../src/report/recording/model.ts'

const message = (atUs: number, type: string, fate = 'passed'): MessageRecord => [atUs, 'n1', 'n2', type, fate, 300]
const many = (type: string, count: number, fate?: string): MessageRecord[] =>
  Array.from({ length: count }, (_, i) => message(i, type, fate))
const asked = (client: string, beginNs: number): ShownOperation => ({
  client,
  process: 1,
  beginNs,
  endNs: beginNs + 1,
  outcome: 'ok',
  asked: 'get x',
  answered: '1',
  key: 'x',
  node: null,
})
const window: TimeWindow = { fromNs: 1_000_000, toNs: 2_000_000, reasons: [], violation: false }

describe('message sampling', () => {
  it('keeps all messages of rare types when one type dominates', () => {
    const kept = sampleByType(
      new Map([
        ['heartbeat', many('heartbeat', 900)],
        ['vote', many('vote', 5)],
      ]),
      50,
    )
    expect(kept).toHaveLength(50)
    expect(kept.filter((one) => recordKind(one) === 'vote')).toHaveLength(5)
  })

  it('prefers dropped messages within a type', () => {
    const kept = sampleByType(new Map([['append', [...many('append', 500), ...many('append', 6, 'cut')]]]), 40)
    expect(kept.filter(([, , , , fate]) => fate === 'cut')).toHaveLength(6)
    expect(kept).toHaveLength(40)
  })

  it('samples evenly over time', () => {
    const kept = sampleByType(new Map([['append', many('append', 1000)]]), 10).map(([atUs]) => atUs)
    expect(kept).toEqual([0, 100, 200, 300, 400, 500, 600, 700, 800, 900])
  })

  it('never exceeds the limit, except to keep one message of each type', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(60), { minLength: 1, maxLength: 8 }), fc.integer({ min: 1, max: 80 }), (sizes, room) => {
        const byType = new Map(sizes.map((size, i) => [`t${i}`, many(`t${i}`, size)]))
        expect(sampleByType(byType, room).length).toBeLessThanOrEqual(Math.max(room, sizes.length))
      }),
    )
  })

  it('messages batched in a datagram do not create a separate type', () => {
    expect(['append+2', 'append+', 'append', ''].map((type) => recordKind(message(0, type)))).toEqual(['append', 'append', 'append', '?'])
  })
})

describe('operation sampling by client', () => {
  it("keeps all or none of a client's operations, preferring clients in a violation", () => {
    const all = ['c1', 'c2', 'c3'].flatMap((client) => Array.from({ length: 10 }, (_, i) => asked(client, i)))
    const clients = sampleByClient(all, ['c3'], 20).map(({ client }) => client)
    expect([clients.filter((one) => one === 'c3').length, clients.filter((one) => one === 'c1').length, clients.includes('c2')]).toEqual([
      10,
      10,
      false,
    ])
  })
})

describe('diagram window collector', () => {
  it('collects messages and operations in its time range, counts the rest and keeps highlighted ones', () => {
    const draft = new WindowCollector(window, { messages: 10, operations: 3 })
    draft.addMessages({ time: 1_900_000, type: 'messages', records: [message(500, 'early'), message(1500, 'vote')], left: 4 })
    draft.addMessages({ time: 9_500_000, type: 'messages', records: [message(9000, 'late')], left: 9 })
    for (let i = 0; i < 8; i++) draft.addOperation(asked(`c${i}`, 1_100_000 + i), false)
    for (let i = 0; i < 5; i++) draft.addOperation(asked('c9', 1_200_000 + i), true)
    draft.addOperation(asked('c1', 5_000_000), true)
    draft.addLogEvent({ atNs: 1, type: 'note', text: 'before', node: null })
    for (let i = 0; i < 203; i++) draft.addLogEvent({ atNs: 1_500_000, type: 'note', text: 'in', node: null })
    const { messages, messageCounts, unrecorded, operations, operationsLeft, told, toldLeft } = draft.finish(['n1', 'n2'])
    expect([told.length, toldLeft, told[0]?.text]).toEqual([200, 3, 'in'])
    expect([messages.length, [...messageCounts], unrecorded]).toEqual([1, [['vote', 1]], 4])
    expect(operations.filter(({ client }) => client === 'c9')).toHaveLength(5)
    expect([operations.length, operationsLeft]).toEqual([8, 5])
  })

  it('messages of clients without a lane do not displace drawable messages', () => {
    const draft = new WindowCollector(window, { messages: 10, operations: 3 })
    const records = Array.from({ length: 90 }, (_, i): MessageRecord => [1_100 + i, i % 4 === 0 ? 'n1' : 'l9', 'n2', 'write', 'passed', 1])
    draft.addMessages({ time: 1_900_000, type: 'messages', records, left: 0 })
    const { messages, messageCounts } = draft.finish(['n1', 'n2'])
    expect(messages.map(([, from]) => from)).toEqual(Array.from({ length: 10 }, () => 'n1'))
    expect([...messageCounts]).toEqual([['write', 90]])
  })

  it('with many nodes, shows the node the window is about and those with the most traffic', () => {
    const ids = Array.from({ length: 40 }, (_, i) => `n${i + 1}`)
    const draft = new WindowCollector({ ...window, reasons: ['kill n40'] }, { messages: 10, operations: 3 })
    draft.addMessages({ time: 1_900_000, type: 'messages', records: [[1_100, 'n38', 'n39', 'vote', 'passed', 1]], left: 0 })
    const { nodes, messages } = draft.finish(ids)
    expect(nodes).toEqual([...ids.slice(0, 22), 'n38', 'n39', 'n40'])
    expect(messages).toHaveLength(1)
  })
})
