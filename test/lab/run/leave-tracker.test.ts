/** Tests what is reported about nodes that were asked to leave, and when their processes are stopped. Uses fake timers. */

import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { InjectedFaults } from '../../../src/lab/run/injected-faults.ts'
import { LeaveTracker } from '../../../src/lab/run/membership/leave-tracker.ts'
import type { Run } from '../../../src/lab/run/run.ts'
import { NetworkPlan } from '../../../src/network/fault-plan.ts'
import type { LeaveProgress, NodeView } from '../../../src/protocol/mode.ts'
import { KeyedMutex } from '../../../src/util/io/mutexes.ts'
import { RunClock } from '../../../src/util/io/run-clock.ts'

interface Stand {
  readonly leaving: LeaveTracker
  readonly told: string[]
  readonly retired: string[]
  /** The process state and reported leave progress of each node. */
  readonly nodes: Map<string, { state: NodeView['state']; status: LeaveProgress | null }>
}

function stand(): Stand {
  const nodes: Stand['nodes'] = new Map(['n1', 'n4', 'n5'].map((id) => [id, { state: 'live', status: null }]))
  const [told, retired]: string[][] = [[], []]
  const run = {
    clock: new RunClock(),
    views: () => [...nodes].map(([id, node]) => ({ id, ...node, statusAgeMs: 0 })),
    mode: { membership: { leaveProgress: (status: unknown) => status as LeaveProgress | null } },
    options: { patience: 1 },
    ending: new AbortController().signal,
    events: { emit: (_type: string, text: string) => told?.push(text) },
    turns: new KeyedMutex(),
    injected: new InjectedFaults(new NetworkPlan()),
    plan: new NetworkPlan(),
    applyNetwork: async () => undefined,
    cluster: {
      get ids() {
        return [...nodes.keys()]
      },
      retire: async (id: string) => {
        nodes.delete(id)
        retired?.push(id)
      },
    },
  }
  return { leaving: new LeaveTracker(run as unknown as Run), told: told ?? [], retired: retired ?? [], nodes }
}

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

test('the node that blocks a leave is reported once; an unawaited leave stops the process only when it is done', async () => {
  const { leaving, told, retired, nodes } = stand()
  const watch = leaving.watch('n5')
  nodes.set('n4', { state: 'dead', status: null })
  nodes.set('n5', { state: 'live', status: { done: false, waitsFor: ['n1', 'n4'] } })
  await vi.advanceTimersByTimeAsync(60_000)
  expect(told).toEqual(['leave n5 waits for n4, which is dead'])
  expect(leaving.nodes).toEqual(['n5'])
  watch.stop()
  await vi.advanceTimersByTimeAsync(60_000)
  expect(retired).toEqual([])
  nodes.set('n5', { state: 'live', status: { done: true, waitsFor: [] } })
  await vi.advanceTimersByTimeAsync(1_000)
  expect(retired).toEqual(['n5'])
  expect(told.at(-1)).toBe('n5 has left: its data is handed over, and its process is stopped')
  expect(vi.getTimerCount()).toBe(0)
})

test.each([
  ['a sleeper that is a member', 'asleep', null, 'silent'],
  ['a member that does not hear', 'live', null, 'silent'],
  ['one that died', 'dead', { done: false, waitsFor: ['n1'] }, 'dead'],
  ['one that is done', 'live', { done: true, waitsFor: [] }, 'left'],
] as const)('the outcome of a leave of %s is detected without a reply', async (_what, state, status, end) => {
  const { leaving, retired, nodes } = stand()
  nodes.set('n5', { state, status })
  const { ended } = leaving.watch('n5')
  await vi.advanceTimersByTimeAsync(11_000)
  expect(await ended).toBe(end)
  // The tracker does not stop the process. That is left to the command that is waiting for the leave.
  expect(retired).toEqual([])
})

test('a node removed by another command is no longer tracked', async () => {
  const { leaving, nodes } = stand()
  const { ended } = leaving.watch('n5')
  nodes.delete('n5')
  await vi.advanceTimersByTimeAsync(1_000)
  expect(await ended).toBe('removed')
  expect(leaving.nodes).toEqual([])
})

test.each(['removed', 'back'] as const)('a waiting command is notified immediately that the node is %s', async (how) => {
  const { leaving } = stand()
  const { ended } = leaving.watch('n5')
  leaving.cancel('n5', how)
  expect(await ended).toBe(how)
  expect(leaving.nodes).toEqual([])
})
