import { expect, test } from 'vitest'
import { dilationField } from '../../src/report/dilation.ts'
import { significantStalls, stalledMs, stallLongerThan } from '../../src/report/stalls.ts'

const stall = (endMs: number, ms: number, labMs?: number) => ({ time: endMs * 1e6, ms, where: 'lab', labMs })

test('only the lab time of a stall counts, which is all of it in an older result', () => {
  const [waitedFor, older] = [stall(1_000, 2_000, 200), stall(2_000, 300)]
  expect(significantStalls([waitedFor, older])).toEqual([older])
  expect([stallLongerThan([waitedFor, older], 100), stallLongerThan([waitedFor, older], 301)]).toEqual([older, undefined])
})

test('stalls that overlap count once, and only within the period', () => {
  expect(stalledMs([stall(1_500, 1_000), stall(1_600, 300), stall(3_200, 400), stall(900, 300)], 1e9, 3e9)).toBe(800)
})

test('a result tells of dilation only if time has waited noticeably', () => {
  expect(dilationField({ hostMs: 1_000, lagMs: 100, reachedFloor: false })).toEqual({})
  expect(dilationField({ hostMs: 4_000, lagMs: 3_000, reachedFloor: true })).toEqual({
    dilation: { waitedMs: 3_000, pace: 0.25, reachedFloor: true },
  })
})
