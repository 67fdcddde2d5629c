import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../src/modes/load-simulation.ts'
import { MS } from '../../src/protocol/time.ts'
import { keyOf } from '../../src/sim/schedule/schedule.ts'
import { ScheduleRun } from '../../src/sim/schedule/schedule-run.ts'
import { scheduleOfSeed } from '../../src/sim/schedule/seed-schedule.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { folderWith } from '../own-code.ts'
import { raft } from '../sim/simulated-modes.ts'

const calmSeeds = (count) => Array.from({ length: count }, (_, at) => 20 + 6 * at)
const paxos = (bug, faults = '{}') =>
  loadSimulatedMode(
    './mine.ts',
    folderWith('paxos', bug, (source) => source.replace('nodes: 3,', `nodes: 3, faults: ${faults},`)),
  )

/** Counts the datagrams that arrive again, and those that the network loses, and finds the greatest delay. */
function watchNetwork(mode, seeds, changes = undefined) {
  const seen = { again: 0, lost: 0, longestUs: 0 }
  const arrived = new Set()
  const onDatagram = ({ bytes }, sentUs, arrival) => {
    if (arrival === 'loss' || arrival === 'cut') seen.lost++
    if (typeof arrival !== 'number') return
    seen.again += Number(arrived.has(bytes))
    seen.longestUs = Math.max(seen.longestUs, arrival - sentUs)
    arrived.add(bytes)
  }
  for (const seed of seeds) simulate({ mode, seed, observer: { onDatagram }, changes })
  return seen
}

test('find a promise that counts for a later ballot, in a seed that the correct form passes', async () => {
  const [mode, correct] = [await paxos('stale-promise'), await paxos('none')]
  const seed = calmSeeds(60).find((seed) => simulate({ mode, seed, rowsOnDemand: true }).violation?.invariant === 'linearizable')
  const { schedule, repeats } = scheduleOfSeed({ mode, seed })
  expect([repeats, schedule.changes]).toEqual([true, { calm: true }])
  const deliveries = schedule.choices.filter(({ does }) => does === 'deliver').map(keyOf)
  expect(new Set(deliveries).size).toBeLessThan(deliveries.length)
  expect(simulate({ mode: correct, seed }).verdict).toBe('valid')
})

test('keep to the faults that the protocol allows', async () => {
  const free = watchNetwork(await paxos('none'), calmSeeds(8))
  expect([free.again > 0, free.lost > 0, free.longestUs > 1500 * MS]).toEqual([true, true, true])
  const strict = await paxos('none', '{ duplicate: false, loss: false, pause: false, partition: false }')
  const bounded = watchNetwork(strict, calmSeeds(8))
  expect([bounded.again, bounded.lost]).toEqual([0, 0])
  // A slow link and the jitter add to the greatest delay of a late message.
  expect(bounded.longestUs).toBeLessThan(630 * MS)
})

test('a schedule from such a seed has the ordinary scenario, unless it says calm', async () => {
  const mode = await paxos('none')
  const keysOf = (changes) => calmSeeds(8).map((seed) => new ScheduleRun({ mode, seed, changes }).scenario.keys.length)
  // These are the counts from before there were calm seeds.
  expect(keysOf(undefined)).toEqual([2, 1, 1, 1, 1, 2, 3, 1])
  expect(new Set(keysOf({ calm: true }))).toEqual(new Set([1]))
})

test('the same seeds of a built-in mode repeat old messages more often than its network alone', () => {
  const network = { loss: 0, duplicate: 0.02, corrupt: 0, minDelayUs: 200, jitterUs: 1000, late: 0.03, lateCopies: 0, lateUs: 400 * MS }
  const never = { hold: 0, repeat: 0, overtake: 0, maxAgeUs: 0 }
  const [stale, plain] = [{}, { staleMessages: never }].map((more) => watchNetwork(raft, calmSeeds(2), { network, ...more }))
  expect(stale.again).toBeGreaterThan(2 * plain.again)
})
