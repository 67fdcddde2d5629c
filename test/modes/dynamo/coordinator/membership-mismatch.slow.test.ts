/** Tests coordinators with an outdated membership map, which contact nodes that are no longer replicas. */
import { describe, expect, it } from 'vitest'
import { DynamoCluster, values } from '../support/dynamo-cluster.ts'

const KEYS = Array.from({ length: 120 }, (_, i) => `k${i}`)
const MAPS = ['map', 'gossip', 'gossip-take']

/**
 * Sets up a cluster where n6 has joined and received its data, and n2 has then lost its disk and fallen back to the initial membership.
 * `moved` lists n2's keys that another replica in that old map has handed over.
 */
function divided(): { readonly cluster: DynamoCluster; readonly moved: readonly string[] } {
  const cluster = new DynamoCluster({ settings: { 'anti-entropy': 'off', 'read-repair': 'off', quorum: 'strict' } })
  cluster.putAll('n1', KEYS, (key) => `of ${key}`, { w: 3 })
  const founders = [...cluster.ids]
  cluster.start('n6', founders)
  expect(cluster.request('n6', { type: 'join', seed: 'n1' })).toMatchObject({ type: 'changed', node: 'n6' })
  cluster.eventually('all is where it belongs', () => cluster.converged(), 60_000)
  cluster.filter = ({ message, from, to }) => (MAPS.includes(message.type) && [from, to].includes('n2') ? 'drop' : 'deliver')
  cluster.wipe('n2')
  cluster.start('n2', founders)
  cluster.wait(500)
  expect(cluster.status('n2').members).toEqual(founders)
  const ring = cluster.ring(founders)
  const moved = KEYS.filter((key) => {
    const homes = ring.replicasOf(ring.partitionOf(key))
    return homes.includes('n2') && homes.some((home) => home !== 'n2' && cluster.peek(home, key).value === null)
  })
  expect(moved.length).toBeGreaterThan(0)
  return { cluster, moved }
}

describe('coordinating with a stale ring map', () => {
  it('a strict read does not count former replicas', () => {
    const { cluster, moved } = divided()
    for (const key of moved) {
      expect(values(cluster.get('n2', key, { r: 1 })), key).toEqual([`of ${key}`])
    }
  })

  it("a sloppy read accepts a former replica's reply when the new replica is unreachable", () => {
    const { cluster, moved } = divided()
    cluster.cutOneWay(['n2'], ['n6'])
    for (const key of moved) {
      expect(values(cluster.get('n2', key, { r: 2, quorum: 'sloppy' })), key).toEqual([`of ${key}`])
    }
  })

  it('a coordinator that learns it is no longer a replica does not count itself', () => {
    const { cluster } = divided()
    const founders = cluster.ids.filter((id) => id !== 'n6')
    const ring = cluster.ring(founders)
    // Select the keys that three other nodes hold, which means that n2 is no longer a replica of them.
    const given = KEYS.filter(
      (key) =>
        ring.replicasOf(ring.partitionOf(key)).includes('n2') &&
        cluster.ids.filter((id) => id !== 'n2' && cluster.peek(id, key).value !== null).length === 3,
    )
    expect(given.length).toBeGreaterThan(0)
    for (const key of given) {
      expect(cluster.put('n2', key, 'new', { w: 3 }), key).toMatchObject({ type: 'unmet', got: 2 })
      expect(cluster.get('n2', key, { r: 3 }), key).toMatchObject({ type: 'unmet', got: 2 })
    }
  })

  it('a strict write counts neither a former replica nor a node that has not received the map', () => {
    const { cluster, moved } = divided()
    for (const key of moved) {
      const written = cluster.put('n2', key, 'new', { w: 3 })
      expect(written, key).toMatchObject({ type: 'unmet', got: 1 })
    }
  })
})

