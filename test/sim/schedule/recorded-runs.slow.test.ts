/** A property of every example protocol and every kind of seed: the recorded choices send the seed's messages, at the same times. */
import { readdirSync, readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { replayOfSeed } from './recorded-runs.ts'

/** The kinds of seed recur with this period, so a seed is drawn as a multiple of it and a remainder. */
const PERIOD = 120
const KINDS = {
  plain: 1,
  'long faults': 3,
  'a directed scenario': 5,
  'equal clocks': 7,
  'stale messages': 8,
  'timed faults': 11,
  'equal clocks and long faults': 27,
  'read-backs': 106,
}

const files = ['examples', 'exercises'].flatMap((folder) => readdirSync(folder, { recursive: true }).map((name) => `${folder}/${name}`))
const isProtocol = (file: string) => /\.[jt]s$/.test(file) && /^export default (p|protocol\b.*)\.define\(/m.test(readFileSync(file, 'utf8'))
/** The examples of libraries need packages that a checkout may lack, and installed packages are no examples. */
const needsPackages = (file: string) => file.includes('/libraries/') || file.includes('/node_modules/')
const PROTOCOLS = files.filter((file) => !needsPackages(file) && isProtocol(file)).sort()

it('finds the example protocols', () => {
  expect(PROTOCOLS).toEqual(expect.arrayContaining(['examples/chain.ts', 'examples/gossip/object-role.ts', 'exercises/raft/solution.ts']))
})

async function check(file: string, remainders: readonly number[], numRuns: number): Promise<void> {
  const mode = await loadSimulatedMode(`./${file}`)
  const property = fc.property(fc.nat(1_000_000), (multiple) => {
    for (const remainder of remainders) {
      const seed = multiple * PERIOD + remainder
      const { skipped, difference } = replayOfSeed(mode, seed)
      expect({ seed, skipped, difference }).toEqual({ seed, skipped: 0, difference: null })
    }
  })
  await fc.assert(property, { numRuns, endOnFailure: true })
}

it('replays a seed in which a node crashes with inputs that wait for its next step', async () => {
  const mode = await loadSimulatedMode('./examples/published-bugs/leaderless/epaxos/protocol.ts')
  expect(replayOfSeed(mode, 48_907_568)).toMatchObject({ skipped: 0, difference: null })
})

describe.each(PROTOCOLS)('%s', (file) => {
  // In CI, every sixth protocol takes the next kind.
  const remainders = Object.values(KINDS)
  const turn = PROTOCOLS.indexOf(file) / 6
  if (Number.isInteger(turn)) it('replays a seed of one kind', () => check(file, [remainders[turn % remainders.length]], 1))
  it('replays many seeds of each kind', { tags: 'deep' }, () => check(file, remainders, 5))
})
