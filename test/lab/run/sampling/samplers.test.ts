/** Tests the samplers: an idle cluster emits little, each change is emitted once, and counts cover the time since the last sample. */
import { expect, test } from 'vitest'
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import { HistoryRecorder } from '../../../../src/history/recorder.ts'
import { keysMentionedIn } from '../../../../src/lab/run/sampling/keys-in-command.ts'
import { describeLinkRules, LinkFaultSampler } from '../../../../src/lab/run/sampling/link-fault-sampler.ts'
import { ResourceUsageTracker } from '../../../../src/lab/run/sampling/resource-usage.ts'
import { SentMessageCounter } from '../../../../src/lab/run/sampling/sent-message-counter.ts'
import {
  clockFaultLabel,
  diskFaultLabel,
  StatusRowSampler,
  type StatusRowSource,
} from '../../../../src/lab/run/sampling/status-row-sampler.ts'
import { ThroughputMeter } from '../../../../src/lab/run/sampling/throughput-meter.ts'
import { TrafficMeter } from '../../../../src/lab/run/sampling/traffic-meter.ts'
import { parseLine } from '../../../../src/language/parser/command-parser.ts'
import { dynamo } from '../../../../src/modes/dynamo/mode.ts'
import { NetworkPlan } from '../../../../src/network/fault-plan.ts'
import { type LinkCounters, OPEN_LINK } from '../../../../src/network/types.ts'
import type { NodeView } from '../../../../src/protocol/mode.ts'
import { type HostStatus, NO_CLOCK_FAULT, NO_DISK_FAULT } from '../../../../src/runtime/process/ipc-messages.ts'

const HOST: HostStatus = {
  rssBytes: 50 * 2 ** 20,
  cpuUs: 0,
  datagramsIn: 0,
  datagramsOut: 0,
  bytesIn: 0,
  bytesOut: 0,
  dropped: {},
  messagesOut: {},
  syncs: 0,
  syncP99Us: 0,
  logBytes: 0,
  tornBytes: 0,
  stallMs: 0,
  kernelDrops: 0,
  receivedBeforeSent: 0,
  receivedBeforeSentLamport: 0,
}

const host = (rssMb: number, cpuMs: number): HostStatus => ({ ...HOST, rssBytes: rssMb * 2 ** 20, cpuUs: cpuMs * 1_000 })

test('memory and CPU are sampled over two seconds, ignore small changes and reset per incarnation', () => {
  const book = new ResourceUsageTracker()
  expect(book.read('n1', host(50, 0), 0)).toEqual({ rssMb: 50, cpuPercent: null })
  expect(book.read('n1', host(90, 900), 1_000)).toEqual({ rssMb: 50, cpuPercent: null })
  expect(book.read('n1', host(51.5, 100), 2_000)).toEqual({ rssMb: 50, cpuPercent: 5 })
  expect(book.read('n1', host(52.4, 220), 4_000)).toEqual({ rssMb: 52, cpuPercent: 5 })
  expect(book.read('n1', host(40, 10), 4_500)).toEqual({ rssMb: 40, cpuPercent: null })
  expect(book.read('n1', null, 5_000)).toEqual({ rssMb: null, cpuPercent: null })
  expect(book.read('n1', host(40, 500), 9_000)).toEqual({ rssMb: 40, cpuPercent: null })
})

function faced(nodes: readonly NodeView[], more: Partial<StatusRowSource> = {}): StatusRowSource {
  const cluster = { usage: () => HOST, diskOf: () => NO_DISK_FAULT, clockOf: () => NO_CLOCK_FAULT, hostStatus: () => null }
  return { mode: {}, settings: {}, cluster, views: () => nodes, processViews: () => nodes, lostForGood: () => false, ...more }
}

const view = (id: string, state: NodeView['state'] = 'live'): NodeView => ({ id, state, status: null, statusAgeMs: 0 })

test('status rows and ids are published on change; a node is starting on its first run, restarting afterwards', () => {
  const faces = new StatusRowSampler()
  const ids = (nodes: readonly NodeView[], more: Partial<StatusRowSource> = {}) => {
    const sample = faces.sample(faced(nodes, more), 0)
    return sample === null
      ? null
      : [sample.ids.join(), sample.faces.map(({ id, state, disk }) => `${id} ${state}${disk === null ? '' : ` ${disk}`}`).join()]
  }
  expect(ids([view('n1', 'restarting'), view('n2')])).toEqual(['n1,n2', 'n1 starting,n2 live'])
  expect(ids([view('n1'), view('n2')])).toEqual(['n1,n2', 'n1 live'])
  expect(ids([view('n1'), view('n2')])).toBeNull()
  expect(ids([view('n1', 'restarting'), view('n2')])).toEqual(['n1,n2', 'n1 restarting'])
  expect(ids([view('n1', 'restarting')])).toEqual(['n1', ''])
  expect(ids([view('n1', 'restarting')], { lostForGood: () => true })).toEqual(['n1', 'n1 restarting lost'])
})