describe('a node that never held a key does not confirm its absence', () => {
  const settings = { n: '1', r: '1', w: '1', quorum: 'strict', 'anti-entropy': 'off', 'read-repair': 'off' }
  const missedAt = (cluster: DynamoCluster, node: string): readonly string[] =>
    KEYS.filter((key) => {
      const answer = cluster.get(node, key)
      return answer?.type === 'done' && values(answer).length === 0
    })

  it('when it was a replica under a map that it skipped', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings })
    cluster.putAll('n1', KEYS, () => 'v')
    // Drop n1's sync messages, so that it neither reports its data nor hands any over.
    cluster.filter = ({ message, from }) => (from === 'n1' && message.type.startsWith('sync') ? 'drop' : 'deliver')
    cluster.cut(['n2'], ['n1', 'n3'])
    for (const node of ['n1', 'n2']) cluster.send(node, { type: 'leave', node })
    cluster.eventually('n3 has heard of n1 alone', () => cluster.status('n3').members.join() === 'n2,n3')
    cluster.heal()
    cluster.eventually('n3 has heard of both', () => cluster.status('n3').members.join() === 'n3')
    cluster.wait(1_500)
    expect(missedAt(cluster, 'n3')).toEqual([])
    cluster.filter = null
    cluster.eventually('n3 has all', () => cluster.status('n3').keys === KEYS.length && cluster.status('n3').incoming === 0)
  })

  it('when it is a replica under a map that it has not received', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings })
    cluster.putAll('n1', KEYS, () => 'v')
    cluster.filter = ({ message }) => (MAPS.includes(message.type) ? 'drop' : 'deliver')
    cluster.send('n1', { type: 'leave', node: 'n1' })
    cluster.wait(100)
    const key = KEYS.find((one) => cluster.peek('n1', one).value !== null)
    const counts: unknown[] = []
    cluster.filter = ({ from, message }) => {
      if (message.type === 'copy' && 'counts' in message) counts.push([from, message.counts])
      return 'drop'
    }
    for (const node of ['n1', 'n2']) cluster.inject(node, 'n3', { type: 'read', key, asHome: false, map: null, id: 'n3.9.1' })
    cluster.wait(10)
    expect(counts).toEqual([
      ['n1', 1],
      ['n2', 0],
    ])
  })
})

describe('while only some nodes know of a new member', () => {
  const settings = { quorum: 'strict', 'anti-entropy': 'off', 'read-repair': 'off', 'hinted-handoff': 'off' }

  /** Does strict writes through `at` and reads them through `read`. Reports the acknowledged writes and those that a read missed. */
  function missed(cluster: DynamoCluster, keys: readonly string[], { at, read }: { readonly at: string; readonly read: string }) {
    const acknowledged = keys.filter((key) => cluster.put(at, key, `by ${at}`)?.type === 'done')
    const stale = acknowledged.filter((key) => {
      const answer = cluster.get(read, key)
      return answer?.type === 'done' && !values(answer).includes(`by ${at}`)
    })
    return { acknowledged: acknowledged.length, stale }
  }

  it.each(['kill', 'wipe'] as const)(
    'a replica that knew of the join and returns (%s) beside one that did not causes no stale strict read',
    (fault) => {
      const cluster = new DynamoCluster({ settings })
      const founders = [...cluster.ids]
      const [here, there] = [
        ['n1', 'n2'],
        ['n3', 'n4', 'n5', 'n6'],
      ]
      cluster.cut(['n1'], ['n2', ...there])
      cluster.wait(1_000)
      cluster.start('n6', founders)
      expect(cluster.request('n6', { type: 'join', seed: 'n3' })?.type).toBe('changed')
      cluster.eventually('the newcomer counts', () => cluster.status('n6').uncounted === 0)
      cluster[fault]('n2')
      cluster.heal()
      cluster.cut(here, there)
      cluster.start('n2', founders)
      cluster.wait(5_000)
      const old = cluster.ring(founders)
      const keys = KEYS.filter((key) => here.every((home) => old.replicasOf(old.partitionOf(key)).includes(home)))
      expect(keys.length).toBeGreaterThan(20)
      expect(missed(cluster, keys, { at: 'n1', read: 'n6' }).stale).toEqual([])
      cluster.heal()
      cluster.eventually('n2 counts again', () => cluster.status('n2').uncounted === 0)
      expect(missed(cluster, keys, { at: 'n1', read: 'n6' })).toEqual({ acknowledged: keys.length, stale: [] })
    },
  )

  /** Of the replicas of the returned keys, only n2 learned that n6 joined. It then lost its disk and got the older map from the others. */
  function forgotten(wanted: Readonly<Record<string, string>>) {
    const cluster = new DynamoCluster({ settings: { ...settings, ...wanted } })
    const founders = [...cluster.ids]
    cluster.cut(['n1', 'n3', 'n5'], ['n2', 'n4', 'n6'])
    cluster.wait(1_000)
    cluster.start('n6', founders)
    expect(cluster.request('n6', { type: 'join', seed: 'n4' })?.type).toBe('changed')
    cluster.wait(8_000)
    cluster.wipe('n2')
    cluster.heal()
    cluster.cut(['n1', 'n2', 'n3', 'n5'], ['n4', 'n6'])
    cluster.start('n2', founders)
    cluster.wait(8_000)
    const old = cluster.ring(founders)
    return { cluster, keys: KEYS.filter((key) => !old.replicasOf(old.partitionOf(key)).includes('n4')) }
  }

  it.each([
    { r: '1', w: '3' },
    { r: '3', w: '1' },
  ])('R=$r W=$w: no stale read when the only replica that knew of the join forgets it', (wanted) => {
    const { cluster, keys } = forgotten(wanted)
    expect(missed(cluster, keys, { at: 'n1', read: 'n6' })).toEqual({ acknowledged: keys.length, stale: [] })
    expect(missed(cluster, KEYS, { at: 'n6', read: 'n1' }).stale).toEqual([])
  })

  it('no stale read when one replica forgets the join before a second learns of it', () => {
    const { cluster, keys } = forgotten({})
    cluster.heal()
    cluster.cut(['n1', 'n2'], ['n3', 'n4', 'n5', 'n6'])
    cluster.wait(8_000)
    const { acknowledged, stale } = missed(cluster, keys, { at: 'n1', read: 'n6' })
    expect(acknowledged).toBeGreaterThan(0)
    expect(stale).toEqual([])
  })

  it('the new member and one replica form no strict quorum, since the other two still read without it', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings })
    const founders = [...cluster.ids]
    // Only its seed, n1, learns that n4 has joined.
    cluster.cut(['n1', 'n4'], ['n2', 'n3'])
    cluster.start('n4', founders)
    expect(cluster.request('n4', { type: 'join', seed: 'n1' })?.type).toBe('changed')
    cluster.wait(5_000)
    expect(missed(cluster, KEYS, { at: 'n4', read: 'n2' }).stale).toEqual([])
    cluster.heal()
    cluster.eventually('it counts', () => cluster.status('n4').uncounted === 0)
    expect(missed(cluster, KEYS, { at: 'n4', read: 'n2' })).toEqual({ acknowledged: KEYS.length, stale: [] })
  })
})

