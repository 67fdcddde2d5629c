/**
 * Tests the lab's own invariant rows (checker verdicts so far, findings, node deaths), which are emitted when a row changes colour and
 * otherwise periodically.
 */
import { describe, expect, test } from 'vitest'
import type { Verdict } from '../../../../src/checkers/checker.ts'
import { type CheckFunction, type HistoryPrefix, IncrementalChecker } from '../../../../src/lab/run/sampling/incremental-checker.ts'
import { InvariantSampler } from '../../../../src/lab/run/sampling/invariant-sampler.ts'

const NOTHING: HistoryPrefix = { path: 'history.jsonl', events: 0, bytes: 0, upToNs: 0 }

function verdict(word: Verdict['verdict'], why = 'because', operations = 3): Verdict {
  return { verdict: word, why, witness: [], operations, open: 0 }
}

let clockMs = 0

/** Polls an incremental checker once per entry of `looks`, ten seconds apart. Each event counts as ten bytes. */
async function looked(judge: CheckFunction, ...looks: readonly Partial<HistoryPrefix>[]) {
  clockMs = 0
  const live = new IncrementalChecker('linearizable', judge, () => clockMs)
  for (const look of looks) {
    clockMs += 10_000
    await live.poll({ ...NOTHING, bytes: 10 * (look.events ?? 0), ...look })
  }
  return live.row
}

describe('the incremental verdict', () => {
  test('holds with an operation count, stays failed after a violation, and is unknown without a verdict', async () => {
    const name = 'linearizable so far'
    expect(await looked(async () => verdict('valid'))).toEqual({ name, holds: null, why: 'no operation was acknowledged' })
    expect(await looked(async () => verdict('valid'), { events: 2 })).toEqual({ name, holds: true, why: '3 operations' })
    expect(await looked(async () => verdict('unknown', 'out of time'), { events: 2 })).toEqual({ name, holds: null, why: 'out of time' })
    const answers = [verdict('valid'), verdict('invalid', 'stale read'), verdict('valid')]
    const inTurn: CheckFunction = async () => answers.shift() ?? verdict('unknown')
    expect(await looked(inTurn, { events: 2 }, { events: 4 }, { events: 6 })).toEqual({ name, holds: false, why: 'stale read' })
    expect(answers).toHaveLength(1)
    const breaks: CheckFunction = () => Promise.reject(new Error('no thread'))
    expect(await looked(breaks, { events: 2 })).toEqual({ name, holds: null, why: 'the checker crashed: no thread' })
  })

  test('checks only when there are new events, only the complete part of the file, and only up to the size limit', async () => {
    const asked: (number | undefined)[] = []
    const judge: CheckFunction = async ({ bytes }) => {
      asked.push(bytes)
      return verdict('valid')
    }
    const row = await looked(
      judge,
      { events: 2, bytes: 100 },
      { events: 2, bytes: 100 },
      { events: 9, bytes: 170 },
      { events: 30_000, bytes: 9e6 },
    )
    expect(asked).toEqual([100, 170])
    expect(row).toMatchObject({ holds: null, why: 'first 3 operations pass; check linearizable judges all' })
  })

  test('when the history outgrows the limit between polls, the longest allowed prefix is checked one last time', async () => {
    const asked: (number | undefined)[] = []
    const judge: CheckFunction = async ({ bytes = 0 }) => {
      asked.push(bytes)
      return verdict('valid', 'because', bytes / 10)
    }
    clockMs = 0
    const live = new IncrementalChecker('linearizable', judge, () => clockMs)
    const at = async (ms: number, events: number): Promise<unknown> => {
      clockMs = ms
      await live.poll({ ...NOTHING, events, bytes: events * 100 })
      return [live.row.holds, live.row.why]
    }
    expect(await at(2_000, 6_000)).toEqual([true, '60000 operations'])
    expect(await at(3_000, 19_000)).toEqual([true, '60000 operations'])
    expect(await at(3_250, 21_000)).toEqual([true, '60000 operations'])
    expect(await at(8_000, 40_000)).toEqual([true, '190000 operations'])
    const given = [null, 'first 190000 operations pass; check linearizable judges all']
    expect([await at(20_000, 90_000), await at(30_000, 95_000)]).toEqual([given, given])
    expect(asked).toEqual([600_000, 1_900_000])
  })

  test('if the history grew too long before any prefix was verified, the row has no verdict', async () => {
    const never: CheckFunction = () => Promise.reject(new Error('not asked'))
    const none = { holds: null, why: 'too large to check while running; check linearizable judges it' }
    expect(await looked(never, { events: 30_000 })).toMatchObject(none)
  })

  test('a slow check delays the next one', async () => {
    let looks = 0
    const slow: CheckFunction = async (_, begun) => {
      looks++
      begun()
      clockMs += 1_000
      return verdict('valid')
    }
    await looked(slow, { events: 2 }, { events: 4 }, { events: 6 }, { events: 8 }, { events: 10 }, { events: 12 })
    expect(looks).toBe(3)
  })

  test('after a fast check, new operations are checked within two seconds, regardless of thread startup time', async () => {
    const answers = [verdict('valid'), verdict('invalid', 'stale read')]
    const judge: CheckFunction = async (_, begun) => {
      clockMs += 300
      begun()
      return answers.shift() ?? verdict('unknown')
    }
    clockMs = 0
    const live = new IncrementalChecker('linearizable', judge, () => clockMs)
    clockMs = 2_000
    await live.poll({ ...NOTHING, events: 2, bytes: 20 })
    const judgedMs = clockMs
    await live.poll({ ...NOTHING, events: 4, bytes: 40 })
    expect(live.row.holds).toBe(true)
    clockMs = judgedMs + 1_700
    await live.poll({ ...NOTHING, events: 4, bytes: 40 })
    expect(live.row).toMatchObject({ holds: false, why: 'stale read' })
  })

  test('an operation counted before it reached the file is checked once it is written', async () => {
    const row = await looked(
      async ({ bytes = 0 }) => verdict('valid', 'because', bytes / 20),
      { events: 4, bytes: 20 },
      { events: 4, bytes: 40 },
    )
    expect(row.why).toBe('2 operations')
  })
})

