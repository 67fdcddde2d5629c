/** Holds each design to the limit that follows from its paper, and requires that it neither collapses above it nor stays down afterwards. */

import { expect, test } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { simulatedTable } from '../simulated-table.ts'

const CAPACITY = 50
const add = simulatedTable()

function labOf(settings, load, limit, claims) {
  const steps = [
    `load start keys=1000 rate=10/s timeout=1s ${load}`,
    'wait 2s',
    'mark',
    `load set rate=${2 * limit}/s`,
    'wait 2s',
    'period above',
    'wait 4s',
    'period stop',
    `load set rate=${Math.floor(limit / 2)}/s`,
    'wait 5s',
    'period after',
    'wait 1s',
    'period stop',
    'load stop',
    ...claims.map((claim) => `expect ${claim}`),
  ]
  const front = [`capacity: ${CAPACITY}/s`, 'seed: 1', ...settings.split(', ')]
  return ['---', ...front, '---', '```lab', ...steps.map((step) => `> ${step}`), '```', ''].join('\n')
}

/** At twice the limit, half of the requests can be served. These are 85 % and 110 % of that. */
const LEVELS_OFF = ['served(above) >= 42.5%', 'served(above) <= 55%', 'served(after) = 100%']
const NO_ELECTION = 'elections = 0 for 10ms'
const NO_DEAD_PEER = 'metric(peer-down) = none for 10ms'

// A write is work for each node that stores it, so the limit is the capacity times the nodes, divided by the copies.
for (const [settings, load, limit, claim] of [
  ['mode: raft, nodes: 3', 'mix=put:100', CAPACITY, NO_ELECTION],
  ['mode: primary, nodes: 3', 'mix=put:100', CAPACITY, NO_ELECTION],
  ['mode: sharded, nodes: 6', 'mix=put:100', (6 * CAPACITY) / 3, NO_ELECTION],
  ['mode: dynamo, nodes: 3', 'mix=put:100', CAPACITY, NO_DEAD_PEER],
  ...deepOnly(
    ['mode: raft, nodes: 5', 'mix=put:50,get:50', CAPACITY, NO_ELECTION],
    ['mode: dynamo, nodes: 6', 'mix=put:50,get:50', (6 * CAPACITY) / 3, NO_DEAD_PEER],
  ),
]) {
  const result = add(labOf(settings, load, limit, [...LEVELS_OFF, claim]))
  test(`${settings} with ${load} levels off at ${limit}/s, and recovers`, async () => {
    const { status, cases } = await result()
    expect([status, cases.map(({ why }) => why)]).toEqual(['passed', [null]])
  })
}

const withoutLimit = add(labOf('mode: raft, nodes: 3, queue-limit: off', 'mix=put:100', CAPACITY, ['served(above) < 10%']))
test('a node that refuses nothing serves hardly any request in time', async () => {
  expect((await withoutLimit()).status).toBe('passed')
})
