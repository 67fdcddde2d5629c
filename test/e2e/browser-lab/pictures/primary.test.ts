import { expect, test } from 'vitest'
import { menuOf, rowsOf, withPicturedLab } from './pictured-lab.ts'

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

test('panel=positions has the entries of each server, and what each has answered to the reader', () =>
  withPicturedLab({ mode: 'primary', settings: { nodes: '3', replicas: '1', reads: 'any', panel: 'positions' } }, async (after) => {
    await after('put news monday', 'expect lag(all) = 0 within 5s', 'hold n1 -> n3', 'put news tuesday', 'get news via=n1')
    const scene = await after('get news as=c2 via=n2', 'get news as=c2 via=n3')
    expect(rowsOf(scene, scene.picture?.panels?.[0]?.title ?? '')).toMatchObject({
      '2: news=monday': ['✓', '✓', '✓'],
      '3: news=tuesday': ['✓', '✓', '–'],
    })
    expect(scene.picture?.nodes?.n3?.style).toBe('warn')
    expect(scene.picture?.arrows?.filter(({ label }) => label !== undefined)).toMatchObject([
      { from: 'n2', to: 'c2', label: 'tuesday' },
      { from: 'n3', to: 'c2', label: 'monday' },
    ])
    const { picture } = await after('set reads=position', 'get news as=c2 via=n3 &')
    expect(picture?.arrows).toContainEqual(expect.objectContaining({ from: 'n3', to: 'c2', style: 'bad' }))
  }))
