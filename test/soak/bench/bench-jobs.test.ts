import { expect, it } from 'vitest'
import { formatPolicyResults, measureJobs, type PolicyResult } from '../../../src/bench/load-balancing/policy-comparison.ts'
import { mean } from '../../../src/bench/load-balancing/ranking-comparison.ts'
import { balancerConfigs, generateJobs } from '../../../src/bench/load-balancing/workload.ts'

it('every job completes on real processes and in virtual time, and queue-aware balancing keeps queues short', async () => {
  const plan = { jobs: 400, meanMs: 100, seed: 3, runs: 2, atOnce: 3 }
  const names = ['least', 'random', 'least counts=told']
  const some = balancerConfigs(plan).filter(({ name }) => names.includes(name))
  const rows = await measureJobs(plan, some, () => {})
  expect(rows.map(({ name }) => name)).toEqual(names)
  const lengths = generateJobs(plan).map(({ lengthMs }) => lengthMs / plan.meanMs)
  for (const times of rows.flatMap(({ real, simulated }) => [real, ...simulated])) {
    expect(times).toHaveLength(plan.jobs)
    // Allow 1 ms of error, because the times come from the clocks of two processes.
    expect(lengths.filter((length, job) => !((times[job] ?? 0) >= length - 1 / plan.meanMs))).toEqual([])
  }
  const means = (of: (row: PolicyResult) => readonly number[]): number[] => rows.map((row) => mean(of(row)))
  for (const rising of [means(({ real }) => real), means(({ simulated }) => simulated.flat())])
    expect(rising).toEqual([...rising].sort((a, b) => a - b))
  expect(formatPolicyResults(rows).join('\n')).toContain('mean: the same order')
})
