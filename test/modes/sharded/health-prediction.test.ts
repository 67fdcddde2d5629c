/** Tests what sharded mode predicts when its controller cannot command a group. */
import { expect, test } from 'vitest'
import { predictShardedHealth } from '../../../src/modes/sharded/health-prediction.ts'
import { sharded } from '../../../src/modes/sharded/mode.ts'
import { defaultSettings } from '../../../src/sim/runner/scenario.ts'

function predict({
  placement = 'range',
  cut = [] as string[],
  helpersDown = [] as string[],
  controller = {},
  owners = ['g1', 'g2'],
  down = [],
}) {
  const isOpen = (from: string, to: string) => !cut.includes(`${from}>${to}`)
  const map = { version: 1, groups: owners, parts: owners.map((group) => ({ group })) }
  const status = { role: 'controller', version: 1, map, moving: null, moves: [], opening: 0, ...controller }
  return predictShardedHealth({
    members: ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'],
    settings: { ...defaultSettings(sharded), placement },
    nodes: [],
    helpers: [{ id: 'v0', state: 'live', status, statusAgeMs: 0 }],
    helpersDown,
    isUp: (id) => !down.includes(id),
    isOpen,
    isLinked: (a, b) => isOpen(a, b) && isOpen(b, a),
    isImpaired: false,
  })
}

test.each([
  ['a new key needs the directory', { placement: 'directory' }],
  ['a shard is not open yet', { controller: { opening: 2 } }],
  ['a shard moves', { controller: { moves: [['p1', 'g2']] } }],
])('a fault of the controller makes the prediction uncertain while %s', (_, given) => {
  expect(predict(given).uncertain).toBe(false)
  for (const fault of [{ cut: ['v0>n1'] }, { cut: ['n4>v0'] }, { helpersDown: ['v0'] }])
    expect(predict({ ...given, ...fault }).uncertain).toBe(true)
})

test('clients with a complete map do not need the controller', () => {
  expect(predict({ cut: ['v0>n1'] })).toMatchObject({ state: 'healthy', uncertain: false })
})

test('the controller needs no link to a server that cannot lead', () => {
  const cut = ['v0', 'n2', 'n3'].flatMap((id) => [`${id}>n1`, `n1>${id}`])
  expect(predict({ placement: 'directory', cut })).toMatchObject({ state: 'degraded', uncertain: false })
})

test('the loss of a group is an outage only if no other group has shards', () => {
  expect([['g1', 'g2'], ['g1']].map((owners) => predict({ owners, down: ['n1', 'n2'] }).state)).toEqual(['degraded', 'unhealthy'])
})
