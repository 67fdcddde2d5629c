import { describe, expect, it } from 'vitest'
import type { ClusterOptions } from '../../support/test-cluster.ts'
import { BackgroundCluster, copyOf, keys } from '../support/background-cluster.ts'
import { homesOf, isQuiet, valueAt } from '../support/cluster-assertions.ts'

const S = 1_000
const QUIET = { 'anti-entropy': 'off', tokens: '4' }

function filled(count: number, wanted: readonly string[], options: ClusterOptions = {}): BackgroundCluster {
  const cluster = new BackgroundCluster(count, { ...options, settings: { ...QUIET, ...options.settings } })
  for (const key of wanted) {
    for (const home of homesOf(cluster, key)) cluster.inside(home, ({ copies }) => copies.merge(key, copyOf('n1', 1, key), 'replicate'))
  }
  cluster.wait(S)
  return cluster
}

function join(cluster: BackgroundCluster, id: string, seed = 'n1'): void {
  cluster.start(id, [])
  const request = cluster.send(id, { type: 'join', seed })
  cluster.eventually(`${id} joined`, () => cluster.answerTo(request)?.type === 'changed')
}

/** Asserts that every key is on at least one live node, whether a current replica or a former one. */
function expectNothingLost(cluster: BackgroundCluster, wanted: readonly string[]): void {
  const live = cluster.live()
  expect(wanted.filter((key) => !live.some((id) => valueAt(cluster, id, key) === key))).toEqual([])
}

describe.each(['1', '2', '3'])('strategy %s', (strategy) => {
  const wanted = keys(150)

  it('two nodes join at once during writes, and each key ends up only on its replicas', () => {
    const cluster = filled(4, wanted, { settings: { strategy } })
    for (const id of ['n5', 'n6']) cluster.start(id, [])
    const asked = [cluster.send('n5', { type: 'join', seed: 'n1' }), cluster.send('n6', { type: 'join', seed: 'n3' })]
    const late = keys(100, 'late')
    for (const [i, key] of late.entries()) {
      cluster.wait(5)
      // Place the write by the coordinator's membership map, which may be outdated.
      const by = cluster.live()[i % 6] ?? 'n1'
      for (const home of homesOf(cluster, key, cluster.kernel(by).membership.isMember ? by : 'n1')) {
        cluster.inside(home, ({ copies }) => copies.merge(key, copyOf('n1', 1, key), 'replicate'))
      }
      expectNothingLost(cluster, [wanted[i] ?? 'k0', key])
    }
    cluster.eventually('joined', () => asked.every((id) => cluster.answerTo(id) !== null))
    cluster.eventually('quiet', () => isQuiet(cluster, [...wanted, ...late]))
    expect(cluster.counter('n6', 'partitions-arrived')).toBeGreaterThan(0)
  })

  it('one node joins while another leaves', () => {
    const cluster = filled(5, wanted, { settings: { strategy } })
    cluster.start('n6', [])
    const asked = [cluster.send('n6', { type: 'join', seed: 'n1' }), cluster.send('n2', { type: 'leave', node: 'n2' })]
    cluster.eventually('both', () => asked.every((id) => cluster.answerTo(id)?.type === 'changed'))
    cluster.eventually('quiet', () => isQuiet(cluster, wanted))
    expect(cluster.kernel('n2').copies.size).toBe(0)
    expect(cluster.kernel('n4').membership.ring.members.join(' ')).toBe('n1 n3 n4 n5 n6')
  })

  it.each(['source', 'target'])('nothing is lost when the %s is killed repeatedly during a join', (who) => {
    const cluster = filled(4, wanted, { settings: { strategy }, latencyMs: 5 })
    join(cluster, 'n5')
    for (let i = 0; i < 6; i++) {
      const victim = who === 'target' ? 'n5' : (['n1', 'n2', 'n3', 'n4'][i % 4] ?? 'n1')
      cluster.wait(40 + i * 35)
      cluster.powercut(victim)
      cluster.wait(200)
      cluster.restart(victim)
      expectNothingLost(cluster, wanted)
    }
    cluster.eventually('quiet', () => isQuiet(cluster, wanted))
  })
})

