import { expect, test } from 'vitest'
import { give } from '../node-runs.ts'
import { withDrawnLab } from './drawn-lab.ts'
import { held, runMenu } from './held-items.ts'

test('a stale set is marked in the cache of its key, until that cache is emptied', () =>
  withDrawnLab({ mode: 'memcache' }, async (lab) => {
    await lab.ask('set leases=fills invalidate=client lease-time=1m', 'put price old', 'hold d0 -> c2')
    await give(lab.run, 'get other as=c2 timeout=1m', false)
    expect(await held(lab, 1, ({ tentative }) => tentative)).toMatchObject([{ text: 'lease other' }])
    for (const line of ['set leases=off', 'hold d0 -> c1']) await give(lab.run, line)
    await give(lab.run, 'get price as=c1 timeout=1m', false)
    for (const line of ['expect db-reads = 2 within 5s', 'put price new']) await give(lab.run, line)
    await held(lab, 1, ({ id, text }) => id === 'd0' && text === 'price=new')
    expect(lab.run.lab.scene.picture?.arrows?.map(({ from, to }) => `${from} ${to}`).sort()).toEqual(['c1 d0', 'c2 d0'])
    await lab.ask('release')
    const [stale] = await held(lab, 1, ({ style }) => style === 'bad')
    expect(stale?.text).toBe('price=old')
    await lab.ask(`expect cache(price) = ${stale?.id}`, 'expect cached(price) = old')
    const links = lab.run.lab.scene.picture?.links ?? []
    expect(links.filter(([from]) => !/^(?:c\d|load)$/.test(from))).toEqual([])
    expect(links.flatMap(([from, to]) => (from === 'c1' ? to : []))).toEqual(['d0', 'n1', 'n2', 'n3'])
    await runMenu(lab, stale?.id)
    await held(lab, 0, ({ style }) => style === 'bad')
    await lab.ask('load start rate=30/s', 'wait 1s')
  }))
