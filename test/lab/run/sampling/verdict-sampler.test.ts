/** Tests what the header may say of a history: each case feeds the sampler, and reads the summary of its rows. */
import { expect, test } from 'vitest'
import type { Verdict } from '../../../../src/checkers/checker.ts'
import { ruleRowsOf, summariseVerdicts, type VerdictRow } from '../../../../src/events/history-verdicts.ts'
import { emptyScene } from '../../../../src/events/scene/scene.ts'
import { reduceScene } from '../../../../src/events/scene/scene-reducer.ts'
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { TimedVerdict } from '../../../../src/lab/run/checking/unchecked-operations.ts'
import { RunTimeline } from '../../../../src/lab/run/recording/run-timeline.ts'
import { VerdictSampler } from '../../../../src/lab/run/sampling/verdict-sampler.ts'
import { dynamo } from '../../../../src/modes/dynamo/mode.ts'
import { raft } from '../../../../src/modes/raft/mode.ts'
import type { Mode } from '../../../../src/protocol/mode.ts'

const verdictOf = (verdict: Verdict['verdict']): Verdict => ({ verdict, why: 'why', witness: [], operations: 2, open: 0 })

function sampled(mode: Mode) {
  let [nowMs, events, live, checkMs] = [0, 0, verdictOf('valid'), 0]
  let rows: readonly VerdictRow[] = []
  const checked = new Map<string, TimedVerdict>()
  const history = { path: '', bytes: 0, bytesUpToNs: 0, writtenEvents: () => ({ length: events }), recorder: { faults: () => [] } }
  const run = { mode, history, record: { checked, timeline: new RunTimeline({}) }, options: { mode, sync: 'always', bug: 'none' } }
  const check = async (): Promise<Verdict> => {
    nowMs += checkMs
    return live
  }
  const sampler = new VerdictSampler(run as unknown as ConstructorParameters<typeof VerdictSampler>[0], check, () => nowMs)
  const tickNs = (): number => ++nowMs * 1e6
  return {
    sampler,
    /** Ends an operation, and returns whether a sample is due at once. */
    operate(f: string, count = 1): boolean {
      events += 2 * count
      history.bytes += count
      const event: HistoryEvent = { type: 'ok', f, key: 'k', value: null, process: 0, time: tickNs(), client: 'c0' }
      history.bytesUpToNs = tickNs()
      return sampler.record(event)
    },
    async checkLive(verdict: Verdict['verdict'], takesMs = 0): Promise<void> {
      live = verdictOf(verdict)
      checkMs = takesMs
      nowMs += 60_000
      await sampler.poll()
    },
    type: (name: string, verdict: Verdict['verdict'], more: Partial<Verdict> = {}) =>
      checked.set(name, { verdict: { ...verdictOf(verdict), ...more }, atNs: tickNs() }),
    summary() {
      rows = sampler.sample()?.rows ?? rows
      return summariseVerdicts({ verdicts: rows, invariants: [] })
    },
  }
}

test('a pass covers the whole history only until the next operation ends', async () => {
  const { operate, checkLive, summary } = sampled(raft)
  expect(summary().state).toBe('unjudged')
  operate('get')
  expect(summary().state).toBe('unjudged')
  await checkLive('valid')
  expect(summary().state).toBe('whole')
  expect([operate('put'), operate('put')]).toEqual([true, false])
  expect(summary()).toMatchObject({ state: 'behind', upToNs: 2e6 })
  await checkLive('invalid')
  expect(summary()).toMatchObject({ state: 'broken', check: 'linearizable', isPromised: true })
})

test('the live check lags if it is slow or the history is too long, and a typed check catches up', async () => {
  const { operate, checkLive, type, summary } = sampled(raft)
  operate('get')
  await checkLive('valid', 1_000)
  operate('get')
  expect(summary().state).toBe('lagging')
  await checkLive('valid')
  operate('get')
  expect(summary().state).toBe('behind')
  operate('get', 50_000)
  await checkLive('valid')
  expect(summary().state).toBe('lagging')
  type('linearizable', 'valid')
  expect(summary().state).toBe('whole')
})

test('operations that the live check cannot judge need their own check', async () => {
  const { operate, checkLive, type, summary } = sampled(raft)
  operate('get')
  operate('lock')
  await checkLive('valid')
  expect(summary().state).toBe('partial')
  type('locks', 'valid')
  expect(summary().state).toBe('whole')
  operate('unlock')
  await checkLive('valid')
  expect(summary()).toMatchObject({ state: 'behind', check: 'locks' })
})

test('Dynamo never promised linearizability, so it is no invariant there, and a lost write outranks it', async () => {
  const { sampler, operate, checkLive, type, summary } = sampled(dynamo)
  expect(sampler.promisedLiveChecks).toEqual([])
  operate('get')
  await checkLive('invalid')
  expect(summary()).toMatchObject({ state: 'broken', check: 'linearizable', isPromised: false })
  type('nothing-lost', 'invalid')
  expect(summary()).toMatchObject({ state: 'broken', check: 'nothing-lost', isPromised: true })
})

test.each([
  ['reads: local', false],
  ['--bug local-reads', true],
])('a violation that %s explains', (name, isPromised) => {
  const { type, summary } = sampled(raft)
  type('linearizable', 'invalid', { responsible: { name, effect: '' } })
  expect(summary()).toMatchObject({ state: 'broken', isPromised })
})

test('a recording without verdict events shows its checks and its violated invariants', () => {
  const check = (verdict: Verdict['verdict']) => ({ time: 5, type: 'check', name: 'linearizable', verdict: verdictOf(verdict) })
  const passed = reduceScene(emptyScene('raft', []), check('valid'))
  expect(summariseVerdicts(passed)).toMatchObject({ state: 'behind', upToNs: 5 })
  const later = reduceScene(passed, { time: 6, type: 'invariants', rows: [{ name: 'linearizable so far', holds: false, why: '' }] })
  expect(summariseVerdicts(later).state).toBe('broken')
  expect(ruleRowsOf(reduceScene(later, check('invalid'))).map(({ holds }) => holds)).toEqual([false])
})
