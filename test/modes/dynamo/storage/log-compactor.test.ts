/** Tests log compaction: the disk keeps little more than the live records, and a restarted node recovers all of its state. */
import { describe, expect, it } from 'vitest'
import type { DynamoLogPage } from '../../../../src/modes/dynamo/view/inspect-node.ts'
import { quickOr } from '../../../quick-tier.ts'
import { DynamoCluster } from '../support/dynamo-cluster.ts'

const OFTEN = { 'clean-at': '4kb' }

function records(cluster: DynamoCluster, id: string): number {
  return (cluster.inspect(id, { what: 'log' }) as DynamoLogPage).log.last
}

/** Reads the key, then overwrites it using the context of that read. */
function replace(cluster: DynamoCluster, key: string, value: string): void {
  const read = cluster.get('n1', key)
  cluster.put('n1', key, value, { context: read?.type === 'done' ? read.context : null })
}

/** Overwrites a key repeatedly until every node has compacted its log. */
function churn(cluster: DynamoCluster, key = 'churned'): void {
  const before = new Map(cluster.ids.map((id) => [id, cluster.counter(id, 'disk-cleanings')]))
  for (let i = 0; i < 500; i++) {
    replace(cluster, key, `${i} ${'x'.repeat(500)}`)
    if (cluster.ids.every((id) => cluster.counter(id, 'disk-cleanings') > (before.get(id) ?? 0))) return
  }
  throw new Error('no disk was cleaned')
}

function restartAll(cluster: DynamoCluster): void {
  cluster.kill(...cluster.ids)
  cluster.restart(...cluster.ids)
  cluster.eventually('all are up', () => cluster.ids.every((id) => cluster.status(id).down.length === 0))
}

describe('a compacted log', () => {
  it('grows with the live data, not with the number of writes', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: OFTEN })
    for (let i = 0; i < 50; i++) cluster.put('n1', `k${i}`, `value ${i}`)
    for (let i = 0; i < quickOr(1, 5); i++) churn(cluster)
    restartAll(cluster)
    for (const id of cluster.ids) {
      expect(records(cluster, id)).toBeLessThan(300)
      for (let i = 0; i < 50; i++) expect(cluster.peek(id, `k${i}`).value).toBe(`value ${i}`)
    }
  })

  it('remembers superseded writes across a restart, so a retry does not resurrect them', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: OFTEN })
    const first = cluster.put('n1', 'k', 'old', { op: 'c1.1' })
    cluster.put('n1', 'k', 'new', { op: 'c2.1', context: first?.type === 'done' ? first.context : null })
    churn(cluster)
    restartAll(cluster)
    cluster.put('n1', 'k', 'old', { op: 'c1.1' })
    expect(cluster.peek('n1', 'k').value).toBe('new')
  })

  it('keeps its hints, and the hint window still starts at the oldest one', () => {
    const cluster = new DynamoCluster({ nodes: 4, settings: { ...OFTEN, 'hint-window': '5s' } })
    const [first, second, third] = [
      cluster.keyFor(['n1', 'n2', 'n3']),
      cluster.keyFor(['n2', 'n1', 'n3']),
      cluster.keyFor(['n1', 'n3', 'n2']),
    ]
    cluster.kill('n3')
    cluster.eventually('n3 is down', () => cluster.status('n1').down.includes('n3'))
    replace(cluster, first, 'first')
    cluster.wait(4_000)
    replace(cluster, second, 'second')
    // Rewriting `first` gives it the newest log record, but its hint must still count as the oldest.
    while (cluster.counter('n4', 'disk-cleanings') === 0) replace(cluster, first, 'x'.repeat(500))
    cluster.wait(1_500)
    cluster.kill('n4')
    cluster.restart('n4')
    expect(cluster.status('n4').hints).toEqual({ n3: 2 })
    cluster.eventually('n4 is up', () => !cluster.status('n1').down.includes('n4'))
    replace(cluster, third, 'third')
    expect(cluster.status('n4').hints).toEqual({ n3: 2 })
  })
})
