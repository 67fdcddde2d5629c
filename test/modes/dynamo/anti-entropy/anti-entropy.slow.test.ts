import { describe, expect, it } from 'vitest'
import { encode } from '../../../../src/protocol/codec.ts'
import { BackgroundCluster, copyOf, keys } from '../support/background-cluster.ts'
import { homesOf, isQuiet, valueAt } from '../support/cluster-assertions.ts'

const S = 1_000
/** A single partition, so that all keys are in one Merkle tree. */
const ONE = { partitions: '1', n: '2', r: '1', w: '1' }

function fill(cluster: BackgroundCluster, id: string, wanted: readonly string[], n = 1): void {
  cluster.inside(id, ({ copies }) => {
    for (const key of wanted) copies.merge(key, copyOf('n1', n, `${key}/${n}`), 'replicate')
  })
}

function fillHomes(cluster: BackgroundCluster, wanted: readonly string[], n = 1): void {
  const homes = wanted.map((key) => homesOf(cluster, key))
  for (const id of cluster.live()) {
    const own = wanted.filter((_, i) => homes[i]?.includes(id))
    fill(cluster, id, own, n)
  }
}

function repairs(cluster: BackgroundCluster): number {
  return cluster.total('healed-merkle')
}

/** Asserts that no repair happens and no sync session opens for two anti-entropy rounds. */
function expectSilence(cluster: BackgroundCluster): void {
  const before = repairs(cluster)
  const sessions = cluster.total('sync-sessions')
  cluster.wait(11 * S)
  expect(repairs(cluster)).toBe(before)
  expect(cluster.total('sync-sessions')).toBe(sessions)
}

describe.each(['1', '2', '3'])('anti-entropy with strategy %s', (strategy) => {
  it('keys written to only one replica reach all replicas, and then repairs stop', () => {
    const cluster = new BackgroundCluster(5, { settings: { strategy, tokens: '4' } })
    const wanted = keys(200)
    for (const key of wanted)
      cluster.inside(homesOf(cluster, key)[0] ?? '', ({ copies }) => copies.merge(key, copyOf('n1', 1, key), 'write'))
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    expectSilence(cluster)
  })
})

