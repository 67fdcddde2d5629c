/** Tests that the picture of a Spark job has each partition on its worker, and marks the lost and the recomputed ones. */
import { expect, test } from 'vitest'
import type { Scene } from '../../../../src/events/scene/scene.ts'
import { plainTextOf } from '../../../../src/protocol/display-types.ts'
import { textsOf, withPicturedLab } from './pictured-lab.ts'

/** A task outlasts the second that passes before each look at the picture. */
const SETUP = { mode: 'jobs', settings: { nodes: '2', work: '2s', silence: '3s' } }

function held({ picture }: Scene, id: string, style?: string): readonly (string | null)[] {
  return textsOf(picture?.nodes?.[id]?.holds?.filter((item) => typeof item !== 'string' && item.style === style && !item.tentative))
}

const recomputedCells = ({ tasks }: Scene): number => (tasks?.grid ?? []).slice(1).map(plainTextOf).join().split('*').length - 1

test('a cached partition is lost with its worker, and is loaded again on another', () =>
  withPicturedLab(SETUP, async (after) => {
    const loading = await after('job sums rounds=4 parts=2 &')
    expect(loading.picture?.nodes?.q0?.label).toBe('driver')
    expect(loading.picture?.nodes?.n1?.holds).toMatchObject([{ text: '▸round 1' }, { text: 'part 1', tentative: true }])
    const full = await after('expect round = 2 within 30s')
    expect([held(full, 'n1'), held(full, 'n2')]).toEqual([['part 1'], ['part 2']])
    expect((await after('kill n1')).picture?.nodes?.n1?.holds).toEqual([{ text: 'part 1', style: 'bad' }])
    const back = await after('expect recomputed = 1 within 30s')
    expect([held(back, 'n2'), held(back, 'n2', 'good'), recomputedCells(back)]).toEqual([['part 2'], ['part 1'], 1])
    const done = await after('await c0')
    expect(['n1', 'n2'].flatMap((id) => done.picture?.nodes?.[id]?.holds)).toEqual([])
  }))

test('a job without a cache keeps nothing, and so loses nothing', { tags: 'deep' }, () =>
  withPicturedLab(SETUP, async (after) => {
    const scene = await after('job sums rounds=3 parts=2 cache=off &', 'expect round = 2 within 30s', 'kill n1')
    expect([scene.picture?.nodes?.n1?.holds, held(scene, 'n2')]).toEqual([[], []])
  }),
)

test('shuffle output is recomputed from the checkpoint on', { tags: 'deep' }, () =>
  withPicturedLab(SETUP, async (after) => {
    const before = await after('job ranks rounds=5 parts=2 checkpoint=2 &', 'expect round = 4 within 1m')
    expect(held(before, 'n2')).toEqual(['R1:P2', 'R2:P2', 'R3:P2'])
    expect(before.picture?.arrows).toMatchObject([{ from: 'n2', to: 'n1', label: 'R3' }])
    expect(textsOf(before.picture?.nodes?.q0?.holds)).toEqual(['checkpoint R2'])
    expect(held(await after('kill n2'), 'n2', 'bad')).toEqual(['R1:P2', 'R2:P2', 'R3:P2'])
    expect((await after('wait 6s')).picture?.arrows).toMatchObject([{ from: 'q0', to: 'n1', label: 'R2' }])
    const back = await after('expect recomputed = 2 within 1m')
    expect([held(back, 'n1', 'good'), held(back, 'n2', 'bad')]).toEqual([
      ['R2:P2', 'R3:P2'],
      ['R2:P2', 'R3:P2'],
    ])
    expect([held(back, 'n2', 'dim').length, recomputedCells(back)]).toEqual([1, 2])
  }),
)

test('a pause and a dead driver lose no partition, but a restart does', { tags: 'deep' }, () =>
  withPicturedLab({ mode: 'jobs', settings: { ...SETUP.settings, silence: '1m' } }, async (after) => {
    await after('job sums rounds=16 parts=2 &', 'expect round = 2 within 1m')
    expect(held(await after('sleep n2'), 'n2')).toEqual(['part 2'])
    const restarted = await after('wake n2', 'kill n1', 'restart n1')
    expect([held(restarted, 'n1'), held(restarted, 'n1', 'bad')]).toEqual([[], ['part 1']])
    expect(held(await after('kill q0'), 'n2')).toEqual(['part 2'])
  }),
)

test('the panel of the rounds has their times to scale', () =>
  withPicturedLab({ mode: 'jobs', settings: { work: '200ms', panel: 'rounds' } }, async (after) => {
    expect((await after()).picture?.nodes?.q0?.label).toBe('driver')
    const { picture } = await after('job sums rounds=2 parts=4')
    const tenths = picture?.panels?.[0]?.rows?.map(({ items }) => items.map((item) => Math.round(Number(item?.size) / 100)))
    expect(tenths).toEqual([[10], [2, 8]])
    expect((await after('job count lines="a"')).picture?.nodes?.q0?.label).toBe('coordinator')
  }))
