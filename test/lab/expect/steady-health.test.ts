/** Tests health expectations when the observed state changes or only appears to, using fake timers. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { HealthTimeline } from '../../../src/cluster/health/health-timeline.ts'
import type { CommandScope } from '../../../src/lab/context/command-context.ts'
import { labContext } from '../../../src/lab/context/lab-file-context.ts'
import { executeExpect } from '../../../src/lab/expect/claim-wait.ts'
import { ChangeLog } from '../../../src/lab/run/change-log.ts'
import { Session } from '../../../src/lab/session/session.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { findMode } from '../../../src/modes/core-modes.ts'

type State = 'healthy' | 'degraded' | 'unhealthy'
const raft = findMode('raft')

beforeEach(() => void vi.useFakeTimers({ now: 0 }))
afterEach(() => void vi.useRealTimers())

/** Runs the expectation and returns the lab's answer and its time. `seen` lists each observed state with its start in ms. */
async function ask(line: string, seen: readonly (readonly [number, State])[], predicted: State, uncertain = false): Promise<string> {
  vi.setSystemTime(0)
  const health = {
    get observed() {
      const [since, state] = seen.findLast(([fromMs]) => fromMs <= Date.now()) ?? [0, 'healthy']
      return { state, why: 'seen', since: since * 1e6 }
    },
    healthy: true,
    possibleStates: [],
    timeline: new HealthTimeline(),
    predicted: { state: predicted, uncertain, why: '' },
  }
  const run = {
    health,
    record: { changes: new ChangeLog() },
    load: { running: false },
    mode: { health: {} },
    cluster: { ids: [] },
    clock: { nowNs: () => Date.now() * 1e6 },
    options: { patience: 1 },
  }
  const scope = { run, session: new Session(1), signal: new AbortController().signal } as unknown as CommandScope
  const parsed = raft === null ? null : parseLine(line, { ...labContext, mode: raft })
  if (parsed?.ok !== true || parsed.command.name !== 'expect') throw new Error(`${line} is no expect`)
  const answer = executeExpect(scope, parsed.command.expectation).then(({ status, text = '' }) =>
    `${status} at ${Math.round(Date.now() / 100) / 10}s ${text}`.trim(),
  )
  await vi.advanceTimersByTimeAsync(60_000)
  return answer
}

test('a brief health blip that the faults rule out neither satisfies nor fails an expectation', async () => {
  const blink: readonly [number, State][] = [
    [0, 'degraded'],
    [3000, 'unhealthy'],
    [3130, 'degraded'],
  ]
  expect(await ask('expect unhealthy within 8s', blink, 'degraded')).toMatch(/^fail at 8s .*it is degraded/)
  expect(await ask('expect degraded for 5s', blink, 'degraded')).toBe('ok at 5s')
})

test('an unpredicted state is accepted once it persists; a predicted or uncertain one immediately', async () => {
  const outage: readonly [number, State][] = [
    [0, 'healthy'],
    [2000, 'unhealthy'],
  ]
  expect(await ask('expect unhealthy within 8s', outage, 'degraded')).toBe('ok at 3s')
  expect(await ask('expect unhealthy within 8s', outage, 'unhealthy')).toBe('ok at 2s')
  expect(await ask('expect unhealthy within 8s', outage, 'degraded', true)).toBe('ok at 2s')
})

test('within T for D: a brief blip that the faults rule out does not fail the expectation', async () => {
  const blink: readonly [number, State][] = [
    [0, 'degraded'],
    [1500, 'unhealthy'],
    [1700, 'degraded'],
  ]
  expect(await ask('expect degraded within 1s for 2s', blink, 'degraded')).toMatch(/^ok at 2\.[2-3]s$/)
  expect(await ask('expect degraded within 1s for 2s', blink, 'unhealthy')).toMatch(/^fail at 1\.5s /)
})

test('within T for D: the state must begin within T and last for D', async () => {
  const twice: readonly [number, State][] = [
    [0, 'healthy'],
    [1000, 'unhealthy'],
    [2000, 'degraded'],
    [4000, 'unhealthy'],
  ]
  expect(await ask('expect unhealthy within 5s for 2s', twice, 'unhealthy')).toBe('ok at 6s')
  expect(await ask('expect unhealthy within 3s for 2s', twice, 'unhealthy')).toMatch(
    /^fail at 3s .*it is degraded: seen; the condition was never true for longer than 1\.0s/,
  )
})
