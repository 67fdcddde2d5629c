/** Tests the balancing policies in virtual time: dispatch orders as in the course notes, and how their waiting times compare. */
import { expect, test } from 'vitest'
import { weightedSchedule } from '../../../src/modes/jobs/balancer/balancing-policies.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { Stage } from './simulated-cluster.ts'

test("weighted schedules are ordered in blocks, or interleaved as in nginx's smooth round robin", () => {
  const letters = (weights: readonly number[], order: 'blocks' | 'smooth'): string =>
    weightedSchedule(weights, order)
      .map((place) => 'abc'[place])
      .join(' ')
  expect(letters([3, 1], 'blocks')).toBe('a a a b')
  expect(letters([3, 1], 'smooth')).toBe('a a b a')
  expect(letters([5, 1, 1], 'smooth')).toBe('a a b a c a a')
})

test('round robin rotates, weighted follows the weights, and load-aware policies skip a busy server', () => {
  expect(new Stage(3, {}).servers(7)).toBe('n1 n2 n3 n1 n2 n3 n1')
  const stage = new Stage(2, { policy: 'weighted', weights: '3,1' })
  expect(stage.servers(8)).toBe('n1 n1 n1 n2 n1 n1 n1 n2')
  stage.set('order', 'smooth')
  expect(stage.servers(8)).toBe('n1 n1 n2 n1 n1 n1 n2 n1')
  for (const policy of ['least', 'two-choices', 'pull']) {
    stage.set('policy', policy)
    const busy = stage.ask('c0', 500)
    const others = stage.servers(3).split(' ')
    stage.run(500)
    const { value } = stage.answers.find(({ id }) => id === busy) ?? {}
    expect(others).toEqual(Array(3).fill(value === 'n1' ? 'n2' : 'n1'))
  }
})

/** Returns the mean response time as a multiple of the mean job duration. A `load` of 1 is the servers' full capacity. */
function meanTime(load: number, settings: Readonly<Record<string, string>>, clients = 1, capacity = 4, servers = 4): number {
  const ids = Array.from({ length: clients }, (_, i) => `c${i}`)
  const stage = new Stage(servers, { work: '20ms', vary: 'on', queue: '10000', silence: '60s', ...settings }, ids)
  const random = seededRandom('arrivals')
  let atUs = 0
  for (let i = 0; i < JOBS; i++) {
    atUs += (-Math.log(1 - random.next()) * 20_000) / (capacity * load)
    stage.at(Math.round(atUs) + 1, () => stage.ask(random.pick(ids), null, 600_000))
  }
  stage.run(atUs / 1_000 + 300_000)
  expect(stage.answers).toHaveLength(JOBS)
  return stage.answers.reduce((sum, { tookMs }) => sum + tookMs, 0) / JOBS / 20
}

const JOBS = 2_000

test('policies with more load information give shorter mean job times', () => {
  const of = (policy: string): number => meanTime(0.85, { policy })
  const [random, inTurn, two, least, pull] = [of('random'), of('round-robin'), of('two-choices'), of('least'), of('pull')]
  expect(random).toBeGreaterThan(1.2 * inTurn)
  expect(inTurn).toBeGreaterThan(1.2 * two)
  expect(two).toBeGreaterThan(least)
  expect(two).toBeGreaterThan(pull)
  // One server that is four times as fast beats four ordinary servers.
  const up = meanTime(0.85, { work: '5ms' }, 1, 4, 1)
  expect(up).toBeLessThan(Math.min(least, pull))
})

test('stale load reports make `least` slower than local counts and than two-choices', () => {
  const own = meanTime(0.85, { policy: 'least' })
  const told = meanTime(0.85, { policy: 'least', counts: 'told', 'told-every': '400ms' })
  const two = meanTime(0.85, { policy: 'two-choices', counts: 'told', 'told-every': '400ms' })
  expect(told).toBeGreaterThan(4 * own)
  expect(told).toBeGreaterThan(1.5 * two)
})

test('unequal servers: round robin overloads the slow one, and weights let it keep up', () => {
  const unequal = { work: '20ms,60ms' }
  const capacity = 4 / 3
  const inTurn = meanTime(0.8, unequal, 1, capacity, 2)
  const weighted = meanTime(0.8, { ...unequal, policy: 'weighted', weights: '3,1' }, 1, capacity, 2)
  const least = meanTime(0.8, { ...unequal, policy: 'least' }, 1, capacity, 2)
  expect(inTurn).toBeGreaterThan(20 * weighted)
  expect(inTurn).toBeGreaterThan(20 * least)
})

/** Submits 40 jobs a second for `seconds`, and returns how many each of the four servers ran. */
function shares(stage: Stage, seconds: number): readonly number[] {
  const before = stage.answers.length
  for (let i = 0; i < 40 * seconds; i++) {
    stage.ask()
    stage.run(25)
  }
  return ['n1', 'n2', 'n3', 'n4'].map((id) => stage.answers.slice(before).filter(({ value }) => value === id).length)
}

test.each([2_000, 30_000])('ewma uses all servers again after one job of %i ms', (longMs) => {
  const stage = new Stage(4, { policy: 'ewma' })
  stage.servers(1)
  stage.ask('c0', longMs)
  stage.run(longMs + 10)
  expect(Math.min(...shares(stage, 10))).toBeGreaterThanOrEqual(10)
})

test('ewma avoids a server while it is slow or busy, and returns to it afterwards', () => {
  const stage = new Stage(4, { policy: 'ewma', work: '20ms,20ms,20ms,200ms' })
  expect(shares(stage, 10)[3]).toBeLessThan(10)
  stage.set('work', '20ms')
  expect(shares(stage, 10)[3]).toBeGreaterThan(40)
  stage.ask('c0', 20_000)
  expect(shares(stage, 10).reduce((sum, done) => sum + done)).toBeGreaterThanOrEqual(398)
})

test('a shorter told-every takes effect immediately', () => {
  const stage = new Stage(4, { policy: 'least', counts: 'told', 'told-every': '10m' })
  stage.set('told-every', '10ms')
  stage.ask('c0', 20_000)
  stage.run(50)
  expect(shares(stage, 1).reduce((sum, done) => sum + done)).toBe(40)
})
