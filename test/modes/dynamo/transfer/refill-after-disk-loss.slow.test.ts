/** Tests that a replica which lost its disk counts in strict quorums again only after recovering every write it may have acknowledged. */
import { describe, expect, it } from 'vitest'
import { DynamoCluster, values } from '../support/dynamo-cluster.ts'

const ALONE = { 'anti-entropy': 'off', 'read-repair': 'off', 'hinted-handoff': 'off', quorum: 'strict' }

/** Writes `old` to all replicas, then `new` to all except those in `missed`. */
function written(
  cluster: DynamoCluster,
  { key, homes, missed }: { readonly key: string; readonly homes: readonly string[]; readonly missed: readonly string[] },
): void {
  const having = homes.filter((home) => !missed.includes(home))
  const via = having[0] ?? ''
  const first = cluster.put(via, key, 'old', { w: homes.length })
  expect(first).toMatchObject({ type: 'done', got: homes.length })
  cluster.cut(
    missed,
    cluster.ids.filter((id) => !missed.includes(id)),
  )
  cluster.wait(2_000)
  const context = first?.type === 'done' ? first.context : null
  expect(cluster.put(via, key, 'new', { w: having.length, context })).toMatchObject({ type: 'done', got: having.length })
  cluster.heal()
  cluster.eventually('all hear each other', () => cluster.live().every((id) => cluster.status(id).down.length === 0))
}

/** Does one strict read with quorum `r` per replica, each time with that replica silent, and returns the results. */
function reads(cluster: DynamoCluster, key: string, homes: readonly string[], r: number): readonly (string | undefined)[] {
  return homes.map((silent) => {
    const via = homes.find((home) => home !== silent) ?? ''
    cluster.filter = ({ message, to }) => (message.type === 'read' && to === silent ? 'drop' : 'deliver')
    const answer = cluster.get(via, key, { r })
    cluster.filter = null
    return answer?.type === 'done' ? values(answer).join() : answer?.type
  })
}

