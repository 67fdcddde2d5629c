import { expect, it } from 'vitest'
import { optionsFromSettings } from '../../src/lab/run/options-from-settings.ts'
import { predictFirstLeader, selectSeeds } from '../../src/marking/runs/distinct-leader-seeds.ts'
import { modes } from '../../src/modes/core-modes.ts'

const cluster = (mode: string, nodes: string) => {
  const found = modes.get(mode)
  if (found === undefined) throw new Error(`no mode ${mode}`)
  return optionsFromSettings(found, [{ name: 'nodes', value: nodes }])
}

it('seeds are deterministic and each elects a different first leader while unused nodes remain', () => {
  const five = cluster('raft', '5')
  const seeds = selectSeeds(71, 5, five)
  expect(new Set(seeds.map((seed) => predictFirstLeader(seed, five)))).toEqual(new Set(['n1', 'n2', 'n3', 'n4', 'n5']))
  expect(selectSeeds(71, 5, five)).toEqual(seeds)
})

it('seeds are consecutive when the seed does not determine the leader or there is only one node', () => {
  expect(selectSeeds(7, 3, cluster('raft', '1'))).toEqual(['7', '8', '9'])
  expect(selectSeeds(7, 3, cluster('dynamo', '5'))).toEqual(['7', '8', '9'])
  expect(selectSeeds(999_999_999, 2, cluster('primary', '5'))).toEqual(['999999999', '0'])
})
