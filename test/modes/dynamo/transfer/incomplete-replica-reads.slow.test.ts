import { describe, expect, it } from 'vitest'
import { parseMembershipHistory } from '../../../../src/modes/dynamo/ring/membership-history.ts'
import { buildRing } from '../../../../src/modes/dynamo/ring/ring-builder.ts'
import type { Ring } from '../../../../src/modes/dynamo/ring/ring-types.ts'
import { parseDynamoOptions } from '../../../../src/modes/dynamo/settings.ts'
import { contextOf, DynamoCluster, values } from '../support/dynamo-cluster.ts'

const KEYS = Array.from({ length: 120 }, (_, i) => `k${i}`)

/** Sets up a cluster in which n6 joins but receives none of its partitions, because sync and handoff messages are dropped. */
function joining(settings: Readonly<Record<string, string>> = {}): DynamoCluster {
  const cluster = new DynamoCluster({ settings: { 'anti-entropy': 'off', 'read-repair': 'off', ...settings } })
  cluster.putAll('n1', KEYS, (key) => `of ${key}`, { w: 3 })
  cluster.filter = ({ message }) => (message.type.startsWith('sync') || message.type.startsWith('hand') ? 'drop' : 'deliver')
  cluster.start('n6', cluster.ids)
  expect(cluster.request('n6', { type: 'join', seed: 'n1' })).toMatchObject({ type: 'changed', node: 'n6' })
  cluster.eventually('everybody knows the newcomer', () => cluster.ids.every((id) => cluster.status(id).members.includes('n6')))
  expect(cluster.status('n6').incoming).toBeGreaterThan(0)
  return cluster
}

describe('a new replica that has not received its partition', () => {
  it('does not count for reads: a previous replica is asked, even with R=1 through the new node', () => {
    const cluster = joining()
    for (const node of ['n6', 'n2'])
      expect(cluster.getAll(node, KEYS, { r: 1 }).map(values), `through ${node}`).toEqual(KEYS.map((key) => [`of ${key}`]))
    expect(cluster.status('n6').incoming).toBeGreaterThan(0)
  })

  it('accepts writes immediately, and reads with R=2 return the new values', () => {
    const cluster = joining()
    for (const key of KEYS.slice(0, 40)) {
      const read = cluster.get('n6', key)
      expect(cluster.put('n6', key, `new ${key}`, { context: contextOf(read) })?.type).toBe('done')
      expect(values(cluster.get('n3', key))).toEqual([`new ${key}`])
    }
    cluster.filter = null
    cluster.eventually('all is where it belongs', () => cluster.converged(), 60_000)
    expect(cluster.getAll('n4', KEYS, { r: 3 }).map(values)).toEqual(KEYS.map((key, i) => [i < 40 ? `new ${key}` : `of ${key}`]))
  })
})

describe('a replica that lost its disk', () => {
  /** Sets up a write that n1 and n2 acknowledged and n3 missed. n1 has since lost its disk and has not been refilled yet. */
  const wiped = (): { readonly cluster: DynamoCluster; readonly key: string } => {
    const cluster = new DynamoCluster({ nodes: 3, settings: { 'anti-entropy': 'off', 'read-repair': 'off', 'hinted-handoff': 'off' } })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.cut(['n3'], ['n1', 'n2'])
    expect(cluster.put('n1', key, 'v')).toMatchObject({ type: 'done', got: 2 })
    cluster.wait(2_000)
    cluster.heal()
    cluster.wipe('n1')
    cluster.filter = ({ message }) => (message.type.startsWith('sync') ? 'drop' : 'deliver')
    cluster.restart('n1')
    cluster.wait(1_000)
    return { cluster, key }
  }

  it('does not count towards R: paired with a replica that missed the write, a read fails instead of being empty', () => {
    const { cluster, key } = wiped()
    expect(cluster.status('n1').incoming).toBeGreaterThan(0)
    expect(values(cluster.get('n1', key))).toEqual(['v'])
    cluster.cut(['n2'], ['n1', 'n3'])
    for (const node of ['n1', 'n3']) expect(cluster.get(node, key), `through ${node}`).toMatchObject({ type: 'unmet', got: 1 })
    expect(cluster.get('n1', key, { r: 1 })).toMatchObject({ type: 'done' })
  })

  it('stays incomplete across a restart, refills from the other replicas, and then counts again', () => {
    const { cluster, key } = wiped()
    cluster.kill('n1')
    cluster.restart('n1')
    expect(cluster.status('n1').incoming).toBeGreaterThan(0)
    cluster.filter = null
    cluster.eventually('all has come', () => cluster.status('n1').incoming === 0)
    expect(cluster.peek('n1', key).value).toBe('v')
    expect(cluster.status('n1').repairs).toMatchObject({ transfer: 1 })
    // Wait, because a completed transfer is recorded on disk after a short delay.
    cluster.wait(500)
    cluster.kill('n1')
    cluster.restart('n1')
    expect(cluster.status('n1').incoming).toBe(0)
    expect(cluster.events.filter(({ type }) => type === 'lost-disk')).toHaveLength(1)
  })

  it('knows that it is incomplete even if it joined later and lost the ring with its disk', () => {
    const cluster = joining()
    cluster.filter = null
    cluster.eventually('all is where it belongs', () => cluster.converged(), 60_000)
    cluster.wipe('n6')
    cluster.filter = ({ message }) => (message.type.startsWith('sync') ? 'drop' : 'deliver')
    cluster.start('n6', cluster.ids.slice(0, 5))
    cluster.eventually('it hears who it is', () => cluster.status('n6').members.includes('n6'))
    expect(cluster.status('n6').incoming).toBeGreaterThan(0)
    cluster.filter = null
    cluster.eventually('it has everything again', () => cluster.converged(), 60_000)
  })
})

