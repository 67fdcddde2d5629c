import { describe, expect, it } from 'vitest'
import { SLOW } from '../../../quick-tier.ts'
import { type Answered, contextOf, DynamoCluster, values } from '../support/dynamo-cluster.ts'

const LEFT = ['n1', 'n2']
const RIGHT = ['n3', 'n4', 'n5']
const SECOND = 1_000_000

function settled(cluster: DynamoCluster): void {
  cluster.eventually('everybody hears everybody', () => cluster.live().every((id) => cluster.status(id).down.length === 0))
}

/** Partitions the cluster and waits until each side has detected that the other is down. */
function cutOff(cluster: DynamoCluster): void {
  cluster.cut(LEFT, RIGHT)
  cluster.eventually('both sides know that the other is away', () =>
    cluster.ids.every((id) => cluster.status(id).down.length === (LEFT.includes(id) ? RIGHT : LEFT).length),
  )
}

describe('a majority/minority partition with R=W=1', () => {
  it('every request is answered on both sides within a second, including the first after the partition', SLOW, () => {
    const cluster = new DynamoCluster({ settings: { r: '1', w: '1' } })
    const keys = Array.from({ length: 24 }, (_, i) => `k${i}`)
    for (const key of keys) cluster.put('n1', key, 'before')
    for (const side of [LEFT, RIGHT]) {
      // Partition anew for each key, so that these requests are the first after a partition begins.
      for (const key of keys.slice(0, 8)) {
        cluster.cut(LEFT, RIGHT)
        for (const node of side) {
          const put = cluster.put(node, key, `${key} by ${node}`)
          expect(put?.type, `put ${key} through ${node}`).toBe('done')
          expect(put?.tookUs, `put ${key} through ${node}`).toBeLessThan(SECOND)
          const get = cluster.get(node, key)
          expect(get?.type, `get ${key} through ${node}`).toBe('done')
          expect(get?.tookUs).toBeLessThan(SECOND)
        }
        cluster.heal()
        settled(cluster)
      }
    }
    // Requests made later during the partition must be answered in time too.
    cluster.cut(LEFT, RIGHT)
    for (const key of keys) {
      for (const node of cluster.ids) {
        const get = cluster.get(node, key)
        expect(get?.type).toBe('done')
        expect(get?.tookUs).toBeLessThan(SECOND)
      }
    }
  })
})

