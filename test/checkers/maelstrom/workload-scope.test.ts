import { expect, test } from 'vitest'
import { workloadCheckers } from '../../../src/checkers/maelstrom/index.ts'
import { liveChecker } from '../../../src/checkers/maelstrom/live-verdict.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { workloads } from '../../../src/modes/maelstrom/workloads/index.ts'

type Operation = readonly [node: string, f: string, sent: unknown, type: HistoryEvent['type'], got?: unknown, final?: true]

const OPTIONS = { consistencyModels: ['read-committed'], limits: { timeMs: Number.POSITIVE_INFINITY, configurations: 10_000 } }

/** The operations run a second apart. As in a real run, only a completion names its node. */
function historyOf(...operations: readonly Operation[]): HistoryEvent[] {
  return operations.flatMap(([node, f, value, type, got = value, final], at): HistoryEvent[] => {
    const base = { process: at, f, key: null, ...(final && { final }) }
    return [
      { ...base, type: 'invoke', value, time: at * 1e9 },
      { ...base, type, node, value: got, time: at * 1e9 + 1 },
    ]
  })
}

test.each([...workloads.values()])('the checker of $name knows its operations, and names any other', ({ name, commands }) => {
  const history = historyOf(...[...commands.map(({ f }) => f), 'shuffle'].map((f): Operation => ['n0', f, null, 'fail']))
  const invocations = history.map((event) => (event.f === 'send' ? { ...event, value: [['send', '0', 1]] } : event))
  const leftOut = workloadCheckers.get(name)?.(invocations, OPTIONS).leftOut ?? []
  expect(leftOut.filter((clause) => clause.includes('unknown kind'))).toEqual([
    '1 operation of the unknown kind "shuffle" could not be checked',
  ])
})

test('the live check is unknown if a node answered no final read', () => {
  const history = historyOf(['n0', 'broadcast', 1, 'ok'], ['n0', 'read', null, 'ok', [1], true], ['n1', 'read', null, 'fail', null, true])
  const checker = liveChecker('broadcast', { ...OPTIONS, isStrict: true, finalFromNs: 0 })
  expect(checker?.check(history, OPTIONS.limits)).toMatchObject({ verdict: 'unknown', leftOut: ['n1 answered no final read'] })
  expect(checker?.check(history.slice(0, 4), OPTIONS.limits)).toMatchObject({ verdict: 'valid' })
})

test('a node need not replicate during a fault or within the latency, and the check says if it could not tell', () => {
  const reads = Array.from({ length: 8 }, (): Operation => ['n1', 'txn', [['r', 0, null]], 'ok'])
  const history = historyOf(['n0', 'txn', [['w', 0, 1]], 'ok'], ...reads)
  const check = (more: object) => workloadCheckers.get('txn-rw-register')?.(history, { ...OPTIONS, ...more })
  expect(check({})).toMatchObject({ gaps: [{ why: expect.stringContaining('do not seem to replicate') }], leftOut: [] })
  expect(check({ faultPeriods: [{ fromNs: 0, toNs: 1.5e9 }] })).toMatchObject({ gaps: [], leftOut: [] })
  expect(check({ latencyMs: 2000 })).toMatchObject({ gaps: [], leftOut: [expect.stringContaining('n1 never returned')] })
})

test('an echo may stay unanswered only while its own node is down', () => {
  const history = historyOf(['n0', 'echo', 'a', 'ok', { echo: 'a' }], ['n1', 'echo', 'b', 'info'])
  const verdictWith = (node: string, toNs: number) =>
    workloadCheckers.get('echo')?.(history, { ...OPTIONS, outages: [{ nodes: [node], fromNs: 0, toNs }] }).verdict.verdict
  expect([verdictWith('n1', 2e9), verdictWith('n0', 2e9), verdictWith('n1', 0.5e9)]).toEqual(['valid', 'invalid', 'invalid'])
})