test('a dead node reports no memory usage', () => {
  const cluster = { usage: () => host(56, 0), diskOf: () => NO_DISK_FAULT, clockOf: () => NO_CLOCK_FAULT, hostStatus: () => null }
  const sample = new StatusRowSampler().sample(faced([view('n1'), view('n2', 'dead')], { cluster }), 0)
  expect(sample?.faces.map(({ rssMb }) => rssMb)).toEqual([56, null])
})

test("a helper's role is the name of its kind, unless the mode supplies one", () => {
  const mode: StatusRowSource['mode'] = {
    topology: { helperKinds: [{ letter: 'v', name: 'monitor', hasDisk: true }] },
    display: { statusRow: ({ id }) => ({ role: id === 'v1' ? 'witness' : null, weight: 'none', facts: [], strip: null }) },
  }
  const sample = new StatusRowSampler().sample(faced([view('n1'), view('v0', 'dead'), view('v1')], { mode }), 0)
  expect(sample?.faces.map(({ role }) => role)).toEqual([null, 'monitor', 'witness'])
})

test('formats labels for disk, clock and link faults', () => {
  expect(diskFaultLabel(NO_DISK_FAULT)).toBeNull()
  expect(diskFaultLabel({ slowMs: 200, full: true, fail: false })).toBe('full, slow 200 ms')
  expect(clockFaultLabel(NO_CLOCK_FAULT)).toBeNull()
  expect([60_000, -250, 1_500].map((skewMs) => clockFaultLabel({ skewMs, drift: 0 }))).toEqual(['+60 s', '-250 ms', '+1.5 s'])
  expect(clockFaultLabel({ skewMs: 0, drift: -0.01 })).toBe('drift -1 %')
  expect(describeLinkRules(OPEN_LINK)).toBeNull()
  expect(describeLinkRules({ ...OPEN_LINK, cut: true, loss: 0.5 })).toBe('cut')
  expect(describeLinkRules({ ...OPEN_LINK, delayMs: 50, jitterMs: 10, loss: 0.05 })).toBe('50 ms ± 10, 5 % loss')
  expect(
    describeLinkRules({
      ...OPEN_LINK,
      hold: true,
      delayMs: 5,
      shape: 'exp',
      duplicate: 0.01,
      reorder: 0.02,
      corrupt: 0.001,
      rate: 125_000,
    }),
  ).toBe('held, 5 ms exp, 1 % dup, 2 % reorder, 0.1 % corrupt, 1 mbit/s')
})

test('link faults are published on change, also when an endpoint is added; initially healthy links are not', () => {
  const plan = new NetworkPlan()
  for (const id of ['n1', 'n2', 'n3']) plan.addEndpoint(id)
  const links = new LinkFaultSampler()
  expect(links.sample(plan)).toBeNull()
  plan.isolate(['n1'])
  expect(links.sample(plan)?.bent.map(({ from, to, words }) => `${from}>${to} ${words}`)).toEqual([
    'n1>n2 cut',
    'n1>n3 cut',
    'n2>n1 cut',
    'n3>n1 cut',
  ])
  expect(links.sample(plan)).toBeNull()
  plan.addEndpoint('c0')
  expect(links.sample(plan)?.bent).toHaveLength(6)
  plan.heal()
  expect(links.sample(plan)).toEqual({ type: 'links', bent: [] })
})

function done(type: HistoryEvent['type'], process: number, ms: number): HistoryEvent {
  return { type, process, f: 'put', key: 'k', value: 'v', time: ms * 1e6 }
}

test('throughput counts operations completed since the last sample, and tracks those in flight', () => {
  const meter = new ThroughputMeter()
  const hear = (...events: readonly HistoryEvent[]): void => {
    for (const event of events) meter.record(event)
  }
  hear(done('invoke', 1, 0), done('invoke', 2, 1))
  expect([meter.busy, meter.take()]).toEqual([true, { ok: 0, fail: 0, info: 0, p50Ms: null, p99Ms: null }])
  hear(done('ok', 1, 10), done('info', 2, 12), done('invoke', 1, 13), done('fail', 1, 14), done('invoke', 3, 14), done('ok', 3, 16.5))
  expect(meter.take()).toEqual({ ok: 2, fail: 1, info: 1, p50Ms: 2.5, p99Ms: 10 })
  expect(meter.busy).toBe(false)
})

