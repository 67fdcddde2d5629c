import { expect, test } from 'vitest'
import { withDrawnLab } from './drawn-lab.ts'
import { held, runMenu } from './held-items.ts'

test('replicas are drawn where they are stored, also the stale one and its replacement', () =>
  withDrawnLab({ mode: 'gfs' }, async (lab) => {
    await lab.ask('append log a timeout=10s')
    const holders = (await held(lab, 3, ({ text }) => text === 'log#0')).map(({ id }) => id)
    const [primary, secondary] = ['primary', 'secondary'].map((role) =>
      holders.find((id) => lab.run.lab.scene.picture?.nodes?.[id]?.label === role),
    )
    await lab.ask(`expect primary(log) = ${primary}`, ...holders.map((id) => `expect stored(log, ${id}) = 1`))
    await runMenu(lab, secondary)
    await lab.ask(`kill ${secondary}`)
    expect(await held(lab, 1, ({ tentative }) => tentative)).toMatchObject([{ id: secondary }])
    const [clone] = await held(lab, 1, ({ style }) => style === 'good')
    expect(holders).not.toContain(clone?.id)
    expect(lab.run.lab.scene.picture?.panels?.[0]?.rows).toContainEqual({ label: clone?.id, items: ['a'] })
    await lab.ask(`expect stored(log, ${clone?.id}) = 1`)
    await runMenu(lab, 'v0')
    expect(await held(lab, 1, ({ style }) => style === 'bad')).toMatchObject([{ id: secondary }])
    await lab.ask('load start rate=30/s', 'wait 1s')
  }))
