/** Tests the WARS freshness predictor against rerun figures for the PBS paper's fitted delays (§5), and against its closed form. */
import { describe, expect, test } from 'vitest'
import {
  type DelayDistribution,
  empiricalDelay,
  predictFreshness,
  type WarsDelays,
  type WarsQuorum,
} from '../../../src/checkers/staleness/pbs-wars.ts'
import { wilsonInterval } from '../../../src/checkers/staleness/wilson-interval.ts'
import { type Random, seededRandom } from '../../../src/protocol/random.ts'

const exponential = (random: Random, rate: number) => -Math.log(1 - random.next()) / rate
const pareto = (random: Random, least: number, alpha: number) => least / (1 - random.next()) ** (1 / alpha)

function mixture(share: number, least: number, alpha: number, rate: number): DelayDistribution {
  return (random) => (random.chance(share) ? pareto(random, least, alpha) : exponential(random, rate))
}

const FAST = mixture(0.9122, 0.235, 10, 1.66)
const SSD: WarsDelays = { w: FAST, a: FAST, r: FAST, s: FAST }
const DISK: WarsDelays = { ...SSD, w: mixture(0.38, 1.05, 1.51, 0.183) }
const YMMR_ARS = mixture(0.982, 1.5, 3.8, 0.0217)
const YMMR: WarsDelays = { w: mixture(0.939, 3, 3.35, 0.0028), a: YMMR_ARS, r: YMMR_ARS, s: YMMR_ARS }

const TRIALS = 40_000
const of3 = (r: number, w: number): WarsQuorum => ({ n: 3, r, w })

describe('LinkedIn and Yammer latency fits', () => {
  test.each<[string, WarsDelays, WarsQuorum, number, number]>([
    ['LNKD-SSD', SSD, of3(1, 1), 0.974, 1.99],
    ['LNKD-DISK', DISK, of3(1, 1), 0.437, 49.9],
    ['LNKD-DISK', DISK, of3(2, 1), 0.763, 14.2],
    ['YMMR', YMMR, of3(1, 1), 0.887, 1_467],
    ['YMMR', YMMR, of3(2, 1), 0.99, 210],
  ])('%s %#: probability of an immediately fresh read, and time until 99.9 %% of reads are fresh', (_, wars, quorum, atOnce, t999) => {
    const { fresh } = predictFreshness(wars, quorum, TRIALS, seededRandom('pbs'))
    expect(Math.abs(fresh(0) - atOnce)).toBeLessThan(0.02)
    expect(fresh(0.85 * t999)).toBeLessThan(0.999)
    expect(fresh(1.15 * t999)).toBeGreaterThanOrEqual(0.999)
  })

  test.each<[string, WarsDelays, WarsQuorum]>([
    ['LNKD-DISK 2,2', DISK, of3(2, 2)],
    ['YMMR 3,1', YMMR, of3(3, 1)],
  ])('%s: R+W>N is always fresh', (_, wars, quorum) => {
    const { fresh } = predictFreshness(wars, quorum, 5_000, seededRandom('strict'))
    expect(fresh(0)).toBe(1)
  })
})

test('predicts the expected freshness for exponential delays typical of a lab', () => {
  const mean =
    (ms: number): DelayDistribution =>
    (random) =>
      exponential(random, 1 / ms)
  const at = [
    [0.25, 0.943, 1],
    [5, 0.487, 31],
    [20, 0.381, 130],
  ] as const
  for (const [w, atOnce, t999] of at) {
    const { fresh } = predictFreshness({ w: mean(w), a: mean(1), r: mean(1), s: mean(1) }, of3(1, 1), TRIALS, seededRandom('handy'))
    expect(Math.abs(fresh(0) - atOnce)).toBeLessThan(0.02)
    expect(fresh(0.85 * t999)).toBeLessThan(0.999)
    expect(fresh(1.15 * t999)).toBeGreaterThanOrEqual(0.999)
  }
})

test('with a replica as coordinator, an immediate read is fresh on the same node and stale on another', () => {
  const ten: DelayDistribution = (random) => 10 * random.next()
  const wars = { w: ten, a: ten, r: ten, s: ten }
  const at = (coordinators: 'outside' | 'same' | 'different') =>
    predictFreshness(wars, { ...of3(1, 1), coordinators }, 5_000, seededRandom('where'))
  expect(at('same').fresh(0), 'reads what it wrote itself').toBe(1)
  expect(at('different').fresh(0), 'its own copy answers first, and has not come yet').toBe(0)
  expect(at('different').fresh(10)).toBe(1)
  expect(at('outside').fresh(0)).toBeGreaterThan(0.3)
})

test('predicts from empirical delays, deterministically for a seed', () => {
  const wars = { w: empiricalDelay([10]), a: empiricalDelay([1]), r: empiricalDelay([1]), s: empiricalDelay([1]) }
  expect(predictFreshness(wars, of3(1, 1), 100, seededRandom('fixed')).fresh(0), 'everything takes as long everywhere').toBe(1)
  const slow = predictFreshness({ ...wars, w: empiricalDelay([0, 100]) }, of3(1, 1), 1_000, seededRandom('two'))
  expect([slow.fresh(97.99) < 1, slow.fresh(98)]).toEqual([true, 1])
  expect(predictFreshness({ ...wars, w: empiricalDelay([0, 100]) }, of3(1, 1), 1_000, seededRandom('two')).fresh(0)).toBe(slow.fresh(0))
  expect(() => empiricalDelay([])).toThrow()
  expect(() => predictFreshness(wars, of3(4, 1), 1, seededRandom('no'))).toThrow('R=4')
})

test('the Wilson interval matches textbook values and handles edge cases', () => {
  const [low, high] = wilsonInterval(81, 263)
  expect([low.toFixed(4), high.toFixed(4)]).toEqual(['0.2553', '0.3662'])
  expect(wilsonInterval(0, 10)[0]).toBe(0)
  expect(wilsonInterval(0, 10)[1]).toBeCloseTo(0.278, 3)
  expect(wilsonInterval(10, 10)[1]).toBeCloseTo(1, 9)
  expect(wilsonInterval(0, 0)).toEqual([0, 1])
})
