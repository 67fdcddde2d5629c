import { describe, expect, it } from 'vitest'
import { describeDynamoEvent as describeEvent } from '../../../../src/modes/dynamo/view/event-descriptions.ts'
import { DynamoCluster, values } from '../support/dynamo-cluster.ts'

const QUIET = { 'anti-entropy': 'off', gossip: '60s' }

/** Returns the membership history as n1 knows it. */
function removal(cluster: DynamoCluster): unknown {
  return (cluster.request('n1', { type: 'map' }) as { readonly history?: unknown } | null)?.history
}

describe('failure detection', () => {
  it('with a one-way link failure two nodes disagree on liveness, and nothing is lost', () => {
    const cluster = new DynamoCluster({ settings: { ...QUIET } })
    const key = cluster.keyFor(['n2', 'n3', 'n4'])
    cluster.put('n3', key, 'before')
    // Only the link from n1 to n2 is blocked. n1 could still hear n2, but its requests go unanswered.
    cluster.cutOneWay(['n1'], ['n2'])
    cluster.get('n1', cluster.keyFor(['n1', 'n2', 'n3']), { r: 3 })
    cluster.wait(500)
    expect(cluster.status('n1').down).toEqual(['n2'])
    expect(cluster.status('n3').down).toEqual([])
    // The two coordinators disagree about n2, so they write to different sets of nodes.
    const one = cluster.keyFor(['n1', 'n2', 'n3', 'n4', 'n5'])
    expect(cluster.put('n1', one, 'by n1', { w: 3, from: 'c1' })).toMatchObject({ type: 'done', standIns: [['n4', 'n2']] })
    expect(cluster.put('n3', one, 'by n3', { w: 3, from: 'c2' })).toMatchObject({ type: 'done', standIns: [] })
    cluster.heal()
    cluster.eventually('hints are home', () => cluster.converged())
    expect(values(cluster.get('n5', one, { r: 3 }))).toEqual(['by n1', 'by n3'])
  })

  it('only replies, not incoming requests, mark a peer as up', () => {
    const cluster = new DynamoCluster({ settings: QUIET })
    cluster.cutOneWay(['n1'], ['n2'])
    const key = cluster.keyFor(['n2', 'n1', 'n3'], false)
    cluster.get('n1', key, { r: 3 })
    for (let i = 0; i < 20; i++) {
      // n2 keeps sending pings to n1.
      cluster.inject('n1', 'n2', { type: 'ping', id: `n2.1.${i}` })
      cluster.wait(50)
    }
    expect(cluster.status('n1').down).toEqual(['n2'])
  })

  it('a recovered peer is detected without client traffic', () => {
    const cluster = new DynamoCluster({ settings: QUIET })
    cluster.kill('n2')
    cluster.get('n1', cluster.keyFor(['n1', 'n2', 'n3']), { r: 3 })
    cluster.wait(500)
    expect(cluster.status('n1').down).toEqual(['n2'])
    cluster.restart('n2')
    cluster.wait(1_000)
    expect(cluster.status('n1').down).toEqual([])
    const changes = cluster.events
      .filter(({ type, node }) => node === 'n1' && /^peer-/.test(type))
      .map(({ type, peer }) => `${type} ${peer}`)
    expect(changes).toEqual(['peer-down n2', 'peer-up n2'])
  })

  it('shortening the timeout applies at once to a pending request', () => {
    const cluster = new DynamoCluster({ settings: { ...QUIET, 'detector-timeout': '5m' } })
    cluster.kill('n2')
    cluster.get('n1', cluster.keyFor(['n1', 'n2', 'n3']), { r: 2 })
    cluster.wait(3_000)
    expect(cluster.status('n1').down).toEqual([])
    cluster.set('detector-timeout', '300ms')
    cluster.wait(600)
    expect(cluster.status('n1').down).toEqual(['n2'])
  })

  it('a node with a slow disk is not marked down', () => {
    const cluster = new DynamoCluster({ settings: QUIET, syncMs: 700 })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    expect(cluster.put('n1', key, 'slow', { w: 3 })).toMatchObject({ type: 'done', got: 3, standIns: [] })
    for (const id of cluster.ids) expect(cluster.status(id).down).toEqual([])
  })

  it('a node that resumes from a pause does not mark its peers down', () => {
    const cluster = new DynamoCluster()
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.put('n1', key, 'before')
    cluster.send('n1', { type: 'get', key, r: 3, map: null })
    cluster.wait(1.5)
    cluster.sleep('n1')
    cluster.wait(6_000)
    cluster.events.length = 0
    cluster.wake('n1')
    cluster.wait(300)
    expect(cluster.events.filter(({ node, type }) => node === 'n1' && type === 'peer-down')).toEqual([])
  })

  it('a paused replica fails no request, and catches up soon after it resumes', () => {
    const cluster = new DynamoCluster()
    const keys = Array.from({ length: 30 }, (_, i) => `k${i}`)
    cluster.sleep('n1')
    for (const key of keys) expect(cluster.put('n2', key, `of ${key}`)?.type).toBe('done')
    cluster.wait(6_000)
    expect(cluster.live().reduce((sum, id) => sum + (cluster.status(id).hints.n1 ?? 0), 0)).toBeGreaterThan(0)
    cluster.wake('n1')
    cluster.eventually('hints have drained and all is equal', () => cluster.converged())
    for (const key of keys) expect(values(cluster.get('n1', key, { r: 3 }))).toEqual([`of ${key}`])
  })
})