describe('anti-entropy', () => {
  it('an update on only one replica reaches all replicas', () => {
    const cluster = new BackgroundCluster(5)
    const wanted = keys(300)
    fillHomes(cluster, wanted)
    for (const key of wanted) fill(cluster, homesOf(cluster, key)[1] ?? '', [key], 2)
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    for (const key of wanted) expect(valueAt(cluster, homesOf(cluster, key)[2] ?? '', key)).toBe(`${key}/2`)
    expectSilence(cluster)
  })

  it.each(['n1', 'n2'])('one session moves all that only %s has, even if that takes many messages', (holder) => {
    const cluster = new BackgroundCluster(2, { settings: ONE })
    const wanted = keys(12)
    cluster.inside(holder, ({ copies }) => {
      for (const key of wanted) copies.merge(key, copyOf('n1', 1, 'x'.repeat(8_000)), 'replicate')
    })
    cluster.eventually('a repair', () => repairs(cluster) > 0)
    cluster.wait(200)
    expect([repairs(cluster), cluster.total('sync-sessions')]).toEqual([wanted.length, 1])
  })

  it('a partition dropped from one replica is restored from the others', () => {
    const cluster = new BackgroundCluster(5)
    const wanted = keys(300)
    fillHomes(cluster, wanted)
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    const dropped = cluster.inside('n3', ({ copies }) => {
      const [partition = 0] = copies.partitions()
      const inIt = copies.keysIn(partition)
      for (const key of inIt) copies.drop(key)
      return inIt
    })
    expect(dropped.length).toBeGreaterThan(0)
    expect(isQuiet(cluster, wanted)).toBe(false)
    const before = repairs(cluster)
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    expect(repairs(cluster) - before).toBe(dropped.length)
    expectSilence(cluster)
  })

  it('a restarted node rebuilds identical Merkle trees, and nothing is repaired', () => {
    const cluster = new BackgroundCluster(5)
    const wanted = keys(300)
    fillHomes(cluster, wanted)
    cluster.wait(S)
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    const roots = () => cluster.inside('n3', ({ copies }) => [...copies.partitions()].sort().map((one) => copies.tree(one).root))
    const [before, repaired] = [roots(), repairs(cluster)]
    cluster.powercut('n3')
    cluster.restart('n3')
    expect(roots()).toEqual(before)
    cluster.wait(11 * S)
    expect(repairs(cluster)).toBe(repaired)
    expect(isQuiet(cluster, wanted)).toBe(true)
  })

  it('a node whose disk was wiped recovers all its data', () => {
    const cluster = new BackgroundCluster(5)
    const wanted = keys(300)
    fillHomes(cluster, wanted)
    cluster.wait(S)
    cluster.wipe('n3')
    cluster.restart('n3')
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    expectSilence(cluster)
  })

  it('a node that missed one write gets exactly one repair', () => {
    const cluster = new BackgroundCluster(3)
    const wanted = keys(300)
    fillHomes(cluster, wanted)
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    const before = repairs(cluster)
    for (const id of ['n1', 'n2']) fill(cluster, id, ['k7'], 2)
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    expect(repairs(cluster) - before).toBe(1)
  })

  it('10,000 keys in one partition, 10 differing: few hashes are exchanged', () => {
    const cluster = new BackgroundCluster(2, { settings: ONE })
    const wanted = keys(10_000)
    fillHomes(cluster, wanted)
    fill(
      cluster,
      'n1',
      wanted.filter((_, i) => i % 1_000 === 0),
      2,
    )
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    const [hashes, keyHashes] = [cluster.total('merkle-hashes'), cluster.total('merkle-keys')]
    console.log('merkle', { hashes, keyHashes, repairs: repairs(cluster) })
    expect(hashes).toBeLessThanOrEqual(300)
    expect(repairs(cluster)).toBe(10)
  }, 20_000)

  it('messages stay within 48 KB, except for a single oversized copy', () => {
    const cluster = new BackgroundCluster(2, { settings: ONE })
    const wanted = keys(200)
    cluster.inside('n1', ({ copies }) => {
      for (const key of wanted) copies.merge(key, copyOf('n1', 1, 'x'.repeat(3_000)), 'replicate')
    })
    const sent = cluster.recordMessages()
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    expect(sent.length).toBeGreaterThan(0)
    expect(Math.max(...sent.map(({ message }) => encode(message).length))).toBeLessThan(50 * 1024)
    cluster.inside('n1', ({ copies }) => copies.merge('large', copyOf('n1', 1, 'x'.repeat(60_000)), 'replicate'))
    cluster.eventually('equal', () => isQuiet(cluster, [...wanted, 'large']))
  })

  it('is throttled while client latency is high, and still completes', () => {
    const took = (latencyUs: number): number => {
      const cluster = new BackgroundCluster(2, { settings: ONE })
      const wanted = keys(1_000)
      for (const id of ['n1', 'n2']) {
        cluster.inside(id, ({ admission }) => {
          for (let i = 0; i < 100; i++) admission.recordLatency(latencyUs)
        })
      }
      fill(cluster, 'n1', wanted)
      cluster.eventually('a session', () => cluster.total('sync-sessions') > 0)
      return cluster.eventually('equal', () => isQuiet(cluster, wanted)) / S
    }
    const [quick, slow] = [took(2_000), took(300_000)]
    console.log('1,000 keys synced in', { quick, slow })
    expect(quick).toBeLessThan(1)
    expect(slow).toBeGreaterThan(3)
  })

  it('converges despite message loss', () => {
    const cluster = new BackgroundCluster(5, { loss: 0.1 })
    const wanted = keys(200)
    for (const key of wanted) fill(cluster, homesOf(cluster, key)[0] ?? '', [key])
    cluster.eventually('equal', () => isQuiet(cluster, wanted), 200 * S)
  })

  it('a crash of either node in any phase leaves no session behind, and the next session completes the sync', () => {
    const cluster = new BackgroundCluster(2, { settings: ONE, latencyMs: 20 })
    const wanted = keys(500)
    for (let turn = 0; turn < 6; turn++) {
      const writer = turn % 2 === 0 ? 'n1' : 'n2'
      fill(cluster, writer, wanted, turn + 1)
      const sessions = cluster.total('sync-sessions')
      cluster.eventually('a session', () => cluster.total('sync-sessions') > sessions)
      cluster.wait(turn * 45)
      cluster.powercut(turn % 3 === 0 ? 'n1' : 'n2')
      cluster.wait(3 * S)
      cluster.restart(turn % 3 === 0 ? 'n1' : 'n2')
    }
    cluster.eventually('equal', () => isQuiet(cluster, wanted))
    expectSilence(cluster)
  }, 20_000)

  it('an unreadable item is skipped and counted, and does not block the others', () => {
    const cluster = new BackgroundCluster(2, { settings: ONE })
    const wanted = keys(50)
    cluster.inside('n1', ({ copies }) => {
      for (const key of wanted) copies.merge(key, copyOf('n1', 1, key), 'replicate')
      const copy = copyOf('n1', 1, 'corrupt')
      copies.merge('bad', { ...copy, versions: [{ ...copy.versions[0], op: 'not a name' } as never] }, 'replicate')
    })
    cluster.eventually('the others', () => wanted.every((key) => valueAt(cluster, 'n2', key) === key))
    expect(valueAt(cluster, 'n2', 'bad')).toBeNull()
    cluster.eventually('it is counted', () => cluster.total('sync-skipped') > 0)
  })

  it('malformed messages are refused and counted', () => {
    const cluster = new BackgroundCluster(2, { settings: ONE })
    const map = cluster.kernel('n1').membership.ring.digest
    const session = { session: 'x', partition: 'p0', map }
    const junk = [
      { type: 'sync-roots', map, roots: [['p0']] },
      { type: 'sync-open', ...session },
      { type: 'sync-children', ...session, paths: 7 },
      { type: 'sync-keys', ...session, paths: [7] },
      { type: 'sync-fetch', ...session, keys: [null] },
      { type: 'sync-give', ...session, items: 'all' },
      { type: 'sync-open', session: 'x', partition: '__proto__', map, push: true },
    ]
    const asked = junk.map((body) => cluster.send('n1', body, 'n9'))
    cluster.wait(S)
    expect(asked.map((id) => cluster.answerTo(id))).toMatchObject(junk.map(() => ({ why: 'malformed' })))
    expect(cluster.kernel('n1').dropped.get('bad-sync')).toBe(junk.length)
  })

  it('limits concurrent sessions and refuses the excess', () => {
    const cluster = new BackgroundCluster(2, { settings: ONE })
    const map = cluster.kernel('n1').membership.ring.digest
    const open = (session: string): string => cluster.send('n1', { type: 'sync-open', session, partition: 'p0', map, push: false }, 'n9')
    const asked = ['a', 'b', 'c', 'd', 'e'].map(open)
    cluster.wait(100)
    expect(asked.map((id) => cluster.answerTo(id)?.type).sort()).toEqual([...new Array(4).fill('sync-opened'), 'sync-refused'])
    cluster.wait(5 * S)
    const again = open('f')
    cluster.wait(100)
    expect(cluster.answerTo(again)?.type).toBe('sync-opened')
  })
})
