import { expect, it } from 'vitest'
import type { MessageRecord } from '../../../../src/events/event-types.ts'
import {
  CREDIT_PER_POLL,
  MAX_COMMON,
  MAX_CREDIT,
  MAX_DROPPED,
  MAX_LOAD_CLIENTS,
  MAX_LOAD_RECORDS,
  MAX_PER_TYPE,
  MAX_RECORDS,
  MAX_WHOLE_RECORDS,
  MessageSampler,
  sampleMessages,
} from '../../../../src/lab/run/sampling/message-sampler.ts'
import type { TraceRecord } from '../../../../src/network/types.ts'
import { encode } from '../../../../src/protocol/codec.ts'
import { Outbox } from '../../../../src/runtime/node/outbox.ts'

const heads = new Map<string, Uint8Array>()

function headOf(type: string): Uint8Array {
  const outbox = new Outbox({ id: 'n1', runId: 7, group: 1, incarnation: 1, crc32: () => 0 })
  outbox.add('n2', encode({ type, term: 1 }))
  const head = heads.get(type) ?? outbox.flush(0)[0]?.bytes ?? new Uint8Array()
  heads.set(type, head)
  return head
}

function record(time: number, type: string, more: Partial<TraceRecord> = {}): TraceRecord {
  const head = headOf(type)
  return { time: time * 1e3, from: 'n1', to: 'n2', bytes: head.length, fate: 'passed', left: time * 1e3 + 50_000, head, ...more }
}

const many = (count: number, from: number, type: string, more?: Partial<TraceRecord>) =>
  Array.from({ length: count }, (_, i) => record(from + i, type, more))

it("records each datagram's type, time and latency, and omits probe traffic", () => {
  const { left: _, ...dropped } = record(3, 'vote-reply', { from: 'n2', to: 'n1', fate: 'cut' })
  const trace = [record(1, 'vote'), record(2, 'read', { from: 'p0' }), record(2, 'reply', { to: 'p0' }), dropped]
  expect(sampleMessages(trace)).toEqual({
    records: [
      [1, 'n1', 'n2', 'vote', 'passed', 50, '1 n1:1'],
      [3, 'n2', 'n1', 'vote-reply', 'cut', 0, '1 n2:1'],
    ],
    left: 0,
  })
})

it('keeps dropped and rare messages among thousands of heartbeats, in time order, and counts the omitted', () => {
  const trace = [
    ...many(2_000, 0, 'heartbeat'),
    ...many(3, 2_000, 'vote'),
    ...many(2_000, 2_003, 'heartbeat'),
    ...many(500, 4_003, 'append', { fate: 'loss' }),
    ...many(2, 4_503, 'vote-reply'),
  ]
  const { records, left } = sampleMessages(trace, 7)
  const count = (wanted: string) => records.filter(([, , , type, fate]) => `${type} ${fate}` === wanted).length
  expect([count('vote passed'), count('vote-reply passed'), count('append loss')]).toEqual([3, 2, MAX_DROPPED])
  expect(count('heartbeat passed')).toBe(MAX_PER_TYPE)
  expect(records.map(([at]) => at)).toEqual(records.map(([at]) => at).toSorted((a, b) => a - b))
  expect(left + records.length).toBe(trace.length + 7)
})

it('samples every common message type: a flood of requests does not crowd out the replies', () => {
  const trace = [
    ...many(500, 0, 'pre-vote'),
    ...many(200, 500, 'pre-vote-reply'),
    ...many(100, 700, 'vote'),
    ...many(90, 800, 'heartbeat+2'),
  ]
  const { records, left } = sampleMessages([...trace, ...many(80, 900, 'append')])
  const kinds = ['pre-vote', 'pre-vote-reply', 'vote', 'heartbeat']
  const shown = kinds.map((kind) => records.filter(([, , , type]) => type.replace('+2', '') === kind).length)
  expect(shown).toEqual(kinds.map(() => MAX_PER_TYPE))
  expect(records.length).toBe(MAX_COMMON)
  expect(left).toBe(970 - MAX_COMMON)
})

it('never exceeds the record limit, even with many dropped and rare messages', () => {
  const types = Array.from({ length: 100 }, (_, i) => many(5, i * 5, `kind-${i}`)).flat()
  const { records, left } = sampleMessages([...types, ...many(300, 500, 'append', { fate: 'cut' })])
  expect(records.length).toBe(MAX_RECORDS)
  expect(left).toBe(800 - MAX_RECORDS)
})

