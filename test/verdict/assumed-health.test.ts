import { expect, test } from 'vitest'
import { periodsNeededByState, periodsNeededByTimeline } from '../../src/verdict/assumed-health.ts'

const OUTAGE = { state: 'unhealthy', fromNs: 10, toNs: null, isConfirmed: false }

test.each([
  [{}, ['unhealthy'], 'degraded', 1],
  [{}, ['unhealthy'], 'unhealthy', 0],
  [{}, ['degraded', 'unhealthy'], 'degraded', 0],
  [{}, ['degraded', 'unhealthy'], 'healthy', 1],
  [{ isConfirmed: true }, ['unhealthy'], 'degraded', 0],
  [{ toNs: 20 }, ['unhealthy'], 'degraded', 0],
])('an assumed outage %j under a claim of %j, with %s seen, is needed %i times', (period, states, seen, needed) => {
  expect(periodsNeededByState([{ ...OUTAGE, ...period }], states, seen)).toHaveLength(needed)
})

test.each([
  [{}, ['healthy', 'unhealthy'], false, 1],
  [{}, ['healthy', 'unhealthy'], true, 0],
  [{}, ['healthy'], true, 1],
  [{ isConfirmed: true }, ['healthy', 'unhealthy'], false, 0],
  [{ toNs: 25 }, ['healthy', 'unhealthy'], false, 1],
  [{ toNs: 24 }, ['healthy', 'unhealthy'], false, 0],
  [{ fromNs: 96 }, ['healthy', 'unhealthy'], false, 0],
])('an assumed outage %j under the timeline %j, denied: %s, is needed %i times', (period, states, isDenial, needed) => {
  const timeline = { fromNs: 20, toNs: 100, shortestNs: 5 }
  expect(periodsNeededByTimeline([{ ...OUTAGE, ...period }], { states, isDenial }, timeline)).toHaveLength(needed)
})
