import { expect, test } from 'vitest'
import { shrinkSeedToSchedule } from '../../src/sim/shrinking/schedule-shrinker.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { quorumRegister, simulated } from '../protocol-sim/protocols.ts'

const mode = await simulated(quorumRegister())

function firstFailingSeed(bug: string, seeds: number): number | undefined {
  return Array.from({ length: seeds }, (_, at) => at + 1).find((seed) => simulate({ mode, seed, bug }).verdict !== 'valid')
}

test('a quorum register passes', () => {
  expect(firstFailingSeed('none', 20)).toBeUndefined()
})

test.each(['overwrite', 'count-twice', 'no-write-back'])('its variant %s is caught', (bug) => {
  expect(simulate({ mode, bug, seed: firstFailingSeed(bug, 100) ?? 1 }).violation?.invariant).toBe('linearizable')
})

test('a failure shrinks to a few operations', async () => {
  const abort = new AbortController()
  const onProgress = ({ runs }: { readonly runs: number }): void => void (runs > 400 && abort.abort())
  const limits = { limitMs: Number.POSITIVE_INFINITY, signal: abort.signal, onProgress }
  const shrunk = await shrinkSeedToSchedule({ ...limits, mode, bug: 'overwrite', seed: firstFailingSeed('overwrite', 100) ?? 1 })
  expect(shrunk?.schedule.choices.filter(({ does }) => does === 'invoke').length).toBeLessThan(10)
})