describe('a new replica', () => {
  it('names substitutes for reads until it has received their data, also after a restart', () => {
    const cluster = filled(4, keys(200))
    cluster.cut(['n5'], ['n3', 'n4'])
    join(cluster, 'n5')
    cluster.restart('n5')
    const { membership, transfers } = cluster.kernel('n5')
    const arriving = Array.from({ length: membership.ring.partitions }, (_, p) => p).filter((p) => transfers.substitutesFor(p) !== null)
    expect(arriving.length).toBeGreaterThan(0)
    expect(transfers.incoming).toBe(arriving.length)
    for (const partition of arriving) {
      expect(transfers.substitutesFor(partition)).not.toContain('n5')
      // The first substitute is the former replica, because it is certain to have the data.
      const [first = ''] = transfers.substitutesFor(partition) ?? []
      expect(membership.ring.replicasOf(partition)).not.toContain(first)
    }
    cluster.heal()
    cluster.eventually('arrived', () => cluster.kernel('n5').transfers.incoming === 0)
    cluster.wait(S)
    cluster.restart('n5')
    expect(cluster.kernel('n5').transfers.incoming).toBe(0)
  })

  it('receives every key from a departing replica that has it, although another replica missed it', () => {
    const cluster = new BackgroundCluster(3, { settings: { ...QUIET, n: '2' } })
    const wanted = keys(400)
    // n1 misses all but the first ten writes, as if it had been down.
    for (const [i, key] of wanted.entries()) {
      for (const home of homesOf(cluster, key).filter((id) => id !== 'n1' || i < 10)) {
        cluster.inside(home, ({ copies }) => copies.merge(key, copyOf('n2', 1, key), 'replicate'))
      }
    }
    cluster.wait(S)
    join(cluster, 'n4')
    cluster.eventually('moved', () =>
      cluster.live().every((id) => cluster.kernel(id).transfers.incoming + cluster.kernel(id).transfers.outgoing === 0),
    )
    for (const key of wanted)
      expect(
        homesOf(cluster, key).some((id) => valueAt(cluster, id, key) === key),
        key,
      ).toBe(true)
  })

  it('N = 1: keeps partitions incoming while their only sources are down, and completes once they return', () => {
    const cluster = filled(3, keys(100), { settings: { n: '1', r: '1', w: '1' } })
    cluster.cut(['n4'], ['n1', 'n3'])
    join(cluster, 'n4', 'n2')
    cluster.powercut('n1')
    cluster.powercut('n3')
    // With N=1, the partitions that n4 takes over from n1 and n3 have no other replica, so n4 keeps reporting them as incoming.
    cluster.wait(10 * S)
    expect(cluster.kernel('n4').transfers.incoming).toBeGreaterThan(0)
    cluster.heal()
    cluster.restart('n1')
    cluster.restart('n3')
    cluster.eventually('quiet', () => isQuiet(cluster, keys(100)))
  })

  it('N = 1: waits for a dead source while it is a member, and stops waiting once it is removed', () => {
    const cluster = filled(3, keys(60), { settings: { n: '1', r: '1', w: '1' } })
    cluster.powercut('n3')
    const request = cluster.send('n1', { type: 'remove', node: 'n3' })
    cluster.eventually('it is removed', () => cluster.answerTo(request)?.type === 'changed')
    cluster.wait(3 * S)
    expect(cluster.kernel('n1').transfers.incoming).toBeGreaterThan(0)
    cluster.eventually('nothing is waited for', () => ['n1', 'n2'].every((id) => cluster.kernel(id).transfers.incoming === 0))
    // n1 is down but still a member, so the new node must not treat its own empty partitions as complete.
    cluster.powercut('n1')
    join(cluster, 'n4', 'n2')
    cluster.wait(30 * S)
    expect(cluster.kernel('n4').transfers.incoming).toBeGreaterThan(0)
  })

  it('joins while a replica is down, and completes its transfers without it', () => {
    const cluster = filled(4, keys(200))
    cluster.powercut('n4')
    join(cluster, 'n5')
    cluster.eventually('arrived', () => cluster.kernel('n5').transfers.incoming === 0)
    cluster.restart('n4')
    cluster.eventually('quiet', () => isQuiet(cluster, keys(200)))
  })
})

