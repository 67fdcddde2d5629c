import { describe, expect, test } from 'vitest'
import { judgeHealth } from '../../../src/cluster/health/health-rules.ts'
import { classifyNodes, classifyService } from '../../../src/cluster/health/probed-health.ts'
import type { HealthConcern } from '../../../src/protocol/mode.ts'

const classifyHealth = (view) =>
  judgeHealth({ failure: null, clients: null, readsSucceed: false, probe: classifyNodes(view), previous: view.previous })

const members = ['n1', 'n2', 'n3', 'n4', 'n5']

function answered(ages: Readonly<Record<string, number>>): ReadonlyMap<string, number> {
  return new Map(Object.entries(ages).map(([id, age]) => [id, 10_000 - age]))
}

const everyone = answered({ n1: 0, n2: 500, n3: 1_000, n4: 1_500, n5: 2_000 })

describe('observed health', () => {
  test('healthy while every node answered within two seconds and the leader reaches all members', () => {
    expect(
      classifyHealth({ nowMs: 10_000, helpers: [], members, answeredMs: everyone, concern: { kind: 'none' }, previous: 'healthy' }),
    ).toEqual({
      state: 'healthy',
      why: 'all 5 nodes answer',
    })
  })

  test('unhealthy when the only proxy is down, although every node answers the probe', () => {
    const view = { nowMs: 10_000, members, answeredMs: everyone, concern: { kind: 'none' }, previous: 'healthy' } as const
    expect(classifyHealth({ ...view, helpers: [{ id: 'b0', up: false }] })).toEqual({
      state: 'unhealthy',
      why: 'b0 is down: no node is reachable',
    })
  })

  test('degraded when one proxy is down and another is up', () => {
    const answeredMs = new Map([...everyone, ['b1', 10_000] as const])
    const view = { nowMs: 10_000, members, answeredMs, concern: { kind: 'none' }, previous: 'healthy' } as const
    const b0 = { id: 'b0', up: false }
    expect(classifyHealth({ ...view, helpers: [b0, { id: 'b1', up: true }] })).toEqual({ state: 'degraded', why: 'b0 is down' })
    expect(classifyHealth({ ...view, helpers: [b0, { id: 'b1', up: false }] }).state).toBe('unhealthy')
  })

  test('unhealthy when the proxy is running but no probe gets through it', () => {
    const view = { nowMs: 10_000, members, concern: { kind: 'none' }, previous: 'healthy', helpers: [{ id: 'b0', up: true }] } as const
    const through = (ageMs: number) => new Map([...everyone, ['b0', 10_000 - ageMs]])
    expect(classifyHealth({ ...view, answeredMs: through(2_000) }).state).toBe('healthy')
    expect(classifyHealth({ ...view, answeredMs: through(2_001) })).toEqual({
      state: 'unhealthy',
      why: 'b0 does not answer: no node is reachable',
    })
  })

  test('among silent nodes, a silent proxy is an outage only if it reaches none that answers', () => {
    const view = { nowMs: 10_000, members, answeredMs: new Map([['n1', 10_000]]), concern: { kind: 'none' }, previous: 'degraded' } as const
    const stateWith = (reaches) => classifyHealth({ ...view, helpers: [{ id: 'b0', up: true, reaches }] }).state
    expect([['n1'], ['n2']].map(stateWith)).toEqual(['degraded', 'unhealthy'])
  })

  test('a second of silence is an outage only if the faults explain it', () => {
    const answeredMs = new Map(members.map((id) => [id, 10_000]))
    const view = { nowMs: 11_100, helpers: [], members, answeredMs, concern: { kind: 'none' }, previous: 'healthy' } as const
    expect([false, true].map((expectsOutage) => classifyHealth({ ...view, expectsOutage }).state)).toEqual(['healthy', 'unhealthy'])
  })

  test('stays healthy during an election while probe answers are still fresh', () => {
    expect(
      classifyHealth({
        nowMs: 10_000,
        helpers: [],
        members,
        answeredMs: everyone,
        concern: { kind: 'unclear', why: 'nobody leads now' },
        previous: 'healthy',
      }).state,
    ).toBe('healthy')
  })

  test('a degraded cluster is not reported healthy during an election', () => {
    const view = {
      nowMs: 10_000,
      helpers: [],
      members,
      answeredMs: everyone,
      concern: { kind: 'unclear', why: 'nobody leads now' },
    } as const
    expect(classifyHealth({ ...view, previous: 'degraded' }).state).toBe('degraded')
    expect(classifyHealth({ ...view, previous: 'unhealthy' }).state).toBe('degraded')
  })

  test('a probe answer from before the fault does not restore healthy', () => {
    const members = ['n1', 'n2', 'n3']
    const answeredMs = new Map(members.map((id) => [id, 9_000]))
    const concern = { kind: 'none', settling: 'n1 has just become leader' } as const
    const view = { nowMs: 10_000, helpers: [], members, answeredMs, concern, previous: 'degraded' } as const
    expect(classifyHealth({ ...view, unproven: ['n3'] })).toEqual({ state: 'degraded', why: 'n1 has just become leader' })
    expect(classifyHealth({ ...view, unproven: ['n3'], concern: { kind: 'none' } }).why).toBe("the lab's reads wait for n3")
    expect(classifyHealth({ ...view, unproven: [] }).state).toBe('healthy')
    // Every command makes the probe query all nodes again, so a pending answer alone must not degrade a healthy cluster.
    expect(classifyHealth({ ...view, unproven: ['n3'], previous: 'healthy' }).state).toBe('healthy')
  })

  test('with 100 nodes, an answer stays fresh for the longer probe round', () => {
    const hundred = Array.from({ length: 100 }, (_, i) => `n${i + 1}`)
    const view = { nowMs: 10_000, helpers: [], members: hundred, concern: { kind: 'none' }, previous: 'healthy' } as const
    const of = (ageMs: number) => new Map(hundred.map((id) => [id, 10_000 - ageMs]))
    expect(classifyHealth({ ...view, answeredMs: of(4_500) }).state).toBe('healthy')
    expect(classifyHealth({ ...view, answeredMs: of(5_500) })).toEqual({ state: 'unhealthy', why: "no answer to the lab's reads in 5 s" })
  })

  test('degraded when some nodes do not answer, and names them', () => {
    const answeredMs = answered({ n1: 0, n2: 0, n3: 2_001, n4: 0 })
    expect(classifyHealth({ nowMs: 10_000, helpers: [], members, answeredMs, concern: { kind: 'none' }, previous: 'healthy' })).toEqual({
      state: 'degraded',
      why: 'the lab cannot read through n3 n5',
    })
  })

  test('the reason does not blame nodes that are silent because of other nodes or an election', () => {
    const answeredMs = answered({ n1: 0, n4: 0, n5: 0 })
    const why = (concern: HealthConcern): string =>
      classifyHealth({ nowMs: 10_000, helpers: [], members, answeredMs, concern, previous: 'healthy' }).why
    expect(why({ kind: 'degraded', why: 'leader does not hear n1', nodes: ['n1'] })).toBe('leader does not hear n1')
    expect(why({ kind: 'degraded', why: 'leader does not hear n2 n3', nodes: ['n2', 'n3'] })).toBe('the lab cannot read through n2 n3')
    expect(why({ kind: 'unclear', why: 'there is no leader now' })).toBe('there is no leader now')
    expect(why({ kind: 'none', settling: 'n2 has just become leader' })).toBe('n2 has just become leader')
  })

  test('degraded when the leader loses contact with a member, before its probe answers expire', () => {
    expect(
      classifyHealth({
        nowMs: 10_000,
        helpers: [],
        members,
        answeredMs: everyone,
        concern: { kind: 'degraded', why: 'leader does not hear n4' },
        previous: 'healthy',
      }),
    ).toEqual({
      state: 'degraded',
      why: 'leader does not hear n4',
    })
  })

  test('unhealthy when no node answers', () => {
    const answeredMs = answered({ n1: 2_001, n2: 9_000 })
    expect(classifyHealth({ nowMs: 10_000, helpers: [], members, answeredMs, concern: { kind: 'none' }, previous: 'healthy' }).state).toBe(
      'unhealthy',
    )
    expect(
      classifyHealth({
        nowMs: 10_000,
        helpers: [],
        members: ['n1'],
        answeredMs: new Map(),
        concern: { kind: 'unclear', why: 'nobody leads now' },
        previous: 'healthy',
      }).state,
    ).toBe('unhealthy')
  })

  test('a reason has at most ten words for any cluster size', () => {
    const many = Array.from({ length: 40 }, (_, i) => `n${i + 1}`)
    for (const concern of [{ kind: 'none' }, { kind: 'degraded', why: 'leader does not hear n6 n7 and 33 more' }] as const) {
      for (const answeredMs of [answered({ n1: 0 }), new Map(many.map((id) => [id, 10_000])), new Map<string, number>()]) {
        expect(
          classifyHealth({ nowMs: 10_000, helpers: [], members: many, answeredMs, concern, previous: 'healthy' }).why.split(' ').length,
        ).toBeLessThanOrEqual(10)
      }
    }
  })
})

test('a protocol that is probed as a whole is unhealthy without an answer, or without a node', () => {
  const fine = { areAllNodesDown: false, isServed: true, isProven: true, awaitsHelper: false, refusal: null, concern: { kind: 'none' } }
  const changes = [{}, { isServed: false }, { isServed: null }, { isServed: null, areAllNodesDown: true }]
  expect(changes.map((change) => classifyService({ ...fine, ...change }).state)).toEqual(['healthy', 'unhealthy', 'healthy', 'unhealthy'])
})
