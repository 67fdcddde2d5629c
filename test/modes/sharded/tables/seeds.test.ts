/** A short run of the trials in test/soak/seeds/tables-seeds.test.ts. */
import { expect, test } from 'vitest'
import { MS } from '../../../../src/protocol/time.ts'
import { everyNth } from '../../../quick-tier.ts'
import { ClusterTrial } from './table-sim-test.ts'

test.each(everyNth(2, ['account', 'columns']))('fragmented by %s, concurrent updates and their repairs leave a valid table', (cut) => {
  const trial = new ClusterTrial(1, { cut, timeoutUs: 120 * MS, turns: 30 })
  expect(trial.unknown).not.toEqual([])
  expect(trial.repair().verdict()).toBe('valid')
})
