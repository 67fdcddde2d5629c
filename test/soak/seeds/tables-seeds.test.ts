/**
 * Tests tables under concurrent updates while servers crash and shards move. Only a write with unknown outcome may leave a row partially
 * written, and the repair must lose nothing.
 */
import { expect, test } from 'vitest'
import { fragmentationsOf } from '../../../src/models/tables/built-in-tables.ts'
import { MS } from '../../../src/protocol/time.ts'
import { ClusterTrial } from '../../modes/sharded/tables/table-sim-test.ts'

const SEEDS = [1, 2, 3]

test.each(['account', 'birthdate', 'user-id'])(
  'fragmented by %s with a long timeout, no write is unknown and the table is valid',
  (cut) => {
    for (const seed of SEEDS) {
      const trial = new ClusterTrial(seed, { cut })
      expect([trial.unknown, trial.verdict()], `seed ${seed}`).toEqual([[], 'valid'])
    }
  },
)

test('with a short timeout, only unknown writes tear rows, and retrying them repairs the rows', () => {
  let torn = 0
  for (const cut of fragmentationsOf('users'))
    for (const seed of SEEDS) {
      const trial = new ClusterTrial(seed, { cut, timeoutUs: 120 * MS })
      if (trial.verdict() !== 'valid') {
        torn++
        expect(trial.unknown, `${cut}, seed ${seed}`).not.toEqual([])
      }
      expect(trial.repair().verdict(), `${cut}, seed ${seed}`).toBe('valid')
    }
  expect(torn).toBeGreaterThan(0)
})
