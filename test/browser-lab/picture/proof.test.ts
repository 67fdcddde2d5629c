import { expect, it } from 'vitest'
import { withRolesAt } from '../../../src/browser-lab/ui/viewer/roles-between-samples.ts'
import { failureMoments } from '../../../src/report/recording/picture/moments.ts'
import { node, scene } from './scenes.ts'

it.each([
  ['before it', [120], 'leader'],
  ['after it', [180], 'follower'],
  ['on both sides', [120, 180], null],
  ['outside the samples', [50, 250], null],
])("takes the role at a violation from the node's events %s", (_, times, role) => {
  const follower = { ...node('n1'), role: 'follower' }
  const sample = (time, row) => ({ time, type: 'faces', faces: [row] })
  const notes = [...times.map((time) => ({ time, type: 'note', node: 'n1' })), { time: 130, type: 'note', node: 'n2' }]
  const events = [sample(100, follower), sample(200, { ...follower, role: 'leader' }), ...notes]
  expect(withRolesAt(scene({ nodes: [follower] }), 150, events).nodes[0].role).toBe(role)
})

it.each([
  ['the operation that ended last', {}, [false, true]],
  ['each operation of a cycle', { cycle: { edges: [] } }, [true, true]],
  ['no operation of a truncated witness', { witnessLeft: 1 }, [false, false]],
])('marks %s as contradicting', (_, more, marks) => {
  const witness = [9, 5].map((endNs) => ({ beginNs: 1, endNs, outcome: 'ok' }))
  const judgements = [{ name: 'linearizable', verdict: 'invalid', witness, witnessLeft: 0, ...more }]
  const [{ proof }] = failureMoments({ story: { told: [], blocks: [] }, result: null, judgements })
  expect(proof.map(({ contradicts }) => contradicts)).toEqual(marks)
})
