/** Unit tests for the parts of the lab that need no cluster. */

import { existsSync, mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import { pairOperations } from '../../src/history/operation-pairing.ts'
import { labContext } from '../../src/lab/context/lab-file-context.ts'
import { type ChaosOptions, ChaosPlanner } from '../../src/lab/nemesis/chaos-planner.ts'
import { checkInThread } from '../../src/lab/run/checking/checker-thread.ts'
import { countOperations, newestKeys, newestOperations, scanOperations } from '../../src/lab/run/history-queries.ts'
import { makeRunFolder, releaseRunFolder } from '../../src/lab/run/recording/run-folder.ts'
import { CHAOS_FAULTS } from '../../src/language/command-ast.ts'
import { parseLab } from '../../src/language/lab-file/lab-file-parser.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import { BlockState } from '../../src/runner/block-state.ts'
import { LinkedAbortSignal } from '../../src/util/io/linked-abort-signal.ts'
import { columnsOf } from '../history/event-columns-builder.ts'
import { stored } from '../language/printed-answers.ts'
import { block, labText } from '../runner/run-labs-fixture.ts'
import { freshFolder } from './real-lab.ts'

/** Generates a correct history in which `clients` clients take turns, each writing and reading one key. */
function history(operations: number, clients = 10): HistoryEvent[] {
  const events: HistoryEvent[] = []
  const kept = new Map<string, string>()
  let time = 0
  for (let i = 0; i < operations; i++) {
    const process = i % clients
    const key = `k${process}`
    const f = Math.floor(i / clients) % 2 === 0 ? 'put' : 'get'
    const asked = f === 'put' ? `v${i}` : null
    events.push({ process, type: 'invoke', f, key, value: asked, time: ++time, client: `c${process}` })
    if (asked !== null) kept.set(key, asked)
    const answered = f === 'get' ? (kept.get(key) ?? null) : asked
    events.push({ process, type: 'ok', f, key, value: answered, time: ++time, client: `c${process}` })
  }
  return events
}

function latenciesNs(events, sinceNs) {
  const latencies: number[] = []
  scanOperations(events, sinceNs, null, (at, fromNs) => {
    if (events.typeAt(at) === 'ok') latencies.push(events.timeAt(at) - fromNs)
  })
  return latencies
}

test('outcome counts without pairing match counts of paired operations, for any start time and client', () => {
  const events = history(60, 3).slice(0, -1)
  const kept = columnsOf(events)
  const pairs = pairOperations(events)
  for (const since of [0, 17, 50, 1_000]) {
    for (const client of [null, 'c1', 'c9']) {
      const wanted = pairs.filter(
        ({ invoke, outcome }) => invoke.time >= since && outcome === 'ok' && (client === null || invoke.client === client),
      )
      expect(countOperations(kept, 'acked', { ns: since }, client)).toBe(wanted.length)
    }
  }
  expect(newestOperations(kept, 5).map(({ invoke }) => invoke.time)).toEqual(pairs.slice(-5).map(({ invoke }) => invoke.time))
  expect(newestOperations(columnsOf([]), 5)).toEqual([])
  expect(latenciesNs(kept, 17)).toEqual(
    pairs.flatMap(({ invoke, outcome, completion }) =>
      invoke.time >= 17 && outcome === 'ok' ? [(completion?.time ?? 0) - invoke.time] : [],
    ),
  )
  expect([newestKeys(kept, 3), newestKeys(kept, 1_000), newestKeys(columnsOf([]), 3)]).toEqual([['k1', 'k2'], ['k0', 'k1', 'k2'], []])
})

test("the checks' own reads are not counted as client operations", () => {
  const own = history(4)
  const event = { process: 1_000, f: 'get', key: 'k0', value: null, client: 'c90' }
  const closing: HistoryEvent[] = [
    { ...event, type: 'invoke', time: 1_000 },
    { ...event, type: 'ok', time: 1_001 },
  ]
  const [before, after] = [columnsOf(own), columnsOf([...own, ...closing])]
  expect(countOperations(after, 'acked', { ns: 0 }, null)).toBe(countOperations(before, 'acked', { ns: 0 }, null))
  expect(latenciesNs(after, 0)).toEqual(latenciesNs(before, 0))
})

test('a linked signal aborts with any parent, including an already aborted one, but not after its disposal', () => {
  const [a, b] = [new AbortController(), new AbortController()]
  const [pulled, released] = [new LinkedAbortSignal(a.signal, b.signal, undefined), new LinkedAbortSignal(a.signal)]
  released[Symbol.dispose]()
  b.abort()
  a.abort()
  expect([pulled.signal.aborted, released.signal.aborted, new LinkedAbortSignal(a.signal).signal.aborted]).toEqual([true, false, true])
})

test('twenty run folders are kept, failed runs longest, and active runs and other folders always', () => {
  const base = freshFolder()
  const folders = Array.from({ length: 23 }, (_, i) => {
    const folder = makeRunFolder(base, 1, new Date(2026, 0, 1, 0, 0, i))
    writeFileSync(join(folder.path, 'result.json'), JSON.stringify({ status: i < 2 ? 'failed' : 'passed' }))
    if (i !== 2) releaseRunFolder(folder.path)
    return folder
  })
  makeRunFolder(base, 1, new Date(2026, 0, 2))
  const kept = folders.flatMap(({ path }, i) => (existsSync(path) ? [i] : []))
  expect(kept).toEqual([0, 1, 2, ...Array.from({ length: 18 }, (_, i) => i + 5)])
  mkdirSync(join(base, '.splitbrain', 'runs', '0-not-a-run'))
  utimesSync(join(base, '.splitbrain', 'runs', '0-not-a-run'), 0, 0)
  makeRunFolder(base, 1, new Date(2026, 0, 3))
  expect(readdirSync(join(base, '.splitbrain', 'runs'))).toContain('0-not-a-run')
})

test('a block lists its own stalls, and does not give them as the reason for a wrong answer', () => {
  const parsed = parseLab(labText(block('One', ['> get x', 'Oslo'])), 'a.md', labContext)
  const part = parsed.ok ? parsed.lab.runs[0]?.parts.find(({ kind }) => kind === 'lab') : undefined
  if (part?.kind !== 'lab' || part.steps[0] === undefined) throw new Error('the lab did not parse')
  const stalls = [
    { time: 5, ms: 80, labMs: 80, where: 'lab' },
    { time: 6, ms: 900, labMs: 900, where: 'n1' },
    { time: 1e12, ms: 5_000, labMs: 5_000, where: 'lab' },
  ]
  const judged = (answer: string) => {
    const draft = new BlockState('a.md', part, 'compare')
    draft.begin(1)
    for (const step of part.steps)
      draft.judge(
        step,
        {
          ...stored(answer),
          ...(answer === 'Oslo' ? { outcome: 'match', warning: null } : { outcome: 'mismatch', why: `expected Oslo, got ${answer}` }),
        },
        { ms: 1, lateMs: 0 },
        false,
      )
    draft.end(10, [], 0, null)
    return draft.result(stalls)
  }
  expect(judged('Turku')).toMatchObject({ status: 'failed', why: 'get x: expected Oslo, got Turku', stalls: stalls.slice(0, 2) })
  expect(judged('Oslo').why).toBe(null)
})

test('chaos keeps a majority, with one fault per kind and one cut at a time, and no link faults on a single node', () => {
  const members = ['n1', 'n2', 'n3', 'n4', 'n5']
  const options: ChaosOptions = { faults: CHAOS_FAULTS, everyMs: 1, holdMs: 1, keep: 'majority' }
  for (let seed = 0; seed < 50; seed++) {
    const random = seededRandom(String(seed))
    const planner = new ChaosPlanner(options, random)
    for (let i = 0; i < 40; i++) {
      const fault = planner.next({ members, unwell: ['n1'] })
      if (fault === null || random.chance(0.4)) for (const one of planner.inForce.slice(0, 1)) planner.ended(one)
      const hurting = planner.inForce.filter(({ command }) => /^(kill|powercut|sleep|isolate|cut) /.test(command))
      const hurt = new Set(['n1', ...hurting.flatMap(({ victims }) => victims)])
      expect(hurt.size).toBeLessThanOrEqual(2)
      const kinds = planner.inForce.map(({ kind }) => kind)
      expect(new Set(kinds).size).toBe(kinds.length)
      expect(kinds.filter((kind) => kind === 'cut' || kind === 'one-way').length).toBeLessThanOrEqual(1)
    }
    const alone = new ChaosPlanner({ ...options, keep: 'none' }, random).next({ members: ['n1'], unwell: [] })
    expect(['kill', 'sleep', 'powercut', 'clock', 'disk']).toContain(alone?.kind)
  }
})

test('chaos uses the current membership: it spares nodes that left, and a smaller cluster tolerates fewer faults', () => {
  const planner = new ChaosPlanner({ faults: ['kill', 'sleep'], everyMs: 1, holdMs: 1, keep: 'majority' }, seededRandom('7'))
  const first = planner.next({ members: ['n1', 'n2', 'n3'], unwell: [] })
  const members = ['n1', 'n2', 'n3'].filter((id) => id !== first?.victims[0])
  expect(planner.next({ members, unwell: [] })).toBe(null)
  expect(planner.next({ members: [...members, 'n4'], unwell: [] })?.kind).toBe(first?.kind === 'kill' ? 'sleep' : 'kill')
})

test("checking a long history does not block the caller's thread", async () => {
  const path = join(freshFolder(), 'history.jsonl')
  const events = history(20_000)
  writeFileSync(path, events.map((event) => JSON.stringify(event)).join('\n'))
  let turns = 0
  const turning = setInterval(() => turns++, 1)
  const limits = { timeMs: 30_000, configurations: 2_000_000 }
  expect(await checkInThread({ path, checker: 'linearizable', limits })).toMatchObject({ verdict: 'valid', operations: 20_000 })
  clearInterval(turning)
  expect(turns).toBeGreaterThan(10)
})

test('sequential and concurrent checks each get their own verdict', async () => {
  const limits = { timeMs: 30_000, configurations: 2_000_000 }
  const judged = async (operations: number): Promise<number> => {
    const path = join(freshFolder(), 'history.jsonl')
    const lines = history(operations).map((event) => JSON.stringify(event))
    writeFileSync(path, lines.join('\n'))
    return (await checkInThread({ path, checker: 'linearizable', limits })).operations
  }
  expect([await judged(2), await judged(4), ...(await Promise.all([6, 8, 10].map(judged))), await judged(12)]).toEqual([2, 4, 6, 8, 10, 12])
})

test('a check that throws or times out is unknown, and the next check still runs', async () => {
  const path = join(freshFolder(), 'history.jsonl')
  const limits = { timeMs: 30_000, configurations: 2_000_000 }
  writeFileSync(path, 'not a history')
  expect(await checkInThread({ path, checker: 'set', limits })).toMatchObject({
    verdict: 'unknown',
    why: expect.stringMatching(/^the check "set" crashed: .*not JSON/),
  })
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  try {
    const late = checkInThread({ path, checker: 'set', limits })
    vi.advanceTimersByTime(60_000)
    expect(await late).toMatchObject({ verdict: 'unknown', why: 'the check "set" did not end within 30 s' })
  } finally {
    vi.useRealTimers()
  }
})
