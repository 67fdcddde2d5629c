/** Tests load balancing with full, broken, slow or dead servers, and with the balancer as the bottleneck, in virtual time. */
import { expect, test } from 'vitest'
import type { BalancerStatus } from '../../../src/modes/jobs/balancer/load-balancer.ts'
import type { JobServerStatus } from '../../../src/modes/jobs/node.ts'
import type { Settings } from '../../../src/protocol/mode.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { Stage } from './simulated-cluster.ts'

test('a server queues jobs up to its limit and refuses further ones', () => {
  const stage = new Stage(1, { queue: '2', tries: '1' })
  for (let i = 0; i < 5; i++) stage.ask()
  stage.run(10)
  expect(stage.answers.map(({ outcome, code, why }) => [outcome, code, why])).toEqual(
    Array(2).fill(['fail', 'overloaded', '2 jobs are already waiting at n1, so its queue is full']),
  )
  expect(stage.status<JobServerStatus>('n1')).toMatchObject({ running: 1, waiting: 2, refused: 2 })
  stage.run(60)
  expect(stage.answers.filter(({ outcome }) => outcome === 'ok').map(({ facts }) => facts)).toEqual([
    { waited: 0, worked: 20 },
    { waited: 20, worked: 20 },
    { waited: 40, worked: 20 },
  ])
})

test('a silent server delays a job by one timeout, and is then skipped until it answers', () => {
  const stage = new Stage(2, { silence: '200ms' })
  expect(stage.servers(2)).toBe('n1 n2')
  stage.kill('n1')
  expect(stage.servers(3)).toBe('n2 n2 n2')
  expect(stage.answers.slice(2).map(({ tookMs }) => tookMs > 200)).toEqual([true, false, false])
  expect(stage.status<BalancerStatus>('b0')).toMatchObject({ silent: ['n1'], jobs: 0, open: { n1: 0, n2: 0 }, retried: 1 })
})

test('with tries=1, a job sent to a silent server has an unknown outcome', () => {
  const stage = new Stage(2, { silence: '200ms', tries: '1' })
  stage.kill('n1')
  stage.ask()
  stage.run(1_000)
  expect(stage.answers).toMatchObject([{ outcome: 'info', code: 'no-server', why: 'n1 does not answer' }])
})

test('clients fail over to another balancer when theirs is silent', () => {
  const stage = new Stage(2, { silence: '200ms', balancers: '2' })
  stage.kill('b0')
  expect(stage.servers(3)).toBe('n1 n2 n1')
  expect(stage.answers.map(({ tookMs }) => tookMs > 200)).toEqual([true, false, false])
})

/** Submits `jobs` jobs at random intervals, on average `perSecond` per second. */
function play(settings: Settings, perSecond: number, jobs: number): Stage {
  const clients = ['c0', 'c1']
  const stage = new Stage(4, { work: '20ms', vary: 'on', ...settings }, clients)
  const random = seededRandom('arrivals')
  let atUs = 0
  for (let i = 0; i < jobs; i++) {
    atUs += (-Math.log(1 - random.next()) * 1_000_000) / perSecond
    stage.at(Math.round(atUs) + 1, () => stage.ask(random.pick(clients)))
  }
  stage.run(atUs / 1_000)
  return stage
}

test('a balancer with dispatch=10ms is limited to 100 jobs a second, and a second balancer helps', () => {
  const one = play({ dispatch: '10ms', policy: 'least' }, 150, 450)
  const two = play({ dispatch: '10ms', policy: 'least', balancers: '2' }, 150, 450)
  // In 3 s the single balancer received 450 jobs and dispatched only 300.
  expect(one.status<BalancerStatus>('b0').waiting).toBeGreaterThan(100)
  expect(two.status<BalancerStatus>('b0').waiting + two.status<BalancerStatus>('b1').waiting).toBeLessThan(40)
})

test('a server that fails fast attracts jobs, unless the policy takes failures into account', () => {
  const share = (settings: Settings): number => {
    const { answers } = play({ broken: 'n4', tries: '1', ...settings }, 100, 1_000)
    return (100 * answers.filter(({ code }) => code === 'failed').length) / answers.length
  }
  const [inTurn, two, least] = [share({}), share({ policy: 'two-choices' }), share({ policy: 'least' })]
  expect(Math.round(inTurn)).toBe(25)
  expect(two).toBeGreaterThan(32)
  expect(least).toBeGreaterThan(38)
  expect(share({ policy: 'least', failures: 'count' })).toBeLessThan(5)
})