describe('after disk loss a node knows only the initial members', () => {
  const strict = { settings: { quorum: 'strict' }, nodes: 3 }
  const losesDisk = (cluster: DynamoCluster, ...nodes: readonly string[]): void => {
    for (const node of nodes) cluster.wipe(node)
    for (const node of nodes) cluster.restart(node)
  }

  it('two wiped nodes acknowledge no strict write on their own, since the third may know of a membership change', () => {
    const cluster = new DynamoCluster(strict)
    cluster.kill('n3')
    losesDisk(cluster, 'n1', 'n2')
    cluster.wait(60_000)
    expect(cluster.put('n1', 'k', 'v', { w: 2 })).toMatchObject({ type: 'unmet', got: 0 })
    expect(cluster.put('n1', 'k', 'v', { w: 2, quorum: 'sloppy' })).toMatchObject({ type: 'done', got: 2 })
    cluster.restart('n3')
    cluster.eventually('n3 has told them', () => cluster.put('n1', 'k', 'v', { w: 3 })?.type === 'done')
  })

  it('a wiped node counts towards a strict quorum only once W other nodes have the same map', () => {
    const cluster = new DynamoCluster(strict)
    cluster.kill('n3')
    losesDisk(cluster, 'n1')
    cluster.wait(60_000)
    expect(cluster.put('n1', 'k', 'v', { w: 2 })).toMatchObject({ type: 'unmet', got: 1 })
    expect(cluster.put('n2', 'k', 'v', { w: 2 })).toMatchObject({ type: 'unmet', got: 1 })
    expect(cluster.put('n1', 'k', 'v', { w: 1 })).toMatchObject({ type: 'done' })
    cluster.restart('n3')
    cluster.eventually('n3 has told it', () => cluster.put('n1', 'k', 'v', { w: 2 })?.type === 'done')
  })

  it('with N=1 a wiped node accepts no strict write until it receives the map, since the key may have moved', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: { quorum: 'strict', n: '1', r: '1', w: '1' } })
    const key = cluster.keyFor(['n1'])
    cluster.cut(['n1'], ['n2', 'n3'])
    losesDisk(cluster, 'n1')
    cluster.wait(10_000)
    expect(cluster.put('n1', key, 'v')).toMatchObject({ type: 'unmet', got: 0 })
    cluster.heal()
    cluster.eventually('somebody has told it', () => cluster.put('n1', key, 'v')?.type === 'done')
  })

  it('if all nodes lost their disks, they all count towards quorums again', () => {
    const cluster = new DynamoCluster(strict)
    losesDisk(cluster, ...cluster.ids)
    cluster.eventually('all have asked each other', () => cluster.ids.every((id) => cluster.status(id).uncounted === 0), 5_000)
    expect(cluster.put('n1', 'k', 'v', { w: 3 })?.type).toBe('done')
  })
})

