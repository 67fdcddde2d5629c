/** Tests the seeds in which clients read a write back through the other nodes. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../src/modes/load-simulation.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { drawSimTest, type SimulatedMode } from '../../src/sim/simulation.ts'

const SHARDER = './test/fixtures/protocols/sharder.ts'
const SEEDS = Array.from({ length: 20 }, (_, at) => 106 + 12 * at)

/** Loads the sharder with further fields of `define`, which replace its own. */
function sharderWith(fields: string): Promise<SimulatedMode> {
  const dir = mkdtempSync(join(tmpdir(), 'splitbrain-read-backs-'))
  writeFileSync(join(dir, 'mine.ts'), readFileSync(SHARDER, 'utf8').replace('  bugs: [', `  ${fields},\n  bugs: [`))
  return loadSimulatedMode('./mine.ts', dir)
}

/** Returns the requests that clients other than those of the load begin before the recovery phase. */
function readBacksOf(mode: SimulatedMode, seed: number) {
  const { clients } = drawSimTest(mode, seed).scenario
  const inputs = []
  simulate({ mode, seed, rowsOnDemand: true, observer: { onInput: (input, atUs) => inputs.push({ ...input, atUs }) } })
  const underFaults = inputs.slice(
    0,
    inputs.findIndex(({ does }) => does === 'recover'),
  )
  return underFaults.flatMap(({ does, client, request, atUs }) =>
    does === 'invoke' && !clients.includes(client) ? [{ ...request, atUs }] : [],
  )
}

test('a second owner is exposed without a rule', async () => {
  const mode = await loadSimulatedMode(SHARDER)
  const run = { mode, bug: 'handoff-timeout', rowsOnDemand: true }
  const seed = SEEDS.find((seed) => simulate({ ...run, seed }).violation?.invariant === 'linearizable')
  expect(seed).toBeDefined()
  expect(simulate({ mode, seed, rowsOnDemand: true }).verdict).toBe('valid')
})

test('the key of a write is read through the other nodes at once, and only in these seeds', async () => {
  const mode = await loadSimulatedMode(SHARDER)
  const requests = readBacksOf(mode, 106)
  const at = requests.findIndex(({ f }) => f === 'get')
  const [write, first, second] = requests.slice(at - 1)
  expect([write.f, first.key, second.key, second.atUs]).toEqual(['put', write.key, write.key, first.atUs])
  expect([write.via, first.via, second.via].sort()).toEqual(['n1', 'n2', 'n3'])
  expect([readBacksOf(mode, 94), readBacksOf(mode, 107)]).toEqual([[], []])
})

test('the requests are those of the workload, at the node that it names', async () => {
  const workload = `({ random, unique }) => random.pick([{ f: 'put', key: 'a', value: unique, via: 'n1' }, { f: 'get', key: 'a', via: 'n2' }])`
  const requests = readBacksOf(await sharderWith(`workload: ${workload}`), 106)
  expect(new Set(requests.map(({ f, key, via }) => `${f} ${key} ${via}`))).toEqual(new Set(['put a n1', 'get a n2']))
})

test.each([`client: { route: () => 'n1' }`, 'faults: { long: false }'])('there are none with %s', async (fields) => {
  expect(readBacksOf(await sharderWith(fields), 106)).toEqual([])
})

test('no server restarts if the protocol allows no crash', async () => {
  expect(simulate({ mode: await sharderWith('faults: { crash: false }'), seed: 106, rowsOnDemand: true }).stats.crashes).toBe(0)
})
