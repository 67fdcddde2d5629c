import { expect, test } from 'vitest'
import { withDrawnLab } from './drawn-lab.ts'
import { held, runMenu } from './held-items.ts'

test('a block is drawn as uncommitted, on disk and stale when the protocol says so', () =>
  withDrawnLab({ mode: 'nfs' }, async (lab) => {
    await lab.ask('set attr-cache=60m', 'create menu as=c2', 'write menu 0 soup as=c2', 'expect unstable(n1) = 1 within 5s')
    expect(await held(lab, 2, ({ tentative }) => tentative)).toMatchObject([
      { id: 'c2', text: 'soup' },
      { id: 'n1', text: 'memory: soup' },
    ])
    await held(lab, 1, ({ text }) => text === 'disk: an empty file')
    await lab.ask('kill n1', 'restart n1', 'expect kept(c2) = 1')
    expect(await held(lab, 1, ({ tentative }) => tentative)).toMatchObject([{ id: 'c2' }])
    await lab.ask('flush menu as=c2 timeout=10s', 'open menu as=c1', 'read menu as=c1', 'write menu 0 pasta as=c2', 'close menu as=c2')
    await lab.ask('expect on-disk(menu) = pasta')
    await held(lab, 1, ({ text }) => text === 'disk: pasta')
    expect(await held(lab, 1, ({ style }) => style === 'bad')).toMatchObject([{ id: 'c1', text: 'soup' }])
    for (const id of ['c0', 'c1', 'n1']) await runMenu(lab, id)
    await lab.ask('open menu as=c1')
    await held(lab, 0, ({ style }) => style === 'bad')
    await lab.ask('load start rate=30/s', 'wait 1s')
  }))
