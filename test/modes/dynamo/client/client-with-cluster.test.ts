/** Tests the real Dynamo client and load balancer against real node state machines. */
import { describe, expect, test } from 'vitest'
import type { EndpointId } from '../../../../src/protocol/machine.ts'
import { DynamoCluster } from '../support/dynamo-cluster.ts'

/** Partitions the cluster so that each side has a replica of the key, and each client reaches only its own side. */
function split(cluster: DynamoCluster): { key: string; left: EndpointId; right: EndpointId } {
  const key = cluster.keyFor(['n1', 'n2', 'n3'])
  cluster.cut(['n1', 'n2'], ['n3', 'n4', 'n5'])
  cluster.reach('c1', ['n1', 'n2'])
  cluster.reach('c2', ['n3', 'n4', 'n5'])
  return { key, left: 'c1', right: 'c2' }
}

function heal(cluster: DynamoCluster): void {
  cluster.heal()
  for (const client of ['c1', 'c2']) cluster.reach(client, null)
}

describe('clients against a cluster', () => {
  test("put, get and del each use the client's current context", () => {
    const cluster = new DynamoCluster()
    expect(cluster.call('c1', 'put', 'city', 'Oslo')).toMatchObject({ outcome: 'ok', attempts: 1, lineage: { made: 'c1.1', over: [] } })
    expect(cluster.call('c2', 'get', 'city')).toMatchObject({ outcome: 'ok', value: 'Oslo', lineage: { seen: ['c1.1'] } })
    expect(cluster.call('c2', 'put', 'city', 'Bergen')).toMatchObject({ outcome: 'ok', lineage: { made: 'c2.1', over: ['c1.1'] } })
    expect(cluster.call('c1', 'get', 'city')).toMatchObject({ value: 'Bergen' })
    expect(cluster.call('c1', 'del', 'city')).toMatchObject({ outcome: 'ok', lineage: { made: 'c1.2', over: ['c2.1'] } })
    expect(cluster.call('c2', 'get', 'city')).toMatchObject({ outcome: 'ok', value: null, lineage: { seen: ['c1.2'] } })
  })

  test('a blind put makes a sibling, and a get shows both', () => {
    const cluster = new DynamoCluster()
    cluster.call('c1', 'put', 'cart', 'milk')
    cluster.call('c2', 'put', 'cart', 'eggs')
    expect(cluster.call('c1', 'get', 'cart')).toMatchObject({ value: 'eggs | milk', siblings: ['eggs', 'milk'] })
    expect(cluster.call('c1', 'resolve', 'cart')).toMatchObject({ outcome: 'ok', value: 'eggs,milk' })
    expect(cluster.call('c2', 'get', 'cart')).toMatchObject({ value: 'eggs,milk' })
  })

  test('a hundred alternating puts by two clients leave two siblings', () => {
    const cluster = new DynamoCluster()
    for (let i = 0; i < 50; i++)
      for (const client of ['c1', 'c2']) expect(cluster.call(client, 'put', 'cart', `${client} ${i}`).outcome).toBe('ok')
    expect(cluster.call('c3', 'get', 'cart').siblings).toEqual(['c1 49', 'c2 49'])
  })

  test('a partitioned shopping cart keeps the add, resurrects the removed item, and a second read finds one version', () => {
    const cluster = new DynamoCluster()
    for (const client of ['c1', 'c2']) cluster.call(client, 'get', 'warm-up')
    const { key, left, right } = split(cluster)
    heal(cluster)
    cluster.call(left, 'put', key, 'a,b')
    cluster.call(right, 'get', key)
    split(cluster)
    cluster.wait(1_000)
    expect(cluster.call(left, 'put', key, 'a')).toMatchObject({ outcome: 'ok' })
    expect(cluster.call(right, 'append', key, ',c')).toMatchObject({ outcome: 'ok', value: 'a,b,c' })
    heal(cluster)
    cluster.wait(3_000)
    expect(cluster.call('c3', 'get', key).siblings).toEqual(['a', 'a,b,c'])
    expect(cluster.call('c3', 'resolve', key)).toMatchObject({ value: 'a,b,c' })
    expect(cluster.call('c3', 'get', key)).toMatchObject({ value: 'a,b,c', lineage: { seen: ['c3.1'] } })
  })

  test('both sides of a partition answer using fallback nodes, and nothing is lost', () => {
    const cluster = new DynamoCluster()
    for (const client of ['c1', 'c2']) cluster.call(client, 'get', 'warm-up')
    const { key, left, right } = split(cluster)
    cluster.wait(2_000)
    expect(cluster.call(left, 'put', key, 'left').outcome).toBe('ok')
    const result = cluster.call(right, 'put', key, 'right')
    expect(result.outcome).toBe('ok')
    expect(result.note).toMatch(/ for n[12]/)
    heal(cluster)
    cluster.wait(3_000)
    expect(cluster.call('c3', 'get', key).siblings).toEqual(['left', 'right'])
  })

  test('a strict write on the minority side is refused at once, writes nothing and names the missing replicas', () => {
    const cluster = new DynamoCluster({ settings: { quorum: 'strict' } })
    for (const client of ['c1', 'c2']) cluster.call(client, 'get', 'warm-up')
    const { key, left, right } = split(cluster)
    cluster.wait(3_000)
    for (let i = 0; i < 3; i++) cluster.call(right, 'put', key, 'warming the detectors')
    expect(cluster.call(left, 'put', key, 'left').outcome).toBe('ok')
    const result = cluster.call(right, 'put', key, 'right')
    expect(result).toMatchObject({ outcome: 'fail', code: 'no-quorum' })
    expect(result.why).toContain('n1 n2')
  })

  test('a dead replica costs a client one timeout, and none on later operations', () => {
    const cluster = new DynamoCluster()
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.call('c1', 'put', key, 'before')
    cluster.kill('n1')
    expect(cluster.call('c1', 'put', key, 'after')).toMatchObject({ outcome: 'ok', attempts: 2 })
    const began = cluster.nowUs
    expect(cluster.call('c1', 'get', key)).toMatchObject({ outcome: 'ok', value: 'after', attempts: 1 })
    expect(cluster.nowUs - began).toBeLessThan(400_000)
  })

  test("a client discovers a joined node from replies, and routes that node's keys to it", () => {
    const cluster = new DynamoCluster()
    cluster.call('c1', 'get', 'warm-up')
    cluster.start('n6', ['n1', 'n2', 'n3', 'n4', 'n5'])
    expect(cluster.call('c2', 'join', 'n6', 'n1')).toMatchObject({ outcome: 'ok', node: 'n6' })
    cluster.wait(5_000)
    const asked = new Set<EndpointId>()
    cluster.onSend = ({ from, to }) => {
      if (from === 'c1') asked.add(to)
    }
    for (let i = 0; i < 40; i++) expect(cluster.call('c1', 'put', `k${i}`, 'x')).toMatchObject({ outcome: 'ok', attempts: 1 })
    expect(asked).toContain('n6')
    expect(cluster.call('c2', 'leave', 'n6', null, { timeoutUs: 8_000_000 })).toMatchObject({ outcome: 'ok' })
    expect(cluster.call('c2', 'leave', 'n6', null, { via: 'n1' })).toMatchObject({ outcome: 'fail', code: 'no-member' })
  })

  test('server coordination: all requests go through the load balancer, also while a node is dead', () => {
    const cluster = new DynamoCluster({ settings: { coordination: 'server' } })
    expect(cluster.call('c1', 'put', 'city', 'Oslo')).toMatchObject({ outcome: 'ok' })
    cluster.kill('n2')
    for (let i = 0; i < 10; i++) expect(cluster.call('c1', 'put', 'city', `v${i}`)).toMatchObject({ outcome: 'ok' })
    expect(cluster.call('c2', 'get', 'city')).toMatchObject({ value: 'v9' })
  })

  test.each(['classic', 'merged', 'lww'])('versions=%s: sequential writes by one client replace each other', (versions) => {
    const cluster = new DynamoCluster({ settings: { versions } })
    for (let i = 0; i < 12; i++) expect(cluster.call('c1', 'put', 'city', `v${i}`).outcome).toBe('ok')
    expect(cluster.call('c2', 'get', 'city')).toMatchObject({ value: 'v11' })
    cluster.call('c2', 'del', 'city')
    expect(cluster.call('c1', 'get', 'city')).toMatchObject({ value: null })
  })
})
