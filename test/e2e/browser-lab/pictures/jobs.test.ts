import { expect, test } from 'vitest'
import { menuOf, rowsOf, textsOf, withPicturedLab } from './pictured-lab.ts'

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

test("the menus' jobs run, and each task names its worker", () =>
  withPicturedLab({ mode: 'jobs' }, async (after) => {
    const start = await after()
    const scene = await after(...menuOf(start, 'b0'), 'expect done(b0) = 2', ...menuOf(start, 'q0'))
    const checks = Object.entries(rowsOf(scene, 'Tasks')).flatMap(([kind, tasks]) =>
      tasks.map((text, at) => `expect worker(${kind}${at + 1}) = ${text?.split(' ').at(-1)}`),
    )
    expect(checks).toHaveLength(5)
    await after(...checks)
  }))

test('a server shows the Spark round that it computes', () =>
  withPicturedLab({ mode: 'jobs', settings: { nodes: '2', work: '5s' } }, async (after) => {
    const { picture } = await after('job sums rounds=2 parts=2 &')
    expect(['n1', 'n2'].flatMap((id) => textsOf(picture?.nodes?.[id]?.holds))).toEqual(['▸round 1', '▸round 1'])
  }))