describe('a wiped replica', () => {
  it.each([
    { n: 3, r: 2, missed: 1 },
    { n: 5, r: 3, missed: 2 },
    { n: 5, r: 4, missed: 3 },
    { n: 4, r: 2, missed: 1 },
  ])('N=$n R=$r: recovers a write that $missed of the replicas missed, even if its first source is one of them', ({ n, r, missed }) => {
    const cluster = new DynamoCluster({ nodes: n, settings: { ...ALONE, n: String(n), r: String(r), w: String(n - missed) } })
    const key = cluster.keyFor(cluster.ids)
    const homes = cluster.ids
    // The last replica that has the write loses its disk. The first sources it refills from are the ones that missed the write.
    written(cluster, { key, homes, missed: homes.slice(0, missed) })
    const wiped = homes.at(-1) ?? ''
    cluster.wipe(wiped)
    cluster.restart(wiped)
    cluster.eventually('all has come', () => cluster.status(wiped).incoming === 0)
    expect(cluster.peek(wiped, key).value).toBe('new')
    expect(reads(cluster, key, homes, r)).toEqual(homes.map(() => 'new'))
  })

  it('does not treat a source as complete if that source lost its disk during their sync session', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: { ...ALONE, r: '1', w: '3' } })
    cluster.put('n1', 'k', 'v')
    cluster.cut(['n1', 'n2'], ['n3'])
    let compared = false
    cluster.filter = ({ message, from }) => {
      compared ||= message.type === 'sync-fetch' && from === 'n1'
      return compared && from === 'n1' ? 'drop' : 'deliver'
    }
    cluster.wipe('n1')
    cluster.restart('n1')
    cluster.eventually('n1 asks n2 for the key', () => compared)
    cluster.wipe('n2')
    cluster.restart('n2')
    cluster.filter = null
    cluster.wait(2_000)
    // n3 confirms the membership map but sends no keys yet, because sync sessions to it are dropped.
    cluster.filter = ({ message, to }) => (message.type === 'sync-open' && to === 'n3' ? 'drop' : 'deliver')
    cluster.heal()
    cluster.wait(6_000)
    cluster.cut(['n1'], ['n2', 'n3'])
    expect(cluster.get('n1', 'k')?.type).toBe('unmet')
    cluster.filter = null
    cluster.heal()
    cluster.eventually('all has come', () => cluster.status('n1').incoming === 0)
    expect(values(cluster.get('n1', 'k'))).toEqual(['v'])
  })

  it('does not count towards quorums, and reports this, until the one of its two peers that is down returns', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: ALONE })
    const key = cluster.keyFor(cluster.ids)
    written(cluster, { key, homes: cluster.ids, missed: ['n1'] })
    cluster.kill('n2')
    cluster.wipe('n3')
    cluster.restart('n3')
    cluster.wait(60_000)
    expect(cluster.status('n3')).toMatchObject({ uncounted: 64, incoming: 64 })
    for (const via of ['n1', 'n3']) expect(cluster.get(via, key), via).toMatchObject({ type: 'unmet', got: 1 })
    // A read with R=1 promises less: it only has to see writes that all replicas acknowledged.
    expect(values(cluster.get('n3', key, { r: 1 }))).toEqual(['old'])
    cluster.restart('n2')
    cluster.eventually('all has come', () => cluster.status('n3').incoming === 0)
    expect(cluster.status('n3').uncounted).toBe(0)
    expect(reads(cluster, key, cluster.ids, 2)).toEqual(['new', 'new', 'new'])
  })

  it('counts in a sloppy read after syncing with one peer, if no other is up', () => {
    const cluster = new DynamoCluster({ nodes: 3 })
    const key = cluster.keyFor(cluster.ids)
    expect(cluster.put('n1', key, 'v', { w: 3 })?.type).toBe('done')
    cluster.kill('n2')
    cluster.wipe('n3')
    cluster.restart('n3')
    cluster.wait(2_000)
    for (const via of ['n1', 'n3']) expect(values(cluster.get(via, key)), via).toEqual(['v'])
    expect(cluster.status('n3').uncounted).toBe(0)
    expect(cluster.get('n1', key, { quorum: 'strict' })).toMatchObject({ type: 'unmet', got: 1 })
    // A wiped replica that has not synced with any other replica does not count, even in a sloppy read.
    cluster.kill('n1')
    cluster.wipe('n3')
    cluster.restart('n3')
    cluster.wait(2_000)
    expect(cluster.get('n3', key, { r: 1 })).toMatchObject({ type: 'unmet', got: 0 })
    expect(cluster.status('n3').uncounted).toBe(64)
  })

  it('counts towards quorums again once a permanently dead peer is removed', () => {
    const cluster = new DynamoCluster({ nodes: 4, settings: ALONE })
    cluster.kill('n2')
    cluster.wipe('n3')
    cluster.restart('n3')
    cluster.wait(10_000)
    expect(cluster.status('n3').uncounted).toBeGreaterThan(0)
    let sessions = 0
    cluster.onSend = ({ message }) => {
      if (message.type === 'sync-open') sessions++
    }
    const beganUs = cluster.nowUs
    expect(cluster.request('n1', { type: 'remove', node: 'n2' })?.type).toBe('changed')
    cluster.eventually('every partition counts', () => ['n1', 'n3', 'n4'].every((id) => cluster.status(id).uncounted === 0))
    // About 60 partitions are waiting for replicas that are incomplete too, and each retries once a second.
    expect((sessions * 1_000_000) / (cluster.nowUs - beganUs)).toBeLessThan(100)
  })

  it('does not wait for a source that has left and then lost its disk and its ring', () => {
    const cluster = new DynamoCluster({ nodes: 4, settings: { ...ALONE, n: '2' } })
    cluster.start('n5', cluster.ids)
    expect(cluster.request('n5', { type: 'join', seed: 'n1' })?.type).toBe('changed')
    cluster.eventually('all has come', () => cluster.converged())
    cluster.filter = ({ message }) => (message.type.startsWith('sync') ? 'drop' : 'deliver')
    cluster.send('n5', { type: 'leave', node: 'n5' })
    const others = cluster.ids.slice(0, 4)
    cluster.eventually('all know', () => others.every((id) => !cluster.status(id).members.includes('n5')))
    expect(others.some((id) => cluster.status(id).uncounted !== 0)).toBe(true)
    cluster.wipe('n5')
    cluster.start('n5', others)
    cluster.filter = null
    cluster.eventually('nobody waits', () => others.every((id) => cluster.status(id).incoming === 0))
  })

  it('with N=5 needs three of its four peers, so one may be dead', () => {
    const cluster = new DynamoCluster({ settings: { ...ALONE, n: '5', r: '3', w: '3' } })
    const key = cluster.keyFor(cluster.ids)
    written(cluster, { key, homes: cluster.ids, missed: ['n1', 'n2'] })
    cluster.kill('n4')
    cluster.wipe('n5')
    cluster.restart('n5')
    cluster.eventually('it counts', () => cluster.status('n5').uncounted === 0)
    expect(values(cluster.get('n5', key))).toEqual(['new'])
    // A read with R=4 must see writes made with W=2, and the dead replica may hold the only remaining copy of such a write.
    expect(cluster.get('n1', key, { r: 4 })).toMatchObject({ type: 'unmet', got: 3 })
  })
})