describe('sloppy quorum', () => {
  it('both sides accept writes to the same key, and both survive after the partition heals', () => {
    const cluster = new DynamoCluster()
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.cut(LEFT, RIGHT)
    expect(cluster.put('n1', key, 'left', { from: 'c1' })).toMatchObject({ type: 'done', got: 2 })
    expect(cluster.put('n4', key, 'right', { from: 'c2' })).toMatchObject({ type: 'done', got: 2 })
    cluster.heal()
    cluster.eventually('the copies are the same', () => cluster.converged())
    expect(values(cluster.get('n5', key))).toEqual(['left', 'right'])
  })

  it('reports which fallback node replaced which replica', () => {
    const cluster = new DynamoCluster()
    const key = cluster.keyFor(['n1', 'n2', 'n3', 'n4', 'n5'])
    cluster.kill('n2')
    cluster.put('n1', key, 'first', { w: 3 })
    expect(cluster.put('n1', key, 'second', { w: 3 })).toMatchObject({ type: 'done', got: 3, standIns: [['n4', 'n2']] })
    expect(cluster.status('n4').hints).toEqual({ n2: 1 })
    expect(cluster.peek('n4', key)).toMatchObject({ value: null, siblings: 0, hinted: 'first | second' })
  })

  it('a non-replica that coordinates because forwarding failed is the fallback for a replica that has none yet', () => {
    const cluster = new DynamoCluster({ nodes: 8, settings: { 'anti-entropy': 'off', 'hint-scan': '60s' } })
    const ring = cluster.ring()
    const partition = ring.partitionOf('k')
    const last = ring.preferenceListOf(partition).at(-1) ?? ''
    cluster.filter = ({ message }) => (message.type === 'forward' ? 'drop' : 'deliver')
    expect(cluster.put(last, 'k', 'v', { w: 3 })).toMatchObject({ type: 'done', node: last, got: 3 })
    const hinted = cluster.ids.flatMap((id) => Object.keys(cluster.status(id).hints))
    expect(hinted.sort()).toEqual([...ring.replicasOf(partition)].sort())
  })

  it('fallback nodes serve reads from hints: two of them alone return what was written to them', () => {
    const cluster = new DynamoCluster()
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.kill('n1', 'n2', 'n3')
    expect(cluster.put('n4', key, 'eggs')).toMatchObject({ type: 'done', got: 2 })
    expect(values(cluster.get('n5', key))).toEqual(['eggs'])
  })

  it('bug=hide-hints: a read from fallback nodes alone finds nothing', () => {
    const cluster = new DynamoCluster({ bug: 'hide-hints' })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.kill('n1', 'n2', 'n3')
    expect(cluster.put('n4', key, 'eggs')?.type).toBe('done')
    expect(values(cluster.get('n5', key))).toEqual([])
  })

  it('with too few reachable nodes a write is refused at once and not stored', () => {
    const cluster = new DynamoCluster()
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cutOff(cluster)
    const refused = cluster.put('n1', key, 'eggs', { w: 3 })
    expect(refused).toMatchObject({ type: 'unmet', needed: 3, missing: ['n3'], maybe: false })
    expect(refused?.tookUs).toBeLessThan(10_000)
    expect(cluster.peek('n1', key).digest).toBeNull()
  })

  it('with hinted handoff off, fallback nodes do not count towards a write quorum', () => {
    const cluster = new DynamoCluster({ settings: { 'hinted-handoff': 'off' } })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.kill('n2', 'n3')
    cluster.put('n1', key, 'lost time')
    cluster.wait(1_000)
    expect(cluster.put('n4', key, 'eggs')).toMatchObject({ type: 'unmet', needed: 2, missing: ['n2', 'n3'] })
    expect(cluster.put('n4', key, 'eggs', { w: 1 })).toMatchObject({ type: 'done', node: 'n1' })
  })
})

describe('strict quorum', () => {
  it('the side with two replicas accepts writes; the other refuses at once and stores nothing', () => {
    const cluster = new DynamoCluster({ settings: { quorum: 'strict' } })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cutOff(cluster)
    expect(cluster.put('n1', key, 'left')).toMatchObject({ type: 'done', got: 2, standIns: [] })
    const before = cluster.peek('n3', key).digest
    for (const node of RIGHT) {
      const refused = cluster.put(node, key, 'right')
      expect(refused).toMatchObject({ type: 'unmet', needed: 2, got: 1, missing: ['n1', 'n2'], maybe: false })
      expect(refused?.tookUs).toBeLessThan(10_000)
      expect(cluster.get(node, key)).toMatchObject({ type: 'unmet', needed: 2, missing: ['n1', 'n2'] })
    }
    expect(cluster.peek('n3', key).digest).toBe(before)
  })

  it('writes fail by timeout until a replica is marked down, and immediately afterwards', () => {
    const cluster = new DynamoCluster({ nodes: 4, settings: { quorum: 'strict', 'anti-entropy': 'off' } })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    const put = (w: number): Answered => cluster.put('n1', key, `w=${w}`, { w })
    const fast = (answer: Answered): boolean => answer !== null && answer.tookUs < 20_000
    // One replica is silently unreachable: a write with W=3 fails only after a timeout, while W=2 succeeds.
    cluster.cut(['n3'], ['n1', 'n2', 'n4'])
    const slow = put(3)
    expect(slow).toMatchObject({ type: 'unmet', needed: 3, missing: ['n3'], maybe: true })
    expect(fast(slow)).toBe(false)
    expect(put(2)).toMatchObject({ type: 'done', got: 2 })
    // Now that n3 is known to be down, W=3 is refused immediately.
    const refused = put(3)
    expect(refused).toMatchObject({ type: 'unmet', got: 2, needed: 3, maybe: false })
    expect(fast(refused)).toBe(true)
    // A second replica becomes unreachable: W=2 first fails by timeout, then immediately.
    cluster.cut(['n2'], ['n1', 'n4'])
    expect(fast(put(2))).toBe(false)
    expect(put(2)).toMatchObject({ type: 'unmet', got: 1, maybe: false })
    // The replicas come back one at a time.
    cluster.heal()
    cluster.cut(['n2'], ['n1', 'n3', 'n4'])
    cluster.eventually('n3 is back', () => cluster.status('n1').down.join() === 'n2')
    expect(put(2)).toMatchObject({ type: 'done', got: 2 })
    cluster.heal()
    settled(cluster)
    expect(put(3)).toMatchObject({ type: 'done', got: 3 })
  })

  it('a write that missed its quorum is reported as indeterminate, and can be read', () => {
    const cluster = new DynamoCluster({ settings: { quorum: 'strict' } })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.kill('n3')
    expect(cluster.put('n1', key, 'eggs', { w: 3 })).toMatchObject({ type: 'unmet', got: 2, needed: 3, missing: ['n3'], maybe: true })
    expect(values(cluster.get('n2', key, { r: 2 }))).toEqual(['eggs'])
  })
})

