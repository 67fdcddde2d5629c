/** Tests when a run of a challenge gives a mark, and when the machine may have caused its result. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type HostConditions, type JudgedRun, judgeRun } from '../../src/marking/nodes/run-judgement.ts'
import { watchThrottling } from '../../src/util/io/cpu-wait.ts'
import { papers } from './submission-fixtures.ts'

const QUIET: HostConditions = { wait: 0, peakWait: 0, recoveryWait: 0, longestStallMs: 0 }
const PASS: JudgedRun = { kind: 'judged', failure: null, isSafetyViolation: false, hasLimits: false, labFaults: [], rateShare: 1 }
const failing = (check: string, isSafetyViolation = false): Partial<JudgedRun> => ({
  isSafetyViolation,
  failure: { check, isProven: true, why: 'no', lines: [] },
})
const UNDECIDED: Partial<JudgedRun> = { failure: { check: 'workload', isProven: false, why: 'no', lines: [] } }

test.each<[string, Partial<JudgedRun>, Partial<HostConditions>, string]>([
  ['a pass on a busy machine', {}, { wait: 0.4, peakWait: 0.6 }, 'passed'],
  ['a pass with nodes that stood still for a partition', {}, { peakWait: 0.9 }, 'disturbed'],
  ['a pass in which the lab sent few requests', { rateShare: 0.2 }, { wait: 0.4 }, 'disturbed'],
  ['a pass of latency limits on a busy machine', { hasLimits: true }, { wait: 0.4 }, 'disturbed'],
  ['a lost value on a quiet machine', failing('workload'), {}, 'failed'],
  ['a lost value after a quiet recovery', failing('workload'), { wait: 0.3 }, 'failed'],
  ['a lost value after a starved recovery', failing('workload'), { recoveryWait: 0.3 }, 'disturbed'],
  ['two equal ids on an overloaded machine', failing('workload', true), { wait: 1, peakWait: 1, recoveryWait: 1 }, 'failed'],
  ['an undecided check on a quiet machine', UNDECIDED, {}, 'unmarkable'],
  ['an undecided check on a busy machine', UNDECIDED, { wait: 0.4 }, 'disturbed'],
  ['a timeout on a quiet machine', failing('availability'), {}, 'failed'],
  ['a timeout after a stall', failing('availability'), { longestStallMs: 900 }, 'disturbed'],
  ['a missed latency in a lab that lagged', { ...failing('challenge'), hasLimits: true, labFaults: ['it lagged'] }, {}, 'disturbed'],
])('%s', (_, run, host, result) => {
  expect(judgeRun({ ...PASS, ...run }, { ...QUIET, ...host }).result).toBe(result)
})

test.each([
  ['0::/job', 'job/cpu.stat', 'throttled_usec 120000'],
  ['1:cpu,cpuacct:/job', 'cpu/cpu.stat', 'throttled_time 120000000'],
])('the time that a CPU quota takes is read for %s', (membership, file, line) => {
  const mount = papers({ [file]: 'nr_throttled 0' })
  const throttledMs = watchThrottling(membership, mount)
  writeFileSync(join(mount, file), `nr_throttled 3\n${line}\n`)
  expect([throttledMs(), throttledMs()]).toEqual([120, 0])
})
