import { expect, test } from 'vitest'
import { HealthTimeline } from '../../../src/cluster/health/health-timeline.ts'

const S = 1_000_000_000

function ribbon(...stretches: readonly (readonly ['healthy' | 'degraded' | 'unhealthy', number])[]): HealthTimeline {
  const made = new HealthTimeline()
  for (const [state, seconds] of stretches) made.push(state, seconds * S)
  return made
}

function text(made: HealthTimeline, sinceNs: number, nowNs: number): string {
  return made
    .since(sinceNs, nowNs)
    .map(({ state, fromNs, toNs }) => `${state} ${((toNs - fromNs) / S).toFixed(1)}s`)
    .join(' | ')
}

test('formats one line with each state and its duration', () => {
  const made = ribbon(['healthy', 0], ['degraded', 3], ['unhealthy', 9.1])
  expect(text(made, 0, 13.3 * S)).toBe('healthy 3.0s | degraded 6.1s | unhealthy 4.2s')
})

test('a state shorter than a second is merged into the previous one', () => {
  const made = ribbon(['healthy', 0], ['degraded', 3], ['healthy', 3.5], ['degraded', 6])
  expect(text(made, 0, 8 * S)).toBe('healthy 6.0s | degraded 2.0s')
})

test('the current state is omitted until it has lasted a second', () => {
  const made = ribbon(['healthy', 0], ['unhealthy', 5])
  expect(made.since(0, 5.9 * S).map(({ state }) => state)).toEqual(['healthy'])
  expect(made.since(0, 6 * S).map(({ state }) => state)).toEqual(['healthy', 'unhealthy'])
})

test('a later window begins with the state current at its start', () => {
  const made = ribbon(['unhealthy', 0], ['healthy', 2])
  made.push('degraded', 6 * S)
  expect(text(made, 4 * S, 8 * S)).toBe('healthy 2.0s | degraded 2.0s')
  expect(text(made, 8 * S, 8.2 * S)).toBe('')
})

test('repeating the current state adds no entry', () => {
  expect(ribbon(['healthy', 0], ['healthy', 1]).all).toEqual([{ state: 'healthy', fromNs: 0 }])
})

test('a backdated state replaces the entries recorded since its start', () => {
  const made = ribbon(['healthy', 0], ['degraded', 6.5], ['unhealthy', 6])
  made.push('degraded', 9.2 * S)
  expect(text(made, 0, 11 * S)).toBe('healthy 6.0s | unhealthy 3.2s | degraded 1.8s')
})

test('a backdated state equal to the preceding one leaves a single interval', () => {
  expect(ribbon(['unhealthy', 0], ['degraded', 4], ['unhealthy', 3]).all).toEqual([{ state: 'unhealthy', fromNs: 0 }])
})

test('a short outage is listed only if it was kept', () => {
  const timeline = new HealthTimeline()
  timeline.push('healthy', 0)
  timeline.push('unhealthy', 2e9)
  timeline.keepCurrent()
  timeline.push('healthy', 2.1e9)
  timeline.push('unhealthy', 4e9)
  timeline.push('healthy', 4.1e9)
  expect(timeline.since(0, 6e9).map(({ state }) => state)).toEqual(['healthy', 'unhealthy', 'healthy'])
})
