/** Tests that a checked run reports unexplained datagram loss on the host. Loss at sleeping nodes counts as explained (DESIGN §5). */
import { afterEach, expect, test, vi } from 'vitest'
import { HostMonitor, type NodeDrops, nodeDrops, recentlyPausedNodes } from '../../../../src/lab/run/host/host-monitor.ts'
import { Run } from '../../../../src/lab/run/run.ts'
import type { NetworkReport } from '../../../../src/network/types.ts'
import { exitOfSuite } from '../../../../src/report/exit-codes.ts'
import { IncidentCollector } from '../../../../src/runner/incident-collector.ts'
import { must, openSmall } from '../../../lab/real-lab.ts'
import { block, labText, run } from '../../../runner/run-labs-fixture.ts'

const open: HostMonitor[] = []
afterEach(() => {
  for (const watch of open.splice(0)) watch.close()
})

const quiet: NetworkReport = { links: {}, strangers: 0, socketErrors: 0, kernelDrops: 0, stallMs: 0, receiveBufferBytes: 0 }

interface Watched {
  drops: number | null
  nodes: NodeDrops[]
  readonly told: unknown[]
  readonly watch: HostMonitor
}

function watched(): Watched {
  const told: unknown[] = []
  const emit = (_type: string, _text?: string, fields?: unknown): void => void told.push(fields)
  const watch = new HostMonitor({ report: async () => ({ ...quiet, kernelDrops: state.drops }) }, { emit }, () => state.nodes)
  const state: Watched = { drops: 0, nodes: [], told, watch }
  open.push(watch)
  return state
}

const node = (more: Partial<NodeDrops> = {}): NodeDrops => ({ id: 'n2', pid: 10, kernelDrops: 0, slept: false, ...more })

test('kernel drops are reported once with their location, reset per incarnation, and skipped if unavailable', async () => {
  const state = watched()
  await state.watch.poll()
  state.drops = 3
  state.nodes = [node({ kernelDrops: 2 })]
  await state.watch.poll()
  await state.watch.poll()
  state.drops = null
  state.nodes = [node({ pid: 11, kernelDrops: 2 })]
  await state.watch.poll()
  expect(state.told).toEqual([
    { where: 'n2', datagrams: 2 },
    { where: 'shim', datagrams: 3 },
    { where: 'n2', datagrams: 2 },
  ])
})

test("a pause explains the paused node's own drops and no others", async () => {
  const state = watched()
  state.nodes = [node({ kernelDrops: 9, slept: true }), node({ id: 'n1', pid: 12, kernelDrops: 1 })]
  await state.watch.poll()
  expect(state.told).toEqual([{ where: 'n1', datagrams: 1 }])
})

test('on a real cluster, paused nodes are identified and drops are summed', async () => {
  const lab = await openSmall()
  try {
    const witness = new IncidentCollector({ mode: 'raft', nodes: 3, seed: null, settings: {}, given: [], parts: [] }, () => 0)
    witness.subscribe(lab)
    await must(lab, 'expect healthy within 20s', 'sleep n2', 'wake n2')
    const { cluster, history, events } = lab.run
    const slept = nodeDrops(cluster, history.recorder.faults(), 0).map((each) => [each.id, each.slept])
    expect(slept).toEqual([
      ['n1', false],
      ['n2', true],
      ['n3', false],
    ])
    for (const datagrams of [2, 3]) events.emit('host-loss', 'lost', { where: 'n1', datagrams })
    expect(witness.hostLoss).toContainEqual({ where: 'n1', datagrams: 5 })
  } finally {
    await lab.close()
  }
})

test("a suite's result includes the drops found by the final host poll", async () => {
  const look = vi.spyOn(Run.prototype, 'pollHost').mockImplementation(async function (this: Run) {
    this.events.emit('host-loss', 'lost', { where: 'shim', datagrams: 4 })
  })
  const ran = await run({ 'a.md': labText(block('Write', ['> put city Oslo timeout=10s']), 'checks: none') })
  look.mockRestore()
  expect(ran.suite().hostLoss).toContainEqual({ where: 'shim', datagrams: 4 })
  expect(exitOfSuite(ran.suite())).toBe(0)
})

test.each(['wake', 'restart', 'recover'])('a pause stops explaining drops some time after %s', (kind) => {
  const sleep = { type: 'fault', time: 0, text: '', kind: 'sleep', nodes: ['n2'] } as const
  const end = { ...sleep, time: 100e9, kind, nodes: kind === 'recover' ? [] : ['n2'] }
  expect([...recentlyPausedNodes([sleep], 99e9)]).toEqual(['n2'])
  expect([...recentlyPausedNodes([sleep, end], 101e9)]).toEqual(['n2'])
  expect([...recentlyPausedNodes([sleep, end], 200e9)]).toEqual([])
  expect([...recentlyPausedNodes([sleep, end, { ...sleep, time: 101e9 }], 200e9)]).toEqual(['n2'])
})