describe('a former replica', () => {
  it('finishes leaving only when its data is handed over, so killing it then loses nothing', () => {
    const cluster = filled(5, keys(100), { latencyMs: 10 })
    const request = cluster.send('n2', { type: 'leave', node: 'n2' })
    cluster.eventually('n2 left', () => cluster.answerTo(request)?.type === 'changed')
    cluster.powercut('n2')
    for (const id of cluster.live()) {
      expect(cluster.kernel(id).membership.ring.members).not.toContain('n2')
      expect(cluster.kernel(id).transfers.incoming).toBe(0)
    }
    cluster.eventually('quiet', () => isQuiet(cluster, keys(100)))
  })

  it('does not finish leaving while a replica is down, and finishes once that replica restarts', () => {
    const cluster = filled(5, keys(100))
    cluster.powercut('n4')
    const request = cluster.send('n2', { type: 'leave', node: 'n2' })
    cluster.wait(20 * S)
    // One replica is down and has not confirmed its copies, so the leaving node keeps them and does not finish.
    expect(cluster.answerTo(request)).toBeNull()
    cluster.restart('n4')
    cluster.eventually('n2 left', () => cluster.answerTo(request)?.type === 'changed')
    cluster.eventually('quiet', () => isQuiet(cluster, keys(100)))
  })

  it('keeps its copies until every current replica has confirmed them', () => {
    const cluster = filled(4, keys(200))
    cluster.cut(['n5'], ['n2', 'n3', 'n4'])
    join(cluster, 'n5')
    cluster.wait(20 * S)
    const waiting = ['n2', 'n3', 'n4'].reduce((sum, id) => sum + cluster.kernel(id).transfers.outgoing, 0)
    expect(waiting).toBeGreaterThan(0)
    cluster.heal()
    cluster.eventually('quiet', () => isQuiet(cluster, keys(200)))
  })

  it.each(['', ' and a restart'])('reports a partition as handed over, not as empty, after the next ring change%s', (what) => {
    const wanted = keys(100)
    const cluster = filled(4, wanted)
    const founders = cluster.kernel('n1').membership.ring
    join(cluster, 'n5')
    cluster.eventually('quiet', () => isQuiet(cluster, wanted))
    const between = cluster.kernel('n1').membership.ring
    if (what !== '') for (const id of cluster.ids) cluster.restart(id)
    join(cluster, 'n6')
    cluster.eventually('quiet again', () => isQuiet(cluster, wanted))
    const { ring } = cluster.kernel('n1').membership
    let asked = 0
    for (const key of wanted) {
      const partition = ring.partitionOf(key)
      const name = ring.nameOf(partition)
      const homes = [...between.replicasOf(partition), ...ring.replicasOf(partition)]
      for (const gone of founders.replicasOf(partition).filter((id) => !homes.includes(id))) {
        const peer = gone === 'n1' ? 'n2' : 'n1'
        let partial: unknown = null
        cluster.inside(peer, (kernel) =>
          kernel.call(gone, { type: 'sync-roots', map: ring.digest, roots: [[name, '']] }, 1_000_000, (reply) => {
            partial = reply?.partial
          }),
        )
        cluster.wait(S / 10)
        expect(partial, key).toEqual([name])
        asked++
      }
    }
    expect(asked).toBeGreaterThan(0)
  })

  it('does not retry in a tight loop a transfer that no replica can parse', () => {
    const cluster = filled(4, [])
    const clock = Object.fromEntries(Array.from({ length: 1_100 }, (_, i) => [`n1.${i + 2}`, 1]))
    const unreadable = { ...copyOf('n1', 1, 'v'), seen: { clock, dots: [] } }
    for (const key of keys(40)) {
      for (const home of homesOf(cluster, key)) cluster.inside(home, ({ copies }) => copies.merge(key, unreadable, 'replicate'))
    }
    join(cluster, 'n5')
    cluster.wait(2 * S)
    const before = cluster.total('sync-sessions')
    cluster.wait(2 * S)
    expect(cluster.total('sync-skipped')).toBeGreaterThan(0)
    // The limit allows a few sessions per second for each of several dozen pairs of partition and replica.
    expect(cluster.total('sync-sessions') - before).toBeLessThan(400)
  })

  it('bug delete-first: keys deleted before confirmation are lost if the transfer message is dropped', () => {
    const lost = (bug: string): number => {
      const cluster = new BackgroundCluster(3, { bug, settings: { ...QUIET, n: '1', r: '1', w: '1' } })
      const wanted = keys(200)
      for (const key of wanted) {
        const [home = ''] = homesOf(cluster, key)
        cluster.inside(home, ({ copies }) => copies.merge(key, copyOf('n1', 1, key), 'replicate'))
      }
      join(cluster, 'n4')
      for (let i = 0; i < 4; i++) {
        cluster.restart('n4')
        cluster.wait(2 * S)
      }
      return wanted.filter((key) => cluster.live().every((id) => valueAt(cluster, id, key) === null)).length
    }
    expect(lost('delete-first')).toBeGreaterThan(0)
    expect(lost('none')).toBe(0)
  })
})