it('has one trace request in flight, emits its result, and emits nothing if it is empty or the relay is gone', async () => {
  const told: unknown[] = []
  const answers: ((trace: { records: TraceRecord[]; lost: number } | Error) => void)[] = []
  const trace = () =>
    new Promise<{ records: TraceRecord[]; lost: number }>((resolve, reject) => {
      answers.push((answer) => (answer instanceof Error ? reject(answer) : resolve(answer)))
    })
  const samples = new MessageSampler({ trace }, { emit: (type, _text, fields) => told.push({ type, ...fields }) })
  samples.close()
  const first = samples.poll()
  const meanwhile = samples.poll()
  expect(answers.length).toBe(1)
  answers[0]?.({ records: [record(1, 'vote')], lost: 2 })
  await Promise.all([first, meanwhile])
  const second = samples.poll()
  answers[1]?.({ records: [], lost: 0 })
  await second
  const gone = samples.poll()
  answers[2]?.(new Error('the relay died'))
  await gone
  expect(told).toEqual([
    { type: 'messages', records: [[1, 'n1', 'n2', 'vote', 'passed', 50, '1 n1:1', '{"type":"vote","term":1}']], left: 2 },
  ])
})

it('names a JSON message by the type in its trace record', () => {
  const { records } = sampleMessages([record(1000, 'append', { to: 'lin-kv', type: 'cas' })])
  expect(records.map(([, , to, type, , , stamp]) => [to, type, stamp])).toEqual([['lin-kv', 'cas', undefined]])
})

it('counts the JSON messages that nodes send, by type', async () => {
  const sent = [{ type: 'gossip' }, { type: 'gossip' }, { type: 'read', from: 'c0' }, { type: 'read_ok', to: 'p0' }, {}]
  const records = sent.map((fields) => record(1000, 'append', fields))
  const sampler = new MessageSampler({ trace: async () => ({ records, lost: 0 }) }, { emit: () => {} })
  await sampler.poll()
  sampler.close()
  expect([sampler.takeSentCounts(), sampler.takeSentCounts()]).toEqual([{ gossip: 2 }, {}])
})

it("keeps a burst whole, samples a steady load, and still keeps every message around a user's operation", async () => {
  const polls: { records: MessageRecord[]; left: number }[] = []
  const burst = Array<TraceRecord>(MAX_WHOLE_RECORDS - 1).fill(record(1, 'heartbeat'))
  const emit = (_type: string, _text?: string, fields?: object): void => void polls.push(fields as (typeof polls)[number])
  const mode = { display: { routineMessages: ['heartbeat'] } }
  const sampler = new MessageSampler({ trace: async () => ({ records: burst, lost: 0 }) }, { emit }, mode)
  sampler.close()
  for (let i = 0; i < 6; i++) await sampler.poll()
  expect(polls[0]?.left).toBe(0)
  expect(polls[0]?.records[0]?.slice(7)).toEqual(['{"type":"heartbeat","term":1}', true])
  const withBodies = polls.flatMap(({ records }) => records.filter((one) => one[7]))
  expect(withBodies.length).toBeLessThanOrEqual(MAX_CREDIT / 2 + 6 * CREDIT_PER_POLL)
  expect(polls.at(-1)?.left).toBe(burst.length - MAX_PER_TYPE)
  burst.push(record(2, 'write', { from: 'c0' }))
  await sampler.poll()
  expect(polls.at(-1)?.left).toBe(0)
})

it("samples a heavy load from its start, but keeps its stalls and a user's operation whole", async () => {
  const light = many(MAX_LOAD_RECORDS, 0, 'write', { from: 'l1' })
  const fast = [...light, record(200, 'write', { to: 'l1' })]
  const wide = Array.from({ length: MAX_LOAD_CLIENTS + 1 }, (_, i) => record(i, 'write', { from: `l${i + 1}` }))
  const traces = [fast, wide, light, many(MAX_WHOLE_RECORDS, 0, 'vote'), [...fast, record(201, 'write', { from: 'c0' })]]
  const omitted: number[] = []
  const emit = (_type: string, _text?: string, fields?: object): void => void omitted.push((fields as { left: number }).left)
  const sampler = new MessageSampler({ trace: async () => ({ records: traces.shift() ?? [], lost: 0 }) }, { emit })
  sampler.close()
  while (traces.length > 0) await sampler.poll()
  expect(omitted).toEqual([fast.length - MAX_PER_TYPE, wide.length - MAX_PER_TYPE, 0, 0, 0])
})

it('marks the routine messages of a datagram that also has others', () => {
  const outbox = new Outbox({ id: 'n1', runId: 7, group: 1, incarnation: 1, crc32: () => 0 })
  for (const type of ['pong', 'copy']) outbox.add('n2', encode({ type }))
  const head = outbox.flush(0)[0]?.bytes ?? new Uint8Array()
  const detail = { mode: { display: { routineMessages: ['pong'] } }, hasBodies: true }
  const { records } = sampleMessages([record(1, 'pong', { head, bytes: head.length })], 0, detail)
  expect(records[0]?.slice(7)).toEqual(['{"type":"pong"}\n{"type":"copy"}', false, [0]])
})
