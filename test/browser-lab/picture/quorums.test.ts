/** Tests which quorums are outlined, and what orders the versions of a key. */
import { expect, it } from 'vitest'
import { withTracedNodes } from '../../../src/browser-lab/playback/traced-scene.ts'
import { stampOf } from '../../../src/browser-lab/ui/picture/panel/version-stamps.ts'
import { hullOf, outlinePath, shownQuorums } from '../../../src/browser-lab/ui/picture/quorums.ts'
import { node, scene } from './scenes.ts'

const quorum = (kind, ageMs, more = {}) => ({ kind, ageMs, label: '', members: ['n1'], ...more })
const point = (x, y) => ({ x, y })

it.each([
  [
    'a read with the last write of its key',
    [quorum('read', 1, { key: 'a' }), quorum('write', 2, { key: 'b' }), quorum('write', 3, { key: 'a' })],
    [3, 1],
  ],
  ['a write without an older read', [quorum('write', 1, { key: 'a' }), quorum('read', 2, { key: 'a' })], [1]],
  ['no read that has failed, nor an older one', [quorum('read', 1, { members: [] }), quorum('read', 2), quorum('write', 3)], [3]],
  ["the first leader's write", [quorum('write', 1), quorum('vote', 2)], [1]],
  ['an election with the last write before it', [quorum('write', 1), quorum('vote', 2), quorum('write', 3), quorum('vote', 4)], [3, 2]],
])('outlines %s', (_, reachedQuorums, ages) => {
  expect(shownQuorums(scene({ nodes: [node('n1', { reachedQuorums })] })).map(({ ageMs }) => ageMs)).toEqual(ages)
})

it("keeps a dead leader's quorum, and drops the votes of a candidate that has won since the sample", () => {
  const nodes = [node('n1', { state: 'dead' }), node('n2', { votes: { granted: 2, voters: 5, isPreVote: false } })]
  const turn = (atMs, reached) => ({ atMs, row: { role: 'leader', facts: [] }, progress: { reachedQuorums: [reached] }, copy: null })
  const traced = new Map(Object.entries({ n1: turn(100, quorum('write', 5)), n2: turn(900, quorum('vote', 50)) }))
  const shown = withTracedNodes(scene({ nodes }), traced, 1000)
  expect(shownQuorums(shown).map(({ ageMs }) => ageMs)).toEqual([905, 150])
  expect(shown.nodes[1].votes).toBeUndefined()
})

it('encloses no node that is not a member', () => {
  expect(hullOf([point(0, 0), point(5, 2), point(5, 9), point(10, 0)])).toEqual([point(0, 0), point(10, 0), point(5, 9)])
  const shapesWith = (other) => outlinePath([point(0, 0), point(100, 0)], [other], 10).match(/M/g).length
  expect([shapesWith(point(50, 40)), shapesWith(point(50, 0))]).toEqual([1, 2])
})

it('shows what orders a version, and a date only where the dates differ', () => {
  const version = (more) => ({ value: 'a', dot: '(n1,2)', clock: '[(n1,2),(n2,1)]', from: 'own', ...more })
  const [today, tomorrow] = [3_512, 86_400_000].map((wallMs) => version({ wallMs }))
  expect(stampOf(version({ hasOwnClock: true }), [])).toBe('[(n1,2),(n2,1)]')
  expect(stampOf(version({}), [])).not.toContain('n2')
  expect(stampOf(today, [today])).toMatch(/^\D*00:00:03\.512$/)
  expect(stampOf(today, [today, tomorrow])).toContain('1970-01-01')
})
