import { expect, test } from 'vitest'
import { shardPanel } from '../../../../src/protocol/display-panels.ts'
import { menuOf, rowsOf, withPicturedLab } from './pictured-lab.ts'

test("a server's menu moves a shard, and a recording without a picture gives the same panel", () =>
  withPicturedLab({ mode: 'sharded' }, async (after) => {
    const scene = await after(...menuOf(await after(), 'n4'))
    expect(rowsOf(scene, 'Shards')).toEqual({ g1: ['p1–p31'], g2: ['p0', 'p32–p63'] })
    const recorded = scene.parts && shardPanel(scene.parts)
    expect(scene.picture?.panels?.at(-1)?.rows?.map(({ items }) => items)).toEqual(recorded?.rows?.map(({ items }) => items))
    expect(scene.picture?.panels?.[0]?.rows?.map(({ items }) => items)).toMatchObject([
      [
        { text: 'g1', size: 32 },
        { text: 'g2', size: 32 },
      ],
      [
        { text: '', size: 1 },
        { text: 'g1', size: 31 },
        { text: 'g2', size: 32 },
      ],
      [
        { style: 'strong', size: 1 },
        { style: 'dim', size: 63 },
      ],
    ])
  }))

test('prepared groups keep their locks until the coordinator is back', () =>
  withPicturedLab({ mode: 'sharded', settings: { placement: 'range', coordinator: 'one' } }, async (after) => {
    const held = await after('begin as=c1', 'put alice 1 as=c1', 'put zoe 2 as=c1', 'commit stop=prepared as=c1', 'expect prepared = 2')
    expect(rowsOf(held, 'Votes')).toEqual({ c1: ['yes', 'yes', 'not yet'] })
    expect(held.picture?.arrows).toMatchObject([{ to: 't0' }, { to: 't0' }])

    const blocked = await after('kill t0', 'go as=c1 timeout=1m &', 'add alice 1 as=c2 timeout=1m &', 'expect waiters(g1) = 1')
    expect(rowsOf(blocked, 'Votes')).toEqual({ c1: ['yes', 'yes', 'unknown'] })
    expect(rowsOf(blocked, 'Locks')).toEqual({ g1: ['c1 writes alice', 'c2 waits for alice'], g2: ['c1 writes zoe'] })

    const ended = await after('restart t0', 'await all', 'expect locked = 0')
    expect(rowsOf(ended, 'Votes')).toEqual({ c1: ['yes', 'yes', 'commit'] })
    expect(rowsOf(ended, 'Locks')).toEqual({ g1: [], g2: [] })
  }))

test('a wounded transaction is shown beside the older one that committed', () =>
  withPicturedLab({ mode: 'sharded' }, async (after) => {
    const scene = await after('begin as=c1', 'get a as=c1', 'begin as=c2', 'get a as=c2', 'put a 1 as=c1', 'commit as=c1')
    expect(rowsOf(scene, 'Votes')).toEqual({ c1: ['yes', 'commit'], c2: [null, 'abort: wounded'] })
    await after('load start mix=pay keys=10 clients=8 rate=40/s', 'wait 1s', 'kill n1 n2 n3 v0')
  }))
