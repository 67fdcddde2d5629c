import { expect, it } from 'vitest'
import { findEtcd } from '../../../src/bench/etcd/etcd-cluster.ts'
import type { ThroughputRow } from '../../../src/bench/measurement/throughput-comparison.ts'
import { measureRaft } from '../../../src/bench/raft-throughput.ts'
import { UsageError } from '../../../src/util/usage-error.ts'

it('puts and reads succeed on every benchmarked system, including etcd if installed', async () => {
  const rows: ThroughputRow[] = []
  const etcd = findEtcd()
  await measureRaft({ rounds: 1, slices: 1, ms: 100, clients: [2] }, etcd, (row) => rows.push(row))
  const beside = etcd === null ? [] : ['etcd']
  expect(rows.map(({ f, sides }) => [f, ...sides.map(({ name }) => name)])).toEqual([
    ['put', 'raft', 'the baseline', ...beside],
    ['get', 'raft', ...beside],
  ])
  for (const { perSecond, ratios } of rows.flatMap(({ sides }) => sides)) expect(Math.min(perSecond, ...ratios)).toBeGreaterThan(0)
})

it('an invalid SPLITBRAIN_ETCD is rejected, and no etcd is found when it is not on PATH', () => {
  expect(() => findEtcd({ SPLITBRAIN_ETCD: '/no/such/etcd', PATH: process.env.PATH })).toThrow(UsageError)
  expect(findEtcd({ PATH: '/no/such/folder' })).toBeNull()
})
