import { describe, expect, it } from 'vitest'
import { nodeIds } from '../../../../src/protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../src/protocol/machine.ts'
import { BackgroundCluster, copyOf, keys } from '../support/background-cluster.ts'
import { homesOf, isQuiet, mapsAgree, valueAt } from '../support/cluster-assertions.ts'

const S = 1_000

function answered(
  cluster: BackgroundCluster,
  to: EndpointId,
  body: Record<string, unknown> & { readonly type: string },
): Record<string, unknown> {
  const request = cluster.send(to, body)
  cluster.eventually(`an answer to ${body.type}`, () => cluster.answerTo(request) !== null, 30 * S)
  return cluster.answerTo(request) as Record<string, unknown>
}

function members(cluster: BackgroundCluster, id: EndpointId): string {
  return cluster.kernel(id).membership.ring.members.join(' ')
}

describe('join', () => {
  it('is acknowledged once the seed knows of it, and soon reaches all nodes (§4.8.1)', () => {
    const cluster = new BackgroundCluster(5)
    cluster.start('n6', nodeIds(5))
    cluster.wait(S)
    expect(cluster.kernel('n6').membership.isMember).toBe(false)
    expect(members(cluster, 'n6')).toBe('')
    expect(answered(cluster, 'n6', { type: 'join', seed: 'n2' })).toMatchObject({ type: 'changed', node: 'n6' })
    expect(members(cluster, 'n2')).toBe('n1 n2 n3 n4 n5 n6')
    expect(cluster.kernel('n6').membership.isMember).toBe(true)
    cluster.eventually('one map', () => mapsAgree(cluster), 30 * S)
  })

  it('keeps the earlier rings, whose replicas may hold the only copy of a key', () => {
    const cluster = new BackgroundCluster(2)
    for (const id of ['n3', 'n4']) {
      cluster.start(id, nodeIds(2))
      answered(cluster, id, { type: 'join', seed: 'n1' })
    }
    const rings = cluster.kernel('n4').membership.previousRings()
    expect(rings.map((ring) => ring.members)).toEqual([nodeIds(2), nodeIds(3)])
  })

  it.each([
    [{ seed: 'n9' }, 'n6', 'seed n9 does not answer'],
    [{ seed: 'n6' }, 'n6', 'n6 cannot join the ring through itself. Choose a ring member as the seed'],
    [{ seed: 7 }, 'n6', 'no seed node is known through which to join the ring'],
    [{ seed: 'n7' }, 'n6', 'seed n7 does not belong to a ring. Choose a ring member as the seed'],
    [{ seed: 'n2' }, 'n1', 'n1 is already in the ring'],
  ])('%o at %s is refused and changes nothing', (body, to, why) => {
    const cluster = new BackgroundCluster(3)
    for (const id of ['n6', 'n7']) cluster.start(id, nodeIds(3))
    expect(answered(cluster, to, { type: 'join', ...body })).toMatchObject({ type: 'refused', why, maybe: false })
    cluster.wait(3 * S)
    for (const id of nodeIds(3)) expect(members(cluster, id)).toBe('n1 n2 n3')
    expect(members(cluster, 'n6')).toBe('')
  })

  it('survives a restart of the new node once acknowledged', () => {
    const cluster = new BackgroundCluster(3)
    cluster.start('n4', nodeIds(3))
    answered(cluster, 'n4', { type: 'join', seed: 'n1' })
    cluster.restart('n4')
    expect(members(cluster, 'n4')).toBe('n1 n2 n3 n4')
    cluster.wipe('n4')
    cluster.restart('n4')
    expect(members(cluster, 'n4')).toBe('')
    // n4 has lost its disk, but the other nodes still know that it is a member.
    cluster.eventually('n4 hears that it is a member', () => cluster.kernel('n4').membership.isMember, 30 * S)
  })

  it('is idempotent when retried, both before and after it completes', () => {
    const cluster = new BackgroundCluster(3)
    cluster.start('n4', nodeIds(3))
    const asked = [1, 2].map(() => cluster.send('n4', { type: 'join', seed: 'n1' }))
    const other = cluster.send('n4', { type: 'join', seed: 'n1' }, 'c1')
    cluster.eventually('all are answered', () => [...asked, other].every((request) => cluster.answerTo(request) !== null))
    asked.push(cluster.send('n4', { type: 'join', seed: 'n1' }))
    cluster.wait(S)
    for (const request of asked) expect(cluster.answerTo(request)).toMatchObject({ type: 'changed', node: 'n4' })
    expect(cluster.answerTo(other)).toMatchObject({ type: 'refused', why: 'n4 is already joining' })
    expect(answered(cluster, 'n1', { type: 'map' })).toMatchObject({ history: { length: 4 } })
  })

  it('concurrent joins through different seeds converge to one map', () => {
    const cluster = new BackgroundCluster(4)
    for (const id of ['n5', 'n6']) cluster.start(id, nodeIds(4))
    const first = cluster.send('n5', { type: 'join', seed: 'n1' })
    const second = cluster.send('n6', { type: 'join', seed: 'n4' })
    cluster.eventually('both joined', () => cluster.answerTo(first) !== null && cluster.answerTo(second) !== null)
    cluster.eventually('one map', () => mapsAgree(cluster))
    expect(members(cluster, 'n2')).toBe('n1 n2 n3 n4 n5 n6')
  })

  it('is recorded, and reported as indeterminate, if the seed dies before learning of it', () => {
    const cluster = new BackgroundCluster(1, { settings: { n: '1', r: '1', w: '1' } })
    cluster.start('n2', ['n1'])
    const joined = cluster.send('n2', { type: 'join', seed: 'n1' })
    // Stop when n2 has recorded the join. The record is not durable yet, so n2 has not told anyone.
    for (let i = 0; i < 1_000 && cluster.kernel('n2').membership.ring.members.length === 0; i++) cluster.wait(0.2)
    cluster.powercut('n1')
    cluster.eventually('it is answered', () => cluster.answerTo(joined) !== null)
    expect(cluster.answerTo(joined)).toMatchObject({ type: 'refused', code: 'no-change', maybe: true })
    expect(members(cluster, 'n2')).toBe('n1 n2')
  })
})

