import { expect, test } from 'vitest'
import { dilationField } from '../../src/report/dilation.ts'
import { significantStalls, stalledMs, stallLongerThan } from '../../src/report/stalls.ts'

const stall = (endMs: number, ms: number, labMs = ms) => ({ time: endMs * 1e6, ms, where: 'lab', labMs })

test('only the lab time of a stall counts', () => {
  const [waitedFor, inRealTime] = [stall(1_000, 2_000, 200), stall(2_000, 300)]
  expect(significantStalls([waitedFor, inRealTime])).toEqual([inRealTime])
  expect([stallLongerThan([waitedFor, inRealTime], 100), stallLongerThan([waitedFor, inRealTime], 301)]).toEqual([inRealTime, undefined])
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