describe('reporting of peer status', () => {
  const eventsAbout = (cluster: DynamoCluster, by: readonly string[], of: string): readonly string[] =>
    cluster.events
      .filter(({ node, peers }) => by.includes(node) && Array.isArray(peers) && peers.includes(of))
      .flatMap((event) => describeEvent(event.node, event) ?? [])

  it('a node that has left the ring is not reported, even if it is still sent requests', () => {
    const cluster = new DynamoCluster({ settings: QUIET })
    cluster.kill('n5')
    expect(cluster.request('n1', { type: 'remove', node: 'n5' })?.type).toBe('changed')
    const others = ['n2', 'n3', 'n4']
    for (const id of others) cluster.inject(id, 'n1', { type: 'gossip-take', id: `n1.1.${id}`, history: removal(cluster) })
    for (const id of others) expect(cluster.status(id).members).toEqual(['n1', 'n2', 'n3', 'n4'])
    // A message from the removed node makes the others contact it, to tell it that it was removed.
    for (const id of others) cluster.inject(id, 'n5', { type: 'handoff', id: 'n5.1.1', items: [] })
    cluster.wait(1_000)
    expect(others.map((id) => cluster.counter(id, 'peer-down'))).toEqual([1, 1, 1])
    expect(eventsAbout(cluster, others, 'n5')).toEqual([])
  })

  it('peers lost in a partition are reported in one line, and in one on return; each also has its own event', () => {
    const cluster = new DynamoCluster({ settings: QUIET })
    const others = ['n2', 'n3', 'n4', 'n5']
    const lines = (): readonly string[] =>
      cluster.events.flatMap((event) => (event.node === 'n1' ? (describeEvent('n1', event) ?? []) : []))
    const each = (type: string): readonly unknown[] =>
      cluster.events.filter((event) => event.node === 'n1' && event.type === type).map(({ peer }) => peer)
    cluster.cutOneWay(['n1'], others)
    for (const homes of [
      ['n1', 'n2', 'n3'],
      ['n1', 'n4', 'n5'],
    ])
      cluster.send('n1', { type: 'get', key: cluster.keyFor(homes), r: 3, map: null })
    cluster.wait(1_500)
    expect(lines()).toEqual(['n1 marked n2 n3 n4 n5 as down: no answer'])
    expect([...each('peer-down')].sort()).toEqual(others)
    cluster.heal()
    cluster.wait(1_500)
    expect(lines().slice(1)).toEqual(['n1 marked n2 n3 n4 n5 as up again: they answered'])
    expect([...each('peer-up')].sort()).toEqual(others)
  })

  it('a brief outage of a peer is not reported', () => {
    const cluster = new DynamoCluster({ settings: QUIET })
    cluster.sleep('n2')
    cluster.get('n1', cluster.keyFor(['n1', 'n2', 'n3']), { r: 3 })
    cluster.eventually('n2 is down', () => cluster.status('n1').down.includes('n2'))
    cluster.wake('n2')
    cluster.eventually('n2 is up', () => !cluster.status('n1').down.includes('n2'))
    cluster.wait(1_000)
    expect([cluster.counter('n1', 'peer-down'), cluster.counter('n1', 'peer-up')]).toEqual([1, 1])
    expect(eventsAbout(cluster, ['n1'], 'n2')).toEqual([])
  })

  it('for a flapping peer only the first few changes a minute and the tenth are reported; all are counted', () => {
    const cluster = new DynamoCluster({ settings: QUIET })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    for (let i = 0; i < 6; i++) {
      cluster.sleep('n2')
      cluster.get('n1', key, { r: 3 })
      cluster.eventually('n2 is down', () => cluster.status('n1').down.includes('n2'))
      cluster.wait(600)
      cluster.wake('n2')
      cluster.eventually('n2 is up', () => !cluster.status('n1').down.includes('n2'))
      cluster.wait(600)
    }
    const ofN1 = eventsAbout(cluster, ['n1'], 'n2')
    expect(ofN1).toHaveLength(5)
    expect(ofN1.at(-1)).toBe('n1 marked n2 as up again: it answered; it changed 10 times within a minute')
    expect([cluster.counter('n1', 'peer-down'), cluster.counter('n1', 'peer-up')]).toEqual([6, 6])
    cluster.wait(61_000)
    cluster.kill('n2')
    cluster.get('n1', key, { r: 3 })
    cluster.eventually('told again', () => eventsAbout(cluster, ['n1'], 'n2').length === 6)
  })
})

