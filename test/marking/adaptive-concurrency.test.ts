import { expect, it } from 'vitest'
import { forEachAdaptively } from '../../src/marking/runs/adaptive-concurrency.ts'

/** Returns, for each item, how many items were running when it started, itself included. */
async function crowdOf(calm: readonly boolean[], most: number, sure = most, fit = most): Promise<readonly number[]> {
  let running = 0
  const seen: number[] = []
  const turn = (): Promise<void> => new Promise(setImmediate)
  const isIdle = (): Promise<boolean> => turn().then(() => running < fit)
  await forEachAdaptively(calm, { initial: sure, max: most, isIdle }, async (isCalm) => {
    seen.push(++running)
    for (let turns = 0; turns < (sure < most ? 20 : 1); turns++) await turn()
    running--
    return isCalm
  })
  return seen
}

it('runs each job once, up to the concurrency limit', async () => {
  expect(await crowdOf([true, true, true, true, true], 2)).toEqual([1, 2, 2, 2, 2])
  expect(await crowdOf([], 2)).toEqual([])
})

it('concurrency drops to a minimum of one under host load, and recovers when the load ends', async () => {
  const seen = await crowdOf([...Array(8).fill(false), ...Array(12).fill(true)], 4)
  expect(Math.max(...seen.slice(0, 4))).toBe(4)
  expect(Math.min(...seen.slice(4, 10))).toBe(1)
  expect(Math.max(...seen.slice(10))).toBe(4)
})

it('concurrency exceeds the processor count only while the host is idle', async () => {
  const calm = Array(20).fill(true)
  expect(Math.max(...(await crowdOf(calm, 7, 2, 0)))).toBe(2)
  expect(Math.max(...(await crowdOf(calm, 7, 2, 5)))).toBe(5)
  expect(Math.max(...(await crowdOf(calm, 7, 2, 100)))).toBe(7)
})

it('a busy host drops to one job at a time immediately, whatever the idle limit', async () => {
  expect((await crowdOf(Array(5).fill(false), 7, 2, 0)).slice(2)).toEqual([1, 1, 1])
})
