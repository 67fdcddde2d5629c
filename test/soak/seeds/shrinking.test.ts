/** Tests that failing seeds of Raft and Dynamo shrink to a few steps, which pass without the bug. */
import { expect, test } from 'vitest'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { shrinkSeedToSchedule } from '../../../src/sim/shrinking/schedule-shrinker.ts'
import { dynamo, raft } from '../../sim/simulated-modes.ts'

/** The search is stopped by a count of runs, so that the result does not depend on the machine's speed. */
const MAX_RUNS = 600
const MAX_SEED = 20

/** A change to a protocol gives a seed another run, so the test takes the first seed that catches the bug. */
async function shrinkFirstFailure(mode, bug: string) {
  const abort = new AbortController()
  const onProgress = ({ runs }: { readonly runs: number }): void => void (runs > MAX_RUNS && abort.abort())
  for (let seed = 1; seed <= MAX_SEED; seed++) {
    const shrunk = await shrinkSeedToSchedule({ mode, bug, seed, limitMs: Number.POSITIVE_INFINITY, signal: abort.signal, onProgress })
    if (shrunk !== null) return shrunk
  }
  throw new Error(`no seed up to ${MAX_SEED} catches ${bug}`)
}

test.each([
  { mode: raft, bug: 'local-reads', rule: 'read safety' },
  { mode: raft, bug: 'truncate-always', rule: 'records' },
  { mode: raft, bug: 'reply-before-sync', rule: 'durable before reply' },
  { mode: dynamo, bug: 'equal-dominates', rule: 'no acknowledged write lost' },
])('$bug shrinks to at most 40 steps', async ({ mode, bug, rule }) => {
  const shrunk = await shrinkFirstFailure(mode, bug)
  const ruleBrokenWith = (variant: string): string | undefined => {
    const run = new ScheduleRun({ mode, bug: variant, ...shrunk.schedule })
    run.apply(shrunk.schedule.choices)
    return run.judge()?.invariant
  }
  expect(shrunk.steps).toBeLessThanOrEqual(40)
  expect(ruleBrokenWith(bug)).toBe(rule)
  expect(ruleBrokenWith('none')).toBeUndefined()
})