describe('join while a member is down', () => {
  it('n6 joins through n1 without n2 being declared down, and n2 learns of it on its return', () => {
    const cluster = new BackgroundCluster(5)
    const all = keys(60)
    for (const key of all)
      for (const home of homesOf(cluster, key)) cluster.inside(home, ({ copies }) => copies.merge(key, copyOf('n1', 1, key), 'write'))
    cluster.wait(S)
    cluster.powercut('n2')
    cluster.start('n6', nodeIds(5))
    expect(answered(cluster, 'n6', { type: 'join', seed: 'n1' })).toMatchObject({ type: 'changed', node: 'n6' })
    cluster.eventually('everybody alive knows n6', () => mapsAgree(cluster))
    expect(members(cluster, 'n6')).toBe('n1 n2 n3 n4 n5 n6')
    cluster.eventually('n6 has all that is its own', () => cluster.kernel('n6').transfers.incoming === 0)
    for (const key of all.filter((one) => homesOf(cluster, one).includes('n6'))) expect(valueAt(cluster, 'n6', key)).toBe(key)
    cluster.restart('n2')
    cluster.eventually('one map, each key on exactly its homes', () => isQuiet(cluster, all))
    expect(members(cluster, 'n2')).toBe('n1 n2 n3 n4 n5 n6')
  })
})

describe('leave', () => {
  it.each(['n2', 'n4'])('sent to %s: n2 leaves once it has handed off all its data', (asked) => {
    const cluster = new BackgroundCluster(5)
    const all = keys(60)
    for (const key of all)
      for (const home of homesOf(cluster, key)) cluster.inside(home, ({ copies }) => copies.merge(key, copyOf(home, 1, key), 'write'))
    cluster.wait(S)
    expect(answered(cluster, asked, { type: 'leave', node: 'n2' })).toMatchObject({ type: 'changed', node: 'n2' })
    expect(cluster.kernel('n2').copies.size).toBe(0)
    expect(cluster.kernel('n2').membership.isMember).toBe(false)
    cluster.eventually('quiet', () => isQuiet(cluster, all))
    expect(members(cluster, 'n5')).toBe('n1 n3 n4 n5')
  })

  it('resumes when repeated after an interruption, and is not acknowledged before the handoff completes', () => {
    const cluster = new BackgroundCluster(5)
    for (const key of keys(60))
      for (const home of homesOf(cluster, key)) cluster.inside(home, ({ copies }) => copies.merge(key, copyOf(home, 1, key), 'write'))
    cluster.wait(S)
    cluster.send('n2', { type: 'leave', node: 'n2' })
    cluster.eventually('recorded', () => !cluster.kernel('n2').membership.isMember)
    cluster.wait(5)
    cluster.powercut('n2')
    cluster.restart('n2')
    expect(cluster.kernel('n2').copies.size).toBeGreaterThan(0)
    expect(answered(cluster, 'n2', { type: 'leave', node: 'n2' })).toMatchObject({ type: 'changed', node: 'n2' })
    expect(cluster.kernel('n2').copies.size).toBe(0)
  })

  it('of a dead node is a removal recorded by another node; the node returns empty, as after disk loss', () => {
    const cluster = new BackgroundCluster(5)
    const all = keys(60)
    for (const key of all)
      for (const home of homesOf(cluster, key)) cluster.inside(home, ({ copies }) => copies.merge(key, copyOf('n1', 1, key), 'write'))
    cluster.inside('n3', ({ copies, hints }) => {
      copies.merge('only there', copyOf('n3', 1, 'v'), 'write')
      hints.add('n4', 'hinted', copyOf('n3', 1, 'v'))
    })
    cluster.wait(100)
    cluster.powercut('n3')
    expect(answered(cluster, 'n1', { type: 'remove', node: 'n3' })).toMatchObject({ type: 'changed', node: 'n3' })
    cluster.eventually('one map', () => mapsAgree(cluster))
    expect(members(cluster, 'n5')).toBe('n1 n2 n4 n5')
    cluster.restart('n3')
    cluster.eventually('quiet', () => isQuiet(cluster, all))
    expect(members(cluster, 'n3')).toBe('n1 n2 n4 n5')
    const kept = (): number[] => [cluster.kernel('n3').copies.size, cluster.kernel('n3').hints.count()]
    expect(kept()).toEqual([0, 0])
    cluster.restart('n3')
    expect(kept()).toEqual([0, 0])
    expect(cluster.kernel('n1').copies.get('only there')).toBeNull()
  })

  it.each([
    [1, 'n1', 'n1', 'n1 is the only node in the ring, so it cannot leave'],
    [3, 'n1', 'n9', 'n9 is not in the ring'],
    [3, 'n2', 'n9', 'n9 is not in the ring'],
  ])('with %i nodes, sent to %s for %s, is refused: %s', (count, asked, node, why) => {
    const cluster = new BackgroundCluster(count, { settings: { n: '1', r: '1', w: '1' } })
    expect(answered(cluster, asked, { type: 'leave', node })).toMatchObject({ type: 'refused', why })
    expect(members(cluster, 'n1')).toBe(nodeIds(count).join(' '))
  })

  it('followed by a rejoin makes the node a member again in every map', () => {
    const cluster = new BackgroundCluster(4)
    answered(cluster, 'n4', { type: 'leave', node: 'n4' })
    expect(answered(cluster, 'n4', { type: 'join', seed: 'n1' })).toMatchObject({ type: 'changed' })
    cluster.eventually('one map', () => mapsAgree(cluster))
    expect(members(cluster, 'n2')).toBe('n1 n2 n3 n4')
  })
})