describe('several replicas wiped at once', () => {
  it.each([
    { n: 3, wiped: 2 },
    { n: 3, wiped: 3 },
    { n: 5, wiped: 2 },
    { n: 5, wiped: 4 },
  ])('N=$n, $wiped wiped: they do not deadlock, and all recover the data of a surviving disk', ({ n, wiped }) => {
    const cluster = new DynamoCluster({ nodes: n, settings: { ...ALONE, n: String(n), r: '2', w: '2' } })
    const key = cluster.keyFor(cluster.ids)
    expect(cluster.put('n1', key, 'v', { w: n })?.type).toBe('done')
    const lost = cluster.ids.slice(-wiped)
    for (const id of lost) cluster.wipe(id)
    cluster.restart(...lost)
    cluster.eventually('all count again', () => cluster.ids.every((id) => cluster.status(id).incoming === 0))
    for (const via of cluster.ids) expect(values(cluster.get(via, key))).toEqual(wiped < n ? ['v'] : [])
  })
})

describe('a leaving node', () => {
  it.each(['none', 'old-confirmation'])(
    'keeps data that a replica confirmed and then lost in a wipe, until that replica has it again (bug: %s)',
    (bug) => {
      const cluster = new DynamoCluster({ nodes: 3, settings: { n: '2', r: '1', w: '2' }, bug })
      const key = cluster.keyFor(['n1', 'n2', 'n3'])
      expect(cluster.put('n1', key, 'v')).toMatchObject({ type: 'done', got: 2 })
      // The new replica, n3, is down, so the leaving node has to wait. The other replica, n2, has confirmed its copy.
      cluster.kill('n3')
      cluster.send('n1', { type: 'leave', node: 'n1' })
      cluster.wait(20_000)
      cluster.wipe('n2')
      cluster.restart('n2')
      cluster.cut(['n2'], ['n3'])
      cluster.wait(5_000)
      cluster.restart('n3')
      cluster.eventually('the leaver has handed over', () => cluster.peek('n1', key).value === null, 60_000)
      expect(cluster.peek('n3', key).value).toBe('v')
      expect(cluster.peek('n2', key).value).toBe(bug === 'none' ? 'v' : null)
    },
  )
})

describe('two wiped replicas that cannot reach the third', () => {
  /** Returns a cluster in which n1 and n2 have lost their disks and have waited 5 s for n3, which alone has the key. */
  function waitingForN3(): DynamoCluster {
    const cluster = new DynamoCluster({ nodes: 3, settings: { ...ALONE, r: '1', w: '3', partitions: '8' } })
    cluster.put('n1', 'k', 'v')
    cluster.cut(['n1', 'n2'], ['n3'])
    for (const id of ['n1', 'n2']) cluster.wipe(id)
    cluster.restart('n1', 'n2')
    cluster.wait(5_000)
    return cluster
  }

  it('open no sync sessions while they wait, and poll each other at most once a second', () => {
    const cluster = waitingForN3()
    const sent: string[] = []
    cluster.onSend = ({ message }) => {
      if (message.type.startsWith('sync-') && message.re === undefined) sent.push(message.type)
    }
    cluster.wait(5_000)
    expect(new Set(sent)).toEqual(new Set(['sync-progress']))
    expect(sent.length).toBeLessThanOrEqual(10)
  })

  it('both recover the data once one of them reaches the third', () => {
    const cluster = waitingForN3()
    cluster.heal()
    cluster.cut(['n1'], ['n3'])
    cluster.eventually('n1 has the key through n2', () => cluster.peek('n1', 'k').value === 'v')
  })
})
