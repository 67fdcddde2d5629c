import { expect, test } from 'vitest'
import { fittingWindow, labelAt } from '../../../../src/browser-lab/ui/picture/panel/log-window.ts'
import { menuOf, withPicturedLab } from './pictured-lab.ts'

test("the cells hold their commands, and a follower's match waits for its answer", () =>
  withPicturedLab({ mode: 'raft', settings: { nodes: '3' } }, async (after) => {
    const start = await after('put city Turku')
    const [follower = '', other = ''] = start.nodes.filter(({ role }) => role === 'follower').map(({ id }) => id)
    const { nodes } = await after('set election=10m-11m', `hold ${follower} -> leader`, 'append city Oslo', 'expect last(all) = 4')
    for (const { strip } of nodes) expect(strip?.labels).toEqual(['no-op', 'session', 'city=Turku', 'city …Oslo'])
    expect(Object.fromEntries(nodes.flatMap(({ strip }) => strip?.matches ?? []))).toEqual({ [follower]: 3, [other]: 4 })
    await after('release', ...menuOf(start, follower), `expect leader = ${follower}`)
  }))

test('a commit keeps the majority that made it, and a candidate counts its votes', () =>
  withPicturedLab({ mode: 'raft', settings: { nodes: '5', 'pre-vote': 'off' } }, async (after) => {
    const { nodes, leader } = await after('put city Turku')
    const [first, second, ...late] = nodes.flatMap(({ id }) => (id === leader ? [] : id))
    const written = await after(`link ${late.join(' ')} -> ${leader} delay=50ms`, 'put city Oslo as=c1', 'wait 1s', 'speed 1/2')
    expect(written.requests.at(-1)).toMatchObject({ client: 'c1', f: 'put', key: 'city', value: 'Oslo', answer: { status: 'ok' } })
    const reached = written.nodes.flatMap(({ reachedQuorums }) => reachedQuorums)
    expect(reached.find(({ kind }) => kind === 'write').members).toEqual([leader, first, second].sort())
    expect(reached.find(({ kind }) => kind === 'vote').members).toHaveLength(3)
    const stuck = await after('speed 1', `kill ${leader} ${late.join(' ')}`, 'wait 2s')
    expect(stuck.nodes.flatMap(({ votes }) => votes ?? [])).toEqual([{ granted: 2, voters: 5, isPreVote: false }])
  }))

test('labels end at the last index, and an older recording has none', () => {
  const strip = { from: 1, runs: [[1, 9] as const], last: 9, commit: 9 }
  expect([7, 8, 9, 10].map((index) => labelAt({ ...strip, labels: ['a=1', 'b=2'] }, index))).toEqual(['', 'a=1', 'b=2', ''])
  expect(labelAt(strip, 9)).toBe('')
  expect(fittingWindow([strip], 100, (index) => (index === 9 ? 60 : 10))).toEqual([6, 7, 8, 9, 10])
  expect(fittingWindow([strip], 100, () => 0)).toHaveLength(64)
})
