import { expect, test } from 'vitest'
import { textOf, withDrawnLab } from './drawn-lab.ts'

test('the tree shows a fork, the branch that loses, a hidden block, and a tip that is far behind', () =>
  withDrawnLab({ mode: 'bitcoin', settings: { nodes: '3', hashrate: '0' } }, async ({ ask, picture, menu }) => {
    const tree = async () => {
      const vertices = (await picture()).panels?.[0]?.tree ?? []
      return vertices.map(({ item, parent, note }) => [textOf(item), vertices.findIndex(({ id }) => id === parent), note])
    }
    const [mine, lie] = await menu('n1')
    await ask('partition n1 | rest', mine, 'mine n3 2', 'expect tips = 2 within 10s')
    expect(await tree()).toEqual([
      ['genesis', -1, ''],
      ['#1 by n3', 0, ''],
      ['#2 by n3', 1, '▲ n2 n3'],
      ['#1 by n1', 0, '▲ n1'],
    ])
    await ask('heal', 'expect tips = 1 within 10s', 'expect stale = 1', lie, mine, 'expect hidden(n1) = 1 within 10s')
    expect((await tree()).slice(2)).toEqual([
      ['#2 by n3', 1, '▲ n1 n2 n3'],
      ['#1 by n1', 0, 'stale'],
      ['#3 by n1', 2, 'hidden'],
    ])
    await ask('partition n1 | rest', 'mine n2 20', 'expect height(n3) = 22 within 10s')
    expect((await tree()).slice(4)).toEqual([
      ['#22 by n2', 3, '▲ n2 n3'],
      ['#2 by n3', -1, '▲ n1'],
    ])
  }))
