import { expect, test } from 'vitest'
import { withDrawnLab } from './drawn-lab.ts'
import { held, runMenu } from './held-items.ts'

test('tasks are drawn on their hosts, twice after a cut, and as replacements after a crash', () =>
  withDrawnLab({ mode: 'borg' }, async (lab) => {
    await lab.ask('expect healthy within 10s', 'submit web tasks=3')
    const tasks = await held(lab, 3, ({ tentative }) => !tentative)
    await lab.ask(...tasks.map(({ id, text }) => `expect host(${text}) = ${id}`))
    const old = tasks.find(({ text }) => text === 'web.0')?.id
    await lab.ask(`cut ${old} | v0`, 'expect twice = 1 within 10s')
    expect(await held(lab, 2, ({ style }) => style === 'bad')).toMatchObject([{ text: 'web.0' }, { text: 'web.0' }])
    await lab.ask(`kill ${old}`)
    const [replacement] = await held(lab, 1, ({ style }) => style === 'strong')
    await lab.ask(`expect host(web.0) = ${replacement?.id}`)
    expect(lab.run.lab.scene.picture?.arrows).toEqual([{ from: old, to: replacement?.id, label: 'web.0' }])
    await runMenu(lab, 'v0')
    await runMenu(lab, old)
    await lab.ask('load start rate=30/s', 'wait 1s')
  }))
