import { expect, it } from 'vitest'
import { LIMITS, TICK_MS } from '../../src/browser-lab/run/recording.ts'
import { Timeline } from '../../src/browser-lab/worker/timeline.ts'
import { emptyScene } from '../../src/events/scene/scene.ts'
import { SLOW } from '../quick-tier.ts'

/** Stores a run in which an event with a text happens at each time for which `hasEvent` holds. */
function timelineOf(lengthMs: number, hasEvent: (atMs: number) => boolean, stepMs = TICK_MS): Timeline {
  const timeline = new Timeline()
  let scene = emptyScene('raft', ['n1'])
  for (let atMs = 0; atMs <= lengthMs; atMs += stepMs) {
    if (hasEvent(atMs)) scene = { ...scene, events: [{ time: atMs, type: 'note', text: 'something' }] }
    timeline.add({ atMs, labNs: atMs * 1e6, hash: '', scene, lesson: null, session: null })
  }
  return timeline
}

it('keeps the recent past finely, and of the older past every two seconds and every event', () => {
  const timeline = timelineOf(600_000, (atMs) => atMs === 10_500)
  expect([599_950, 11_900, 10_400, 30_700, -5].map((atMs) => timeline.at(atMs)?.atMs)).toEqual([599_900, 10_500, 10_000, 30_500, 0])
  expect(timeline.notable(500_000, -1)?.atMs).toBe(10_500)
  expect(timeline.notable(10_500, 1)).toBeUndefined()
})

it('keeps a bounded number of moments of the longest run, even if something happens all the time', SLOW, () => {
  const timeline = timelineOf(LIMITS.ms, () => true, 100)
  let count = 0
  for (let frame = timeline.notable(0, 1); frame !== undefined; frame = timeline.notable(frame.atMs, 1)) count++
  expect(count).toBeLessThan(5_000)
})
