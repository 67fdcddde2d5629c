import { expect, test } from 'vitest'
import { menuOf, withPicturedLab } from './pictured-lab.ts'

test('the arrows follow the primary, and no solid one leads to a dead server', () =>
  withPicturedLab({ mode: 'primary', settings: { nodes: '3' } }, async (after) => {
    const start = await after('put city Oslo', 'expect primary = n1')
    expect(start.picture?.arrows).toMatchObject([...['n2', 'n3'].map((to) => ({ from: 'n1', to })), { from: 'v0', to: 'n1' }])
    expect(start.nodes.find(({ id }) => id === 'n3')?.strip?.labels).toEqual(['session', 'city=Oslo'])
    const { picture } = await after(...menuOf(start, 'n2'), 'expect primary = n2', 'kill n3', 'wait 5s', 'expect backups = 1 within 20s')
    expect(picture?.arrows?.filter(({ style }) => style !== 'dim')).toMatchObject([
      { from: 'n2', to: 'n1' },
      { from: 'v0', to: 'n2' },
    ])
  }))