test('conflicts are counted among the failures, once', () => {
  const meter = new ThroughputMeter()
  for (const error of ['conflict', 'differs', 'no-leader']) meter.record({ ...done('fail', 1, 0), error })
  expect(meter.take()).toMatchObject({ fail: 3, conflicts: 2 })
  expect(meter.take()).not.toHaveProperty('conflicts')
})

test('a sample has the latency since the requests were due, if that is much longer', () => {
  const sample = (lateMs) => {
    const meter = new ThroughputMeter({ rate: 200, schedule: { dueNsOf: (startNs) => startNs - lateMs * 1e6 } })
    meter.record({ type: 'invoke', process: 1, time: 1e9 })
    meter.record({ type: 'ok', process: 1, time: 1.005e9 })
    return meter.take()
  }
  expect(sample(900)).toMatchObject({ p99Ms: 5, behind: { dueP99Ms: 905, wantedRate: 200 } })
  expect(sample(20)).not.toHaveProperty('behind')
})

test('throughput is still measured when the history is full', () => {
  let nowNs = 0
  const recorder = new HistoryRecorder({ nowNs: () => nowNs, limit: 2 })
  const meter = new ThroughputMeter()
  recorder.listen((event) => meter.record(event))
  for (let i = 0; i < 5; i++) {
    const operation = recorder.begin('c1', { f: 'get', key: 'x', value: null, timeoutMs: 1_000 })
    nowNs += 4e6
    operation.end({ id: i, outcome: 'ok', value: 'v', node: 'n1', attempts: 1 })
    nowNs += 1e9
    recorder.flush()
  }
  expect([recorder.full, recorder.written().length]).toEqual([true, 2])
  expect(meter.take()).toEqual({ ok: 5, fail: 0, info: 0, p50Ms: 4, p99Ms: 4 })
})

function counted(passed: number, dropped: Readonly<Record<string, number>> = {}): LinkCounters {
  return { passed, bytes: 0, corrupted: 0, duplicated: 0, reordered: 0, held: 0, dropped }
}

test('traffic counts passed and dropped datagrams per sample, omits the probe, and handles a counter reset', () => {
  const traffic = new TrafficMeter()
  traffic.update({ links: { 'n1>n2': counted(10), 'p0>n1': counted(99), 'n2>n1': counted(5, { cut: 1, loss: 2 }) } })
  traffic.update({ links: { 'n1>n2': counted(12), 'n2>n1': counted(1) } })
  expect(traffic.takeLinks()).toEqual({
    links: [
      ['n1', 'n2', 12, 0],
      ['n2', 'n1', 6, 3],
    ],
  })
  traffic.update({ links: { 'n1>n2': counted(12), 'n2>n1': counted(1) } })
  expect(traffic.takeLinks()).toEqual({ links: [] })
})

test('with very many links only the busiest are reported, with a count of the omitted', () => {
  const traffic = new TrafficMeter()
  traffic.update({ links: Object.fromEntries(Array.from({ length: 1_000 }, (_, i) => [`n${i}>n0`, counted(i)])) })
  const { links, left } = traffic.takeLinks()
  expect([links.length, left, links[0], links.at(-1)]).toEqual([400, 599, ['n999', 'n0', 999, 0], ['n600', 'n0', 600, 0]])
})

test('sent messages are counted by type since the last sample, from zero for each incarnation', () => {
  const sent = new SentMessageCounter()
  const of = (messagesOut: Readonly<Record<string, number>>): HostStatus => ({ ...HOST, messagesOut })
  expect(
    sent.take([
      ['n1', of({ vote: 2, append: 10 })],
      ['n2', of({ append: 1 })],
    ]),
  ).toEqual({ vote: 2, append: 11 })
  expect(
    sent.take([
      ['n1', of({ vote: 2, append: 14 })],
      ['n2', null],
    ]),
  ).toEqual({ append: 4 })
  expect(
    sent.take([
      ['n1', of({ append: 3 })],
      ['n2', of({ append: 2 })],
    ]),
  ).toEqual({ append: 5 })
})

test('keys are found in data commands, mode arguments and node sets, also inside at and every', () => {
  const context = { mode: dynamo, modes: [dynamo], nodes: ['n1', 'n2', 'n3'], variables: [], checkers: [] }
  const of = (line: string): readonly string[] => {
    const parsed = parseLine(line, context)
    if (!parsed.ok) throw new Error(`${line} does not parse`)
    return keysMentionedIn(parsed.command)
  }
  expect(
    ['put cart eggs', 'get cart', 'at 1s del cart', 'kill home(cart,1)', 'ring cart', 'peek cart n1', 'status', 'kill n1'].map(of),
  ).toEqual([['cart'], ['cart'], ['cart'], ['cart'], ['cart'], ['cart'], [], []])
})