describe("the lab's own invariant rows", () => {
  const damaged = new Map<string, string>()
  const fresh = (): InvariantSampler => new InvariantSampler({ settings: {}, mode: {}, damage: (id) => damaged.get(id) })
  const rows = (invariants: InvariantSampler, nowMs: number) => invariants.sample([], nowMs)?.rows.map(({ holds, why }) => [holds, why])
  const died = (node: string, reason: string) => ({ time: 1, type: 'exit', text: `${node} ${reason}: why`, node, reason })

  test("a finding and a node death each fail their own row, which shows the event's text", () => {
    const invariants = fresh()
    expect(rows(invariants, 0)).toEqual([
      [true, 'no finding'],
      [true, 'none did'],
    ])
    expect(rows(invariants, 5_000)).toBeUndefined()
    invariants.onEvent({ time: 1, type: 'finding', text: 'FINDING unhealthy for 5 s' })
    expect(rows(invariants, 5_050)).toEqual([
      [false, 'FINDING unhealthy for 5 s'],
      [true, 'none did'],
    ])
    invariants.onEvent(died('n2', 'crashed'))
    expect(rows(invariants, 5_100)).toEqual([
      [false, 'FINDING unhealthy for 5 s'],
      [false, 'n2 crashed: why'],
    ])
  })

  test('a halt on a disk that the lab corrupted is expected, but a crash is a violation', () => {
    damaged.set('n3', 'disk flip')
    const invariants = fresh()
    invariants.onEvent(died('n3', 'halted'))
    expect(rows(invariants, 0)?.[1]).toEqual([true, 'n3 halted, as it must: disk flip'])
    invariants.onEvent(died('n3', 'crashed'))
    expect(rows(invariants, 100)?.[1]).toEqual([false, 'n3 crashed: why'])
  })

  test("a passing row's detail is published every two seconds, and a verdict change immediately", () => {
    let [holds, seen] = [true, 0]
    const watch = { checkStatuses: () => {}, onEvent: () => {}, rows: () => [{ name: 'r', holds, why: `up to ${seen}` }] }
    const invariants = new InvariantSampler({
      settings: {},
      mode: { observers: { createInvariantWatch: () => watch } },
      damage: () => undefined,
    })
    const told = (nowMs: number) => rows(invariants, nowMs)?.[0]
    expect(told(0)).toEqual([true, 'up to 0'])
    seen = 7
    expect(told(1_000)).toBeUndefined()
    expect(told(2_000)).toEqual([true, 'up to 7'])
    holds = false
    expect(told(2_100)).toEqual([false, 'up to 7'])
  })

  test('a violated rule emits one event; findings and deaths emit no additional event', () => {
    let holds = true
    const watch = { checkStatuses: () => {}, onEvent: () => {}, rows: () => [{ name: 'r', holds, why: 'seen' }] }
    const invariants = new InvariantSampler({
      settings: {},
      mode: { observers: { createInvariantWatch: () => watch } },
      damage: () => undefined,
    })
    invariants.onEvent({ time: 1, type: 'finding', text: 'FINDING unhealthy for 5 s' })
    expect(invariants.newlyBroken()).toEqual([])
    holds = false
    expect(invariants.newlyBroken()).toEqual([{ name: 'r', holds: false, why: 'seen' }])
    expect(invariants.newlyBroken()).toEqual([])
  })
})