describe('an initial member that lost its disk after other nodes joined', () => {
  it.each(['at once', 'after one more restart'])(
    'restarts with the initial ring, and still waits for every partition that it replicates: %s',
    (when) => {
      const cluster = joining()
      cluster.filter = null
      cluster.eventually('all is where it belongs', () => cluster.converged(), 60_000)
      cluster.wipe('n2')
      cluster.cut(['n2'], ['n1', 'n3', 'n4', 'n5', 'n6'])
      cluster.start('n2', cluster.ids.slice(0, 5))
      if (when !== 'at once') {
        cluster.wait(500)
        cluster.kill('n2')
        cluster.start('n2', cluster.ids.slice(0, 5))
      }
      cluster.heal()
      cluster.eventually('it hears who is there', () => cluster.status('n2').members.includes('n6'))
      cluster.eventually('all has come', () => cluster.status('n2').incoming === 0, 60_000)
      expect(cluster.getAll('n2', KEYS, { r: 1 }).map(values)).toEqual(KEYS.map((key) => [`of ${key}`]))
      expect(cluster.converged()).toBe(true)
    },
  )
})

describe('a previous replica that has since lost its disk', () => {
  it('does not count as a substitute for a new replica that is waiting for the partition', () => {
    const cluster = joining()
    const before = cluster.ring(cluster.ids.slice(0, 5))
    const now = buildRing(parseMembershipHistory(cluster.status('n1').history), parseDynamoOptions({}), { distinct: true })
    const homes = (ring: Ring, key: string): readonly string[] => ring.replicasOf(ring.partitionOf(key))
    const moved = KEYS.filter(
      (key) => homes(before, key).includes('n2') && !homes(now, key).includes('n2') && homes(now, key).includes('n6'),
    )
    expect(moved.length).toBeGreaterThan(0)
    cluster.wipe('n2')
    cluster.start('n2', cluster.ids.slice(0, 5))
    cluster.eventually('it hears who is there', () => cluster.status('n2').members.includes('n6'))
    cluster.eventually('and is heard', () => cluster.status('n6').down.length === 0)
    const { filter } = cluster
    // Drop reads to all nodes except n2, as if the other replicas were slow.
    cluster.filter = (sent) => (sent.message.type === 'read' && sent.to !== 'n2' ? 'drop' : (filter?.(sent) ?? 'deliver'))
    for (const key of moved) expect(cluster.get('n6', key, { r: 1, quorum: 'strict' })?.type, key).not.toBe('done')
  })
})

describe('overload', () => {
  it('excess requests are refused quickly and definitely, and the node recovers afterwards', () => {
    const cluster = new DynamoCluster({ nodes: 3, syncMs: 50 })
    const sent = Array.from({ length: 3_000 }, (_, i) =>
      cluster.send('n1', { type: 'put', key: `o${i}`, value: 'v', op: `c0.${i + 1}`, context: null, map: null }),
    )
    cluster.eventually('each of them is answered', () => sent.every((id) => cluster.answerTo(id) !== null))
    const refused = sent.filter((id) => cluster.answerTo(id)?.type === 'refused')
    expect(refused.length).toBeGreaterThan(500)
    for (const id of refused) expect(cluster.answerTo(id)).toMatchObject({ code: 'overloaded', maybe: false })
    for (let i = 0; i < 20; i++) expect(cluster.put('n1', `later${i}`, 'v', { op: `c9.${i}` })?.type).toBe('done')
  })
})
