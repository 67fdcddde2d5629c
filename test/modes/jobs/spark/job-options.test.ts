/** Tests the validation of a Spark job's options. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { isCoordinatedJob, parseJobSpec } from '../../../../src/modes/jobs/mapreduce/job-submission.ts'
import { parseSparkOptions, sparkOptionsField } from '../../../../src/modes/jobs/spark/job-options.ts'

const job = (key: string, options: Record<string, string>) => ({ id: 1, f: 'job', key, value: null, timeoutUs: 1, options })

test.each([
  ['__proto__', { rounds: '2' }, /no Spark job __proto__/],
  ['sums', { rounds: '17' }, /rounds=17 is out of range/],
  ['sums', { parts: '0' }, /parts=0 is out of range/],
  ['sums', { checkpoint: '2' }, /checkpoint= applies only to the job "ranks"/],
  ['ranks', { cache: 'on' }, /cache= applies only to the job "sums"/],
  ['ranks', { rounds: '4', checkpoint: '4' }, /would never save a checkpoint/],
  ['ranks', { rounds: '4', lines: 'a b' }, /lines= is for MapReduce/],
])('job %s %j is refused', (key, options, why) => {
  expect(parseJobSpec(job(key, options), 'r')).toMatch(why)
})

test('a job named sums goes to a balancer unless it has an option of Spark', () => {
  expect([{}, { cache: 'off' }].map((options) => isCoordinatedJob(job('sums', options as Record<string, string>)))).toEqual([false, true])
})

test('the driver accepts all options that the client accepts', async () => {
  const count = fc.oneof(fc.integer({ min: -1, max: 18 }).map(String), fc.string())
  const given = fc.record({ rounds: count, parts: count, checkpoint: count }, { requiredKeys: [] })
  const property = fc.property(fc.constantFrom('sums', 'ranks'), given, (name, options) => {
    const parsed = parseSparkOptions(name, options)
    return typeof parsed === 'string' || sparkOptionsField(parsed)
  })
  await fc.assert(property, { numRuns: 300 })
})
