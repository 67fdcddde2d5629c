/** Seeds on which a built-in mode once broke a rule. The tests of each mode reproduce the causes without a seed. */
import { expect, test } from 'vitest'
import { simulate } from '../../src/sim/simulate.ts'
import { simulatedMode } from './simulated-modes.ts'

test.each([
  ['dynamo', 898_543_351, 'a node learns of its removal as it restarts'],
  ['dynamo', 720_000_150, 'a removed node is sent a hint'],
  ['primary', 720_001_545, 'a server is cut off before it hears of its appointment'],
  ['primary', 730_000_682, 'the primary reaches only monitors that do not lead'],
  ['primary', 730_000_812, 'a wiped monitor cannot hear a server'],
  ['primary', 740_002_485, 'a message among the monitors outlives their disks'],
  ['primary', 898_543_282, 'a client knows only a replaced primary that is cut off'],
  ['sharded', 730_001_269, 'the coordinator recovers a decision whose sync it did not see end'],
  ['sharded', 898_543_105, 'the controller cannot reach a leader'],
  ['sharded', 898_543_131, 'a claim is repeated during a migration'],
  ['jobs', 898_543_382, 'a coordinator is elected again while its write is in flight'],
])('%s passes seed %i, in which %s', async (name, seed) => {
  expect(simulate({ mode: await simulatedMode(name), seed }).violation).toBeUndefined()
})
