/** Tests how much work a Spark job repeats after a failure, in virtual time. The scene's checker compares every result with one process. */
import { expect, test } from 'vitest'
import { SparkScene } from '../../../../src/modes/jobs/sim/directed/spark-scenarios.ts'
import { checkOnlyLost } from '../../../../src/modes/jobs/spark/guarantees.ts'
import { formatLineage } from '../../../../src/modes/jobs/spark/lineage-text.ts'

const start = (name: string, options: Record<string, string>): SparkScene => new SparkScene(1, 'none', name, { parts: '4', ...options })
const tenths = (durationsMs: readonly number[]): number[] => durationsMs.map((ms) => Math.round(ms / 100))

test('with a cache only the first round pays for loading the input', () => {
  expect(tenths(start('sums', { rounds: '3' }).awaitResult().spark.roundMs)).toEqual([5, 1, 1])
  expect(tenths(start('sums', { rounds: '3', cache: 'off' }).awaitResult().spark.roundMs)).toEqual([5, 5, 5])
})

test.each([
  ['sums', {}, 1],
  ['ranks', {}, 5],
  ['ranks', { checkpoint: '4' }, 2],
])('a crash after round 5 of %s %j recomputes %i partitions', (name, options, recomputed) => {
  const scene = start(name, { rounds: '6', ...options }).crashAfterRound(5, 'n2')
  expect(scene.awaitResult().spark.recomputed).toBe(recomputed)
})

test('a restarted driver resumes the job and still knows the cached partitions', () => {
  const scene = start('sums', { rounds: '4' }).crashAfterRound(2, 'q0')
  scene.world.restart(scene.process('q0'))
  const { runs, spark } = scene.awaitResult()
  expect([runs, spark.recomputed]).toEqual([16, 0])
})

test('the lineage ends at the newest checkpoint', () => {
  const lines = formatLineage(start('ranks', { rounds: '4', checkpoint: '3' }).awaitResult(), 1)
  expect(lines.slice(2)).toEqual([
    expect.stringMatching(/^4 +wide: all parts of round 3 +done at n\d/),
    expect.stringMatching(/^3 +a checkpoint/),
  ])
})

test('only-lost rejects repeated work that no loss explains, or that a checkpoint made needless', () => {
  for (const [name, why] of [
    ['sums', /loaded partition \d again, although n2 had it/],
    ['ranks', /ran again, although n2 still had it/],
  ] as const) {
    const status = start(name, { rounds: '4' }).crashAfterRound(3, 'n2').awaitResult()
    const log = status.spark.log.filter(([type]) => type !== 'failed')
    expect(checkOnlyLost({ ...status, spark: { ...status.spark, log } }).why).toMatch(why)
    if (name === 'ranks')
      expect(checkOnlyLost({ ...status, spark: { ...status.spark, checkpoint: 2 } }).why).toMatch(/round 2 has a checkpoint/)
  }
})
