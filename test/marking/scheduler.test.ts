import { expect, it } from 'vitest'
import { wasIdle } from '../../src/marking/runs/host-capacity.ts'
import { markInPasses, type SchedulableGroup } from '../../src/marking/runs/scheduler.ts'

/** A `waited` group was starved of CPU and is settled by a rerun at low concurrency. A `waits` group is starved in that rerun too. */
type Kind = 'sure' | 'waited' | 'waits' | 'spoiled'

/** Returns, for each group of identical submissions, the passes it went through and how many runs were active in each. */
async function passes(kinds: readonly Kind[], jobs: number): Promise<readonly string[]> {
  let running = 0
  const piles = kinds.map((kind) => {
    const did: string[] = []
    const run = (name: string, staysOpen: boolean) => async (): Promise<void> => {
      running++
      await Promise.resolve()
      did.push(name === 'begin' ? name : `${name} ${running}`)
      await new Promise(setImmediate)
      pile.needsRerun = staysOpen
      running--
    }
    const pile: Omit<SchedulableGroup, 'needsRerun'> & { needsRerun: boolean; did: string[] } = {
      did,
      needsRerun: false,
      wasOnlyStarved: kind === 'waited' || kind === 'waits',
      runFirstPass: run('begin', kind !== 'sure'),
      runSecondPass: run('confirm', kind === 'waits'),
      runAlone: run('repeat', false),
    }
    return pile
  })
  const room = { initial: jobs, max: jobs, low: 2, isIdle: async () => false }
  await markInPasses(piles, room, { begin: () => {}, finish: ({ did }) => did.push('finish') })
  return piles.map(({ did }) => did.join(', '))
}

it('starved submissions rerun at low concurrency, unresolved ones rerun alone, and each is finished once', async () => {
  expect(await passes(['sure', 'waited', 'waits', 'spoiled'], 4)).toEqual([
    'begin, finish',
    'begin, confirm 2, finish',
    'begin, confirm 2, repeat 1, finish',
    'begin, repeat 1, finish',
  ])
})

it('a submission that was starved at low concurrency is rerun alone', async () => {
  expect(await passes(['waited', 'waited'], 2)).toEqual(['begin, repeat 1, finish', 'begin, repeat 1, finish'])
})

it('idleness is measured between two CPU samples, and is false if the system reports no CPU times', () => {
  const before = { busyMs: 90_000, allMs: 100_000 }
  expect(wasIdle(before, { busyMs: 90_500, allMs: 101_000 })).toBe(true)
  expect(wasIdle(before, { busyMs: 90_900, allMs: 101_000 })).toBe(false)
  expect(wasIdle({ busyMs: 0, allMs: 0 }, { busyMs: 0, allMs: 0 })).toBe(false)
})
