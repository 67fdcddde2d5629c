import { expect, test } from 'vitest'
import { give } from '../node-runs.ts'
import { textOf, withDrawnLab } from './drawn-lab.ts'

const setup = { mode: 'pbft', settings: { 'view-timeout': '10m', 'checkpoint-every': '2' } }

test('the table shows a missing quorum, and keeps the votes after a checkpoint', () =>
  withDrawnLab(setup, async ({ run, ask, picture, menu }) => {
    await ask('lie n4 wrong-digest', 'put city Oslo', 'let seq = executed(n1)', 'expect stable(n1) > $seq within 20s')
    const { panels, arrows, nodes } = await picture()
    const quorums = ['–●●✗', '●●●✗'].map((text) => ({ text, style: 'good' }))
    expect(panels?.[0]?.rows?.[0]?.items).toEqual(['put city Oslo', ...quorums])
    expect(arrows?.map(({ from, to }) => `${from} ${to}`)).toEqual(['n4 n1', 'n4 n2', 'n4 n3'])
    expect([nodes?.n1?.style, nodes?.n4?.style]).toEqual(['strong', 'bad'])
    await ask('kill n3')
    await give(run, 'put city Rome timeout=1s')
    expect((await picture()).panels?.[0]?.rows?.[0]?.items).toEqual([
      'put city Rome',
      { text: '–●○✗', tentative: true },
      { text: '○○○✗', tentative: true },
    ])
    await ask(...(await menu('n2')))
    expect((await picture()).nodes?.n2?.style).toBe('bad')
  }))

test('with two liars, correct replicas are seen to commit different requests', () =>
  withDrawnLab({ mode: 'pbft', settings: { 'view-timeout': '10m' } }, async ({ ask, picture }) => {
    await ask('lie n1 two-faced', 'lie n2 two-faced')
    const committed: string[][] = []
    // The liars choose their victim by the sequence number, and may choose one of themselves.
    for (let request = 0; request < 3; request++) {
      await ask('put seat Ada')
      const rows = (await picture()).panels?.[0]?.rows?.filter(({ note }) => note === 'executed') ?? []
      committed.push(rows.map(({ items }) => textOf(items[0])).sort())
    }
    await ask('expect not agreement')
    expect(committed).toContainEqual(['null', 'put seat Ada'])
  }))