it('a seed that left and then lost its disk learns from the others that it has left', () => {
  const cluster = new DynamoCluster({ nodes: 2, settings: { founders: 'n1/n2' } })
  const members = (): readonly (readonly string[])[] => cluster.ids.map((id) => cluster.status(id).members)
  cluster.eventually('the halves have met', () => members().every((all) => all.length === 2))
  expect(cluster.request('n2', { type: 'leave', node: 'n1' })?.type).not.toBe('refused')
  cluster.eventually('n1 has left', () => members().every((all) => all.length === 1))
  cluster.wipe('n1')
  cluster.restart('n1')
  cluster.eventually('n1 knows that it left', () => members().every((all) => all.join() === 'n2'))
})

describe('both initial members lose their disks after a third node has joined', () => {
  const settings = { n: '2', r: '1', w: '2', quorum: 'strict', 'anti-entropy': 'off', 'read-repair': 'off', 'hinted-handoff': 'off' }
  const founders = ['n1', 'n2']

  /** Wipes and restarts both initial members while they are partitioned from n3. `kept` lists the keys that n3 holds. */
  function emptied(): { readonly cluster: DynamoCluster; readonly kept: readonly string[] } {
    const cluster = new DynamoCluster({ nodes: 2, settings })
    cluster.start('n3', founders)
    expect(cluster.request('n3', { type: 'join', seed: 'n1' })?.type).toBe('changed')
    cluster.eventually('the newcomer counts', () => cluster.status('n3').uncounted === 0 && cluster.converged())
    cluster.putAll('n3', KEYS, () => 'v')
    for (const node of founders) cluster.wipe(node)
    cluster.cut(founders, ['n3'])
    for (const node of founders) cluster.start(node, founders)
    const kept = KEYS.filter((key) => cluster.peek('n3', key).value !== null)
    expect(kept.length).toBeGreaterThan(20)
    return { cluster, kept }
  }

  it('they form no quorum at first, and fetch the data from the third node once they learn of it', () => {
    const { cluster, kept } = emptied()
    cluster.wait(1_000)
    for (const node of founders) expect(cluster.get(node, kept[0] ?? '')?.type).toBe('unmet')
    cluster.heal()
    const isDone = (node: string): boolean => cluster.status(node).members.length === 3 && cluster.status(node).uncounted === 0
    cluster.eventually('both count again', () => founders.every(isDone))
    for (const node of founders) expect(cluster.getAll(node, kept).map(values), node).toEqual(kept.map(() => ['v']))
  })

  it('if they learn of no newer map, they start afresh and accept writes', () => {
    const { cluster } = emptied()
    cluster.eventually('both count again', () => founders.every((node) => cluster.status(node).uncounted === 0))
    expect(cluster.put('n1', 'new', 'v')?.type).toBe('done')
  })
})

it('keys that move between replicas as all three lose their disks in turn are found via the node that stayed empty', () => {
  const settings = { r: '1', w: '3', quorum: 'strict', 'anti-entropy': 'off', 'read-repair': 'off', 'hinted-handoff': 'off' }
  const cluster = new DynamoCluster({ nodes: 3, settings })
  const comeBackEmpty = (node: string): void => {
    cluster.wipe(node)
    cluster.start(node, cluster.ids)
  }
  cluster.putAll('n1', KEYS, () => 'v')
  cluster.cut(['n1', 'n2'], ['n3'])
  for (const node of ['n1', 'n2']) comeBackEmpty(node)
  cluster.wait(2_000)
  cluster.heal()
  cluster.cut(['n1'], ['n2', 'n3'])
  cluster.eventually('n2 has all', () => cluster.status('n2').keys === KEYS.length && cluster.status('n2').uncounted === 0)
  cluster.heal()
  cluster.cut(['n1', 'n3'], ['n2'])
  comeBackEmpty('n3')
  cluster.wait(8_000)
  expect(KEYS.filter((key) => cluster.get('n1', key)?.type === 'done')).toEqual([])
  cluster.heal()
  cluster.eventually('n1 counts again', () => cluster.status('n1').uncounted === 0)
  expect(cluster.getAll('n1', KEYS).map(values)).toEqual(KEYS.map(() => ['v']))
})
