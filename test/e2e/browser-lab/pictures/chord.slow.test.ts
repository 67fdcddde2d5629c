import { expect, test } from 'vitest'
import { textOf, withDrawnLab } from './drawn-lab.ts'

test('the ring has the identifiers, successors, fingers and hops that the commands report', () =>
  withDrawnLab({ mode: 'chord' }, async ({ ask, picture, menu }) => {
    const [lookup, leave] = await menu('n1')
    const [owner, ...path] = (await ask(lookup)).match(/n\d+/g) ?? []
    const { ring = {}, arrows = [], panels } = await picture()
    const hops = arrows.filter(({ style }) => style === 'strong').sort((a, b) => Number(a.label) - Number(b.label))
    expect([hops[0]?.from, ...hops.map(({ to }) => to)]).toEqual(path)
    expect(ring['key 4518']).toBe(4518 / 2 ** 16)
    const successors = arrows.filter(({ style }) => style === undefined)
    expect(successors).toContainEqual({ from: path.at(-1), to: owner })
    for (const { from, to } of successors)
      await ask(`expect successor(${from}) = ${to}`, `expect identifier(${from}) = ${Number(ring[from]) * 2 ** 16}`)
    const fingers = await ask('fingers n1')
    const rows = panels?.[0]?.rows?.map(({ items }) => items.map(textOf)) ?? []
    expect(rows.map(([, id]) => id)).toEqual([...new Set(fingers.match(/n\d+/g))])
    for (const row of rows) expect(fingers).toContain(row.join(': '))

    await ask(`kill ${owner}`, 'expect ideal = 6 within 20s')
    expect((await picture()).ring).not.toHaveProperty('key 4518')
    await ask(...(await menu('n8')), 'expect members = 7 within 20s', leave, 'expect members = 6 within 5s')
  }))