describe('gossip', () => {
  it("a crash does not change any node's ring map (§4.8.1)", () => {
    const cluster = new BackgroundCluster(5)
    cluster.wait(2 * S)
    const before = cluster.kernel('n1').membership.ring.digest
    cluster.powercut('n5')
    cluster.wait(30 * S)
    for (const id of cluster.live()) expect(cluster.kernel(id).membership.ring.digest).toBe(before)
    cluster.restart('n5')
    expect(cluster.kernel('n5').membership.ring.digest).toBe(before)
  })

  it('two separately bootstrapped rings stay apart without a seed, and merge within seconds with one', () => {
    const settings = { founders: 'n1,n2/n3,n4,n5', seeds: 'none' }
    const parted = new BackgroundCluster(5, { settings })
    parted.wait(30 * S)
    expect(members(parted, 'n1')).toBe('n1 n2')
    expect(members(parted, 'n4')).toBe('n3 n4 n5')
    const met = new BackgroundCluster(5, { settings: { ...settings, seeds: 'n1' } })
    met.eventually('one map', () => mapsAgree(met), 20 * S)
    expect(members(met, 'n4')).toBe('n1 n2 n3 n4 n5')
  })

  it('spreads a join to 5, 10 or 30 nodes in fewer than 12 rounds of gossip', () => {
    const rounds: Record<number, string> = {}
    for (const size of [5, 10, 30]) {
      const took = [1, 2, 3].map((seed) => {
        const cluster = new BackgroundCluster(size, { seed, spares: ['n99'], settings: { 'anti-entropy': 'off', seeds: 'none' } })
        cluster.start('n99', nodeIds(size))
        answered(cluster, 'n99', { type: 'join', seed: 'n1' })
        return cluster.eventually('one map', () => mapsAgree(cluster), 30 * S) / S
      })
      rounds[size] = `mean ${(took.reduce((a, b) => a + b, 0) / took.length).toFixed(1)} max ${Math.max(...took).toFixed(1)}`
      expect(Math.max(...took)).toBeLessThan(12)
    }
    console.log('rounds until all know a join', rounds)
  })

  it('drops a malformed or oversized membership history, and gossip from a client', () => {
    const cluster = new BackgroundCluster(3)
    const junk = [null, 'x', [{ kind: 'join' }], [{ kind: 'join', node: '__proto__', at: 1, by: 'n1' }], new Array(5_000).fill(0)]
    for (const history of junk) cluster.send('n1', { type: 'gossip-take', history }, 'n9')
    cluster.wait(S)
    expect(cluster.kernel('n1').dropped.get('bad-history')).toBe(junk.length)
    cluster.send('n1', { type: 'gossip-take', history: [] }, 'c0')
    cluster.wait(S)
    expect(cluster.kernel('n1').dropped.get('not-a-node')).toBe(1)
    expect(members(cluster, 'n1')).toBe('n1 n2 n3')
  })
})
