import { describe, expect, it } from 'vitest'
import { parseDynamoOptions } from '../../../src/modes/dynamo/settings.ts'
import { convergenceBoundUs } from '../../../src/modes/dynamo/view/convergence-criteria.ts'
import { DynamoCluster, values } from './support/dynamo-cluster.ts'
import { nowAndThen, soak } from './support/soak-run.ts'

/** The convergence bound for five nodes. It includes a margin for busy machines, although virtual time does not need one. */
const BUDGET_MS = convergenceBoundUs(parseDynamoOptions({}), 5) / 1_000

function fill(cluster: DynamoCluster, through: readonly string[], prefix: string, count: number): readonly string[] {
  const written = Array.from({ length: count }, (_, i) => `${prefix}${i}`)
  for (const [i, key] of written.entries()) expect(cluster.put(through[i % through.length] ?? '', key, `v-${key}`)?.type).toBe('done')
  return written
}

function expectAll(cluster: DynamoCluster, written: readonly string[]): void {
  for (const key of written) expect(values(cluster.get('n1', key, { r: 3 })), key).toEqual([`v-${key}`])
}

describe('complete Dynamo nodes', () => {
  it.each(['all mechanisms', 'hints alone', 'Merkle trees alone'])('converge within the budget after a partition heals: %s', (how) => {
    const off = how === 'hints alone' ? { 'anti-entropy': 'off' } : how === 'Merkle trees alone' ? { 'hinted-handoff': 'off' } : {}
    const cluster = new DynamoCluster({ settings: { w: '1', r: '1', 'read-repair': 'off', ...off } })
    // Hints alone suffice only if each unreachable replica has its own fallback node, and two nodes cannot stand in for three.
    const left = how === 'all mechanisms' ? ['n1', 'n2'] : ['n1']
    const right = cluster.ids.filter((id) => !left.includes(id))
    cluster.cut(left, right)
    cluster.wait(1_000)
    const written = [...fill(cluster, how === 'all mechanisms' ? left : right, 'left', 60), ...fill(cluster, right, 'right', 60)]
    cluster.heal()
    const began = cluster.nowUs
    cluster.eventually(
      'converged',
      nowAndThen(cluster, () => cluster.converged()),
      BUDGET_MS,
    )
    console.log(`${how}: converged after ${(cluster.nowUs - began) / 1e6} s`)
    expectAll(cluster, written)
  })

  it('two clusters with separate data merge when they share a seed node', () => {
    const cluster = new DynamoCluster({ settings: { founders: 'n1,n2/n3,n4,n5', seeds: 'none', n: '2' } })
    const written = [...fill(cluster, ['n1', 'n2'], 'left', 40), ...fill(cluster, ['n3', 'n4', 'n5'], 'right', 40)]
    expect(cluster.status('n1').members).toEqual(['n1', 'n2'])
    cluster.set('seeds', 'n1')
    cluster.eventually('one map', () => new Set(cluster.ids.map((id) => cluster.status(id).mapDigest)).size === 1, 10_000)
    cluster.eventually(
      'converged',
      nowAndThen(cluster, () => cluster.converged()),
      BUDGET_MS,
    )
    for (const key of written) expect(values(cluster.get('n4', key, { r: 2 })), key).toEqual([`v-${key}`])
  })

  it('a joining node with R=1 does not return "nothing" for keys its predecessors hold', () => {
    const cluster = new DynamoCluster({ nodes: 4, settings: { w: '3', r: '1', 'anti-entropy': 'off' } })
    const written = fill(cluster, cluster.ids, 'k', 80)
    cluster.start('n5', cluster.ids.slice(0, 4))
    expect(cluster.request('n5', { type: 'join', seed: 'n1' })?.type).toBe('changed')
    for (const key of written) expect(values(cluster.get('n5', key, { r: 1 })), key).toEqual([`v-${key}`])
  })

  it('a replica that sleeps through writes catches up after waking', () => {
    const cluster = new DynamoCluster({ settings: { 'anti-entropy': 'off', 'read-repair': 'off' } })
    cluster.sleep('n2')
    cluster.wait(1_000)
    const written = fill(cluster, ['n1', 'n3', 'n4', 'n5'], 'k', 80)
    cluster.wait(6_000)
    cluster.wake('n2')
    cluster.eventually(
      'converged',
      nowAndThen(cluster, () => cluster.converged()),
      BUDGET_MS,
    )
    expectAll(cluster, written)
  })
})

describe('a write held only by a fallback node (W=1)', () => {
  /** Isolates n1 and writes through it a key whose replicas are all on the other side of the partition. */
  function standInWrite(bug: string): { readonly cluster: DynamoCluster; readonly key: string } {
    const cluster = new DynamoCluster({ bug, settings: { w: '1', r: '1' } })
    const key = cluster.keyFor(['n2', 'n3', 'n4'])
    cluster.cut(['n1'], ['n2', 'n3', 'n4', 'n5'])
    cluster.wait(1_000)
    // n1 stores one copy, as a hint for one replica. It contacts none of the replicas, because it knows that all are unreachable.
    expect(cluster.put('n1', key, 'v')).toMatchObject({ type: 'done', got: 1 })
    return { cluster, key }
  }

  it('is readable from the fallback node; with bug hide-hints it is not', () => {
    for (const [bug, found] of [['none', ['v']] as const, ['hide-hints', []] as const]) {
      const { cluster, key } = standInWrite(bug)
      expect(values(cluster.get('n1', key))).toEqual(found)
    }
  })

  it("survives the fallback node's restart and reaches all replicas; with bug forget-hints it is lost", () => {
    for (const [bug, found] of [['none', ['v']] as const, ['forget-hints', []] as const]) {
      const { cluster, key } = standInWrite(bug)
      cluster.kill('n1')
      cluster.restart('n1')
      cluster.heal()
      cluster.eventually('no hint left', () => cluster.ids.every((id) => Object.keys(cluster.status(id).hints).length === 0))
      cluster.wait(1_000)
      expect(values(cluster.get('n3', key, { r: 3 }))).toEqual(found)
    }
  })
})

describe('no acknowledged write is lost', () => {
  it.each([1, 2])('seed %s: nodes crash, join, leave and are partitioned', (seed) => {
    const result = soak(seed, { steps: 20 })
    expect(result).toMatchObject({ lost: [], halted: '', why: '' })
    expect(result.acked).toBeGreaterThan(20)
  })

  it('strategy 1 with message loss and duplication', () => {
    const result = soak(41, { steps: 20, settings: { strategy: '1', tokens: '4' }, loss: 0.03, duplicate: 0.03 })
    expect(result).toMatchObject({ lost: [], halted: '', why: '' })
  })
})
