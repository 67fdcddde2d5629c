import { expect, test } from 'vitest'
import type { Scene } from '../../../../src/events/scene/scene.ts'
import { menuOf, textsOf, withPicturedLab } from './pictured-lab.ts'

test.each([
  ['round-robin', 'n1'],
  ['pull', 'b0'],
])('with policy=%s, %s has a box for each waiting job', (policy, id) =>
  withPicturedLab({ mode: 'jobs', settings: { nodes: '1', policy } }, async (after) => {
    const jobs = ['c1', 'c2', 'c3'].map((client) => `job film for=20s timeout=2m as=${client} &`)
    const { picture } = await after(...jobs, `expect waiting(${id}) = 2`)
    expect(textsOf(picture?.nodes?.[id]?.holds).filter((text) => text === '•')).toHaveLength(2)
    expect(picture?.arrows).toMatchObject([{ from: 'b0', to: 'n1' }])
  }),
)

const dataOf = ({ picture }: Scene): unknown => picture?.panels?.map(({ rows = [] }) => rows.map(({ items }) => textsOf(items).join(' ')))

test("the menus' jobs run, and the picture shows the balancer's choices, the data and each task's worker", () =>
  withPicturedLab({ mode: 'jobs' }, async (after) => {
    const start = await after()
    const scene = await after(...menuOf(start, 'b0'), 'expect done(b0) = 2', ...menuOf(start, 'q0'))
    expect(textsOf(scene.picture?.nodes?.b0?.holds)).toEqual(['n1', 'n2'])
    expect(dataOf(scene)).toEqual([
      ['(a, 1) (a, 1) (b, 1)', '(a, 1) (b, 1) (c, 1)', '(c, 1) (d, 1)'],
      ['b: [1, 1] d: [1]', 'a: [1, 1, 1] c: [1, 1]'],
      ['a 3 b 2 c 2 d 1'],
    ])
    const checks = ['map', 'reduce'].flatMap((kind, panel) =>
      (scene.picture?.panels?.[panel]?.rows ?? []).map(({ note }, at) => `expect worker(${kind}${at + 1}) = ${note?.split(' ').at(-1)}`),
    )
    await after(...checks)
  }))

test('the pairs are those that a worker has made, and leave the picture with it', () =>
  withPicturedLab({ mode: 'jobs', settings: { nodes: '3', work: '20ms,20ms,1m', silence: '1s', backups: 'off' } }, async (after) => {
    const running = await after('job count lines="aba abc cd" combine=on timeout=5m &', 'expect maps-done = 2 within 10s')
    expect(dataOf(running)).toEqual([['(a, 2) (b, 1)', '(a, 1) (b, 1) (c, 1)', ''], ['', ''], ['']])
    const { picture } = await after('kill n1')
    expect(textsOf(picture?.panels?.[0]?.rows?.[0]?.items)).not.toContain('(a, 2)')
  }))

test('a large job shows a bounded part of its data', () =>
  withPicturedLab({ mode: 'jobs' }, async (after) => {
    const { picture } = await after(`job count lines="${'aaaaaaaabcdefghijklmnopqrstuvwxyz '.repeat(9)}" reducers=5`)
    const rows = picture?.panels?.flatMap((panel) => panel.rows ?? []) ?? []
    expect(rows).toHaveLength(4 + 4 + 1)
    expect(Math.max(...rows.map(({ items }) => items.length))).toBe(7)
    expect([rows[0], rows.at(-1)].map((row) => row?.items.at(-1))).toEqual(['…', '…'])
  }))