describe('indirect probes (SWIM)', () => {
  const cutPair = (detector: string): DynamoCluster => {
    const cluster = new DynamoCluster({ settings: { ...QUIET, detector } })
    cluster.cut(['n1'], ['n2'])
    cluster.get('n1', cluster.keyFor(['n1', 'n2', 'n3']), { r: 3 })
    cluster.wait(3_000)
    return cluster
  }

  it('with one link blocked, indirect probes keep n2 up; without them only n1 marks it down', () => {
    const swim = cutPair('swim')
    expect(swim.status('n1').down).toEqual([])
    expect(swim.counter('n1', 'indirect-acks')).toBeGreaterThan(0)
    const local = cutPair('local')
    expect(local.status('n1').down).toEqual(['n2'])
    for (const id of ['n3', 'n4', 'n5']) expect(local.status(id).down).toEqual([])
  })

  it('a peer that only others reach is reported, until the link works again', () => {
    const swim = cutPair('swim')
    expect(swim.status('n1').indirect).toEqual(['n2'])
    swim.heal()
    swim.wait(1_000)
    expect(swim.status('n1').indirect).toEqual([])
  })

  it('a dead peer is still detected, and marked up again when it returns', () => {
    const cluster = new DynamoCluster({ settings: { ...QUIET, detector: 'swim' } })
    cluster.kill('n2')
    cluster.get('n1', cluster.keyFor(['n1', 'n2', 'n3']), { r: 3 })
    cluster.wait(3_000)
    expect(cluster.status('n1').down).toEqual(['n2'])
    cluster.restart('n2')
    // The direct link from n1 to n2 is now blocked, so only the other nodes can confirm that n2 is alive.
    cluster.cut(['n1'], ['n2'])
    cluster.wait(3_000)
    expect(cluster.status('n1').down).toEqual([])
  })
})
