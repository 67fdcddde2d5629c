import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { downsampleTimeline, StateTimeline } from '../../../src/report/recording/state-timeline.ts'

interface Change {
  readonly fromNs: number
  readonly state: string
}

const same = (a: Change, b: Change): boolean => a.state === b.state

/** Returns the total time spent in each state, up to `endNs`. */
function shares(changes: readonly Change[], endNs: number): Readonly<Record<string, number>> {
  const sums: Record<string, number> = {}
  for (const [i, { fromNs, state }] of changes.entries()) sums[state] = (sums[state] ?? 0) + (changes[i + 1]?.fromNs ?? endNs) - fromNs
  return sums
}

describe('timeline downsampling', () => {
  it('preserves every state, its time share and the newest change, within the limit', async () => {
    const steps = fc.array(fc.record({ ns: fc.integer({ min: 1_000, max: 1_000_000 }), state: fc.constantFrom('a', 'b', 'c') }), {
      minLength: 1,
      maxLength: 300,
    })
    await fc.assert(
      fc.property(steps, fc.integer({ min: 6, max: 60 }), (all, most) => {
        const changes: Change[] = []
        let fromNs = 0
        for (const { ns, state } of all) {
          if (changes.at(-1)?.state !== state) changes.push({ fromNs, state })
          fromNs += ns
        }
        const shown = downsampleTimeline(changes, same, most)
        expect(shown.length).toBeLessThanOrEqual(Math.max(most, 0))
        expect(shown.at(-1)?.state).toBe(changes.at(-1)?.state)
        expect(shown.map((one) => one.fromNs)).toEqual(shown.map((one) => one.fromNs).sort((a, b) => a - b))
        const [was, is] = [shares(changes, fromNs), shares(shown, fromNs)]
        expect(Object.keys(is).sort()).toEqual(Object.keys(was).sort())
        for (const [state, ns] of Object.entries(was)) expect(Math.abs((is[state] ?? 0) - ns)).toBeLessThan(100)
      }),
    )
  })

  it('a stable hour next to a flapping minute keeps its position', () => {
    const wild = Array.from({ length: 60 }, (_, i) => ({ fromNs: 3_600e9 + i * 1e9, state: i % 2 === 0 ? 'down' : 'up' }))
    const [up, down] = downsampleTimeline([{ fromNs: 0, state: 'up' }, ...wild], same, 20)
    expect([up?.fromNs, down?.state]).toEqual([0, 'down'])
    expect(Math.abs((down?.fromNs ?? 0) - 3_600e9)).toBeLessThan(400e9)
  })

  it('over a run of hours, the list stays bounded and time shares stay accurate', () => {
    const changes = new StateTimeline<Change>(same, 40)
    for (let i = 0; i < 10_000; i++) changes.push({ fromNs: i * 1e9, state: i % 4 === 3 ? 'down' : i % 2 === 0 ? 'up' : 'weak' })
    expect(changes.all.length).toBeLessThanOrEqual(40)
    expect(changes.left).toBeGreaterThan(9_900)
    const { up = 0, weak = 0, down = 0 } = shares(changes.all, 10_000e9)
    expect([up, weak, down].map((ns) => Math.round(ns / 1e9))).toEqual([5_000, 2_500, 2_500])
  })

  it('keeps the newest changes when no state repeats', () => {
    const terms = Array.from({ length: 50 }, (_, i) => ({ fromNs: i, state: `term ${i}` }))
    expect(downsampleTimeline(terms, same, 5).map(({ state }) => state)).toEqual(['term 45', 'term 46', 'term 47', 'term 48', 'term 49'])
  })
})