describe('reads just after a failure', () => {
  it('a new fallback node causes an empty read with R=1 but never with R=2, and read repair fills it', () => {
    const cluster = new DynamoCluster({ settings: { 'anti-entropy': 'off', 'read-repair': 'off' } })
    const key = cluster.keyFor(['n1', 'n2', 'n3', 'n4', 'n5'])
    cluster.put('n1', key, 'eggs', { w: 3 })
    cluster.kill('n1')
    const other = cluster.keyFor(['n1', 'n4', 'n5'], false)
    cluster.get('n4', other, { r: 3 })
    cluster.wait(1_000)
    expect(cluster.status('n4').down).toEqual(['n1'])
    expect(values(cluster.get('n4', key, { r: 1 }))).toEqual([])
    for (let i = 0; i < 5; i++) expect(values(cluster.get('n4', key, { r: 2 }))).toEqual(['eggs'])
    expect(values(cluster.get('n4', key, { r: 1 }))).toEqual([])
    cluster.set('read-repair', 'async')
    cluster.get('n4', key, { r: 2 })
    cluster.wait(50)
    expect(values(cluster.get('n4', key, { r: 1 }))).toEqual(['eggs'])
  })
})

describe('read repair', () => {
  /** Sets up a key whose newest value is on n1 only, because its replication messages were dropped. */
  function onlyOnOne(settings: Readonly<Record<string, string>>): { readonly cluster: DynamoCluster; readonly key: string } {
    const cluster = new DynamoCluster({ nodes: 3, settings: { quorum: 'strict', 'anti-entropy': 'off', ...settings } })
    const first = cluster.put('n1', 'k', 'one', { w: 3 })
    cluster.filter = ({ message }) => (message.type === 'replicate' ? 'drop' : 'deliver')
    expect(cluster.put('n1', 'k', 'two', { context: contextOf(first), op: 'c0.99' })).toMatchObject({ type: 'unmet', maybe: true })
    cluster.filter = null
    return { cluster, key: 'k' }
  }

  it('a read that finds a stale replica returns after exactly one blocking repair', () => {
    const { cluster, key } = onlyOnOne({ 'read-repair': 'blocking' })
    cluster.cut(['n3'], ['n1', 'n2'])
    expect(values(cluster.get('n2', key))).toEqual(['two'])
    expect(cluster.counter('n2', 'blocking-repairs')).toBe(1)
    expect(cluster.peek('n2', key).value).toBe('two')
    expect(values(cluster.get('n2', key))).toEqual(['two'])
    expect(cluster.counter('n2', 'blocking-repairs')).toBe(1)
  })

  it('a read fails if its blocking repair is sent but not acknowledged', () => {
    const { cluster, key } = onlyOnOne({ 'read-repair': 'blocking' })
    cluster.cut(['n3'], ['n1', 'n2'])
    // The read goes through n1. The stale replica is n2, whose acknowledgements of the repair are dropped.
    cluster.filter = ({ message }) => (message.type === 'replicated' ? 'drop' : 'deliver')
    expect(cluster.get('n1', key)).toMatchObject({ type: 'unmet', needed: 2, got: 1, maybe: false })
    expect(cluster.counter('n1', 'read-repairs')).toBeGreaterThan(0)
  })

  it('with R+W>N, reads are monotonic only with blocking repair', () => {
    const reads = (readRepair: string): (readonly string[])[] => {
      const { cluster, key } = onlyOnOne({ 'read-repair': readRepair })
      cluster.cut(['n3'], ['n1', 'n2'])
      const first = values(cluster.get('n2', key))
      cluster.heal()
      settled(cluster)
      cluster.cut(['n1'], ['n2', 'n3'])
      return [first, values(cluster.get('n3', key))]
    }
    expect(reads('off')).toEqual([['two'], ['one']])
    expect(reads('blocking')).toEqual([['two'], ['two']])
  })

  it('async: the read does not wait, and the stale replica is repaired shortly afterwards', () => {
    const { cluster, key } = onlyOnOne({ 'read-repair': 'async' })
    expect(values(cluster.get('n1', key, { r: 3 }))).toEqual(['two'])
    cluster.wait(20)
    expect(['n1', 'n2', 'n3'].map((id) => cluster.peek(id, key).value)).toEqual(['two', 'two', 'two'])
    const healed = cluster.inspect('n2', { what: 'mode', about: 'healed', args: {} })
    expect(healed).toMatchObject({ healed: [{ key, cause: 'read-repair' }] })
  })

  it('a purgeable tombstone is not read-repaired to a replica that lacks it', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: { 'anti-entropy': 'off', grace: '100ms' } })
    cluster.put('n1', 'k', null, { w: 3 })
    cluster.wipe('n3', { unnoticed: true })
    cluster.restart('n3')
    settled(cluster)
    cluster.wait(200)
    const before = cluster.ids.map((id) => cluster.counter(id, 'read-repairs'))
    for (const id of cluster.ids) expect(values(cluster.get(id, 'k', { r: 3 }))).toEqual([])
    cluster.wait(100)
    expect(cluster.ids.map((id) => cluster.counter(id, 'read-repairs'))).toEqual(before)
  })
})

