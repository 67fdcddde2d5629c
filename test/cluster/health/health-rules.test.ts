import { describe, expect, test } from 'vitest'
import { classifyHealth, faultView, proxyHelpers, UnexpectedOutageDetector } from '../../../src/cluster/health/health-rules.ts'
import type { HealthConcern, NodeView, PredictedHealth } from '../../../src/protocol/mode.ts'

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
    expect(classifyHealth({ ...view, unproven: ['n3'], concern: { kind: 'none' } }).why).toBe('no answer yet through n3')
    expect(classifyHealth({ ...view, unproven: [] }).state).toBe('healthy')
    // Every command makes the probe query all nodes again, so a pending answer alone must not degrade a healthy cluster.
    expect(classifyHealth({ ...view, unproven: ['n3'], previous: 'healthy' }).state).toBe('healthy')
  })

  test('with 100 nodes, an answer stays fresh for the longer probe round', () => {
    const hundred = Array.from({ length: 100 }, (_, i) => `n${i + 1}`)
    const view = { nowMs: 10_000, helpers: [], members: hundred, concern: { kind: 'none' }, previous: 'healthy' } as const
    const of = (ageMs: number) => new Map(hundred.map((id) => [id, 10_000 - ageMs]))
    expect(classifyHealth({ ...view, answeredMs: of(4_500) }).state).toBe('healthy')
    expect(classifyHealth({ ...view, answeredMs: of(5_500) })).toEqual({ state: 'unhealthy', why: 'no answer through any node in 5 s' })
  })

  test('degraded when some nodes do not answer, and names them', () => {
    const answeredMs = answered({ n1: 0, n2: 0, n3: 2_001, n4: 0 })
    expect(classifyHealth({ nowMs: 10_000, helpers: [], members, answeredMs, concern: { kind: 'none' }, previous: 'healthy' })).toEqual({
      state: 'degraded',
      why: 'no answer through n3 n5',
    })
  })

  test('the reason does not blame nodes that are silent because of other nodes or an election', () => {
    const answeredMs = answered({ n1: 0, n4: 0, n5: 0 })
    const why = (concern: HealthConcern): string =>
      classifyHealth({ nowMs: 10_000, helpers: [], members, answeredMs, concern, previous: 'healthy' }).why
    expect(why({ kind: 'degraded', why: 'leader does not hear n1', nodes: ['n1'] })).toBe('leader does not hear n1')
    expect(why({ kind: 'degraded', why: 'leader does not hear n2 n3', nodes: ['n2', 'n3'] })).toBe('no answer through n2 n3')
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

describe('active faults', () => {
  const view = (id: string, state: NodeView['state']): NodeView => ({ id, state, status: null, statusAgeMs: 0 })
  const cluster = {
    ids: members,
    views: () => [view('n1', 'live'), view('n2', 'asleep'), view('n3', 'dead'), view('n4', 'restarting'), view('n5', 'live')],
    helperViews: () => [view('b0', 'live'), view('b1', 'dead')],
    lostDisk: (id: string) => id === 'n5',
    isImpaired: false,
  }
  const network = { isOpen: (a: string) => a !== 'n3', isLinked: (a: string, b: string) => a !== b, isImpaired: false }

  test('a node is up if it is running, awake and has not lost its disk', () => {
    const faults = faultView(cluster, network, {})
    expect(members.filter((id) => faults.isUp(id))).toEqual(['n1'])
    expect(faults.isLinked('n1', 'n2')).toBe(true)
    expect([faults.isOpen('n1', 'n3'), faults.isOpen('n3', 'n1')]).toEqual([true, false])
    expect(faults.members).toEqual(members)
    expect(faults.helpersDown).toEqual(['b1'])
    expect([faults.isUp('b0'), faults.isUp('b1')]).toEqual([true, false])
  })

  test('only helpers whose kind is inRequestPath count as proxies', () => {
    const helperKinds = [
      { letter: 'b', name: 'load balancer', inRequestPath: true },
      { letter: 'v', name: 'monitor', hasDisk: true },
    ] as const
    const helperViews = () => [view('b0', 'dead'), view('v0', 'live')]
    expect(proxyHelpers({ topology: { helperKinds } }, { helperViews }).map(({ id }) => id)).toEqual(['b0'])
    expect(proxyHelpers({}, { helperViews })).toEqual([])
  })

  test('an impaired clock, disk or link makes a prediction uncertain', () => {
    expect(faultView(cluster, network, {}).isImpaired).toBe(false)
    expect(faultView({ ...cluster, isImpaired: true }, network, {}).isImpaired).toBe(true)
    expect(faultView(cluster, { ...network, isImpaired: true }, {}).isImpaired).toBe(true)
  })
})

describe('an unexpected outage', () => {
  const predicted: PredictedHealth = { state: 'degraded', uncertain: false, spare: 1, why: '4 of 5 up' }
  const bad = { state: 'unhealthy', why: '' } as const

  test('is reported once when the cluster stays unhealthy past the bound despite a certain prediction', () => {
    const watch = new UnexpectedOutageDetector(5_000)
    expect(watch.check(1_000, bad, predicted)).toBeNull()
    expect(watch.check(5_999, bad, predicted)).toBeNull()
    expect(watch.check(6_000, bad, predicted)).toBe(
      'unhealthy for 5.0 s, but with the current faults the cluster should be degraded (4 of 5 up)',
    )
    expect(watch.check(9_000, bad, predicted)).toBeNull()
  })

  test('restarts its timer when observed health briefly matches the prediction', () => {
    const watch = new UnexpectedOutageDetector(5_000)
    watch.check(0, bad, predicted)
    watch.check(4_000, { state: 'degraded', why: '' }, predicted)
    expect(watch.check(5_000, bad, predicted)).toBeNull()
    expect(watch.check(10_000, bad, predicted)).not.toBeNull()
  })

  test.each([
    [10_000, 14_000],
    [Number.POSITIVE_INFINITY, 34_000],
  ])('with a node that reads its log for %d ms is reported after %d ms', (recoveryMs, reportedMs) => {
    const watch = new UnexpectedOutageDetector(5_000)
    const times = Array.from({ length: 60 }, (_, second) => second * 1000)
    expect(times.filter((nowMs) => watch.check(nowMs, bad, predicted, nowMs < recoveryMs) !== null)).toEqual([reportedMs])
  })

  test('restarts its timer on a reset after host overload', () => {
    const watch = new UnexpectedOutageDetector(5_000)
    watch.check(0, bad, predicted)
    watch.reset()
    expect(watch.check(5_000, bad, predicted)).toBeNull()
    expect(watch.check(9_999, bad, predicted)).toBeNull()
    expect(watch.check(10_000, bad, predicted)).not.toBeNull()
  })

  test('is not reported when the prediction is unhealthy or uncertain', () => {
    for (const allowed of [
      { ...predicted, uncertain: true },
      { ...predicted, state: 'unhealthy' as const },
    ]) {
      const watch = new UnexpectedOutageDetector(0)
      expect(watch.check(0, bad, allowed)).toBeNull()
    }
  })
})