describe('the availability matrix', () => {
  it.each([1, 2, 3].flatMap((w) => [1, 2, 3].map((r) => [w, r] as const)))(
    'strict, W=%i R=%i: the quorum is met exactly while enough replicas are alive',
    (w, r) => {
      const cluster = new DynamoCluster({ settings: { quorum: 'strict', w: String(w), r: String(r) } })
      const key = cluster.keyFor(['n1', 'n2', 'n3'])
      let latest = contextOf(cluster.put('n4', key, 'all alive'))
      let value = 'all alive'
      for (const [i, victim] of ['n3', 'n2'].entries()) {
        cluster.kill(victim)
        const up = 2 - i
        const put = cluster.put('n4', key, `${up} homes left`, { context: latest })
        expect(put?.type === 'done', `W=${w} with ${up} homes`).toBe(up >= w)
        if (put?.type === 'done') [latest, value] = [put.context, `${up} homes left`]
        const gets = cluster.live().map((id) => cluster.get(id, key))
        for (const get of gets) expect(get?.type === 'done', `R=${r} with ${up} homes`).toBe(up >= r)
        // With W + R > N, a read through any node returns the latest value. A failed write may be visible too.
        if (w + r > 3 && up >= r)
          for (const get of gets) expect(values(get).some((one) => one === value || put?.type !== 'done')).toBe(true)
      }
    },
  )

  it('sloppy, W=R=1: the quorum is met while any node is alive', () => {
    const cluster = new DynamoCluster({ settings: { r: '1', w: '1' } })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.put('n1', key, 'start')
    for (const victim of ['n1', 'n2', 'n3', 'n4']) {
      cluster.kill(victim)
      for (const node of cluster.live()) {
        expect(cluster.put(node, key, `without ${victim}`)?.type).toBe('done')
        expect(cluster.get(node, key)?.type).toBe('done')
      }
    }
  })
})
