import { describe, expect, it } from 'vitest'
import type { KeyCopy } from '../../../../src/modes/dynamo/versions/version-types.ts'
import { nodeIds } from '../../../../src/protocol/endpoint-ids.ts'
import { BackgroundCluster, copyOf, keys } from '../support/background-cluster.ts'
import { homesOf, isQuiet, valueAt } from '../support/cluster-assertions.ts'

const S = 1_000
const GRACE = { grace: '3s', 'anti-entropy-every': '1s' }

function put(cluster: BackgroundCluster, key: string, copy: KeyCopy, without: readonly string[] = []): void {
  for (const home of homesOf(cluster, key, 'n1').filter((id) => !without.includes(id))) {
    cluster.inside(home, ({ copies }) => copies.merge(key, copy, 'replicate'))
  }
}

/** Returns a tombstone that supersedes the first version. */
function deleted(cluster: BackgroundCluster): KeyCopy {
  const wallMs = cluster.kernel('n1').wallMs
  return copyOf('n1', 2, null, wallMs)
}

function holders(cluster: BackgroundCluster, key: string): readonly string[] {
  return cluster.live().filter((id) => cluster.kernel(id).copies.get(key) !== null)
}

describe('tombstones', () => {
  it('are purged once the grace period has passed and all nodes agree', () => {
    const cluster = new BackgroundCluster(5, { settings: GRACE })
    const wanted = keys(150)
    for (const key of wanted) put(cluster, key, copyOf('n1', 1, 'v'))
    for (const key of wanted) put(cluster, key, deleted(cluster))
    cluster.wait(2.9 * S)
    expect(cluster.total('reaped')).toBe(0)
    cluster.eventually('all gone', () => wanted.every((key) => holders(cluster, key).length === 0), 30 * S)
    expect(cluster.total('healed-merkle')).toBe(0)
  })

  it('are not purged while a replica is down, and its return does not resurrect the value', () => {
    const cluster = new BackgroundCluster(5, { settings: GRACE })
    put(cluster, 'k', copyOf('n1', 1, 'v'))
    const [, , away = ''] = homesOf(cluster, 'k')
    cluster.wait(S)
    cluster.powercut(away)
    put(cluster, 'k', deleted(cluster), [away])
    cluster.wait(30 * S)
    expect(holders(cluster, 'k').length).toBe(2)
    cluster.restart(away)
    expect(valueAt(cluster, away, 'k')).toBe('v')
    cluster.eventually('gone everywhere', () => holders(cluster, 'k').length === 0)
  })

  it.each(['at once', 'later'])('a removed node that comes back %s with its old disk does not resurrect a deleted value', (when) => {
    const cluster = new BackgroundCluster(5, { settings: GRACE })
    put(cluster, 'k', copyOf('n1', 1, 'v'))
    const away = homesOf(cluster, 'k').find((id) => id !== 'n1') ?? ''
    const [other = ''] = cluster.ids.filter((id) => id !== away)
    cluster.wait(S)
    cluster.powercut(away)
    const left = cluster.send(other, { type: 'remove', node: away })
    cluster.eventually('it was removed', () => cluster.answerTo(left) !== null)
    put(cluster, 'k', deleted(cluster), [away])
    cluster.eventually('the delete is forgotten', () => holders(cluster, 'k').length === 0)
    cluster.restart(away)
    // The returning node sends its stale copy to its peers before it receives anything from them.
    if (when === 'later') cluster.cut([away], [other])
    cluster.inside(away, (kernel) => {
      const copy = kernel.copies.get('k')
      for (const peer of kernel.membership.peers) kernel.send(peer, { type: 'replicate', key: 'k', copy, home: null, durable: false })
      for (const peer of kernel.membership.peers) kernel.send(peer, { type: 'handoff', items: [['k', copy]] })
    })
    cluster.wait(10 * S)
    cluster.heal()
    expect(holders(cluster, 'k')).toEqual([])
    const joined = cluster.send(away, { type: 'join', seed: other })
    cluster.eventually('it is back', () => cluster.answerTo(joined)?.type === 'changed')
    cluster.wait(10 * S)
    expect(holders(cluster, 'k')).toEqual([])
    expect(cluster.inside(away, ({ copies }) => copies.actorFor('k', { seen: { clock: {}, dots: [] }, versions: [] }))).not.toBe(away)
  })

  it('bug no-grace: the deleted value is resurrected', () => {
    const cluster = new BackgroundCluster(5, { settings: GRACE, bug: 'no-grace' })
    put(cluster, 'k', copyOf('n1', 1, 'v'))
    const [, , away = ''] = homesOf(cluster, 'k')
    cluster.wait(S)
    cluster.powercut(away)
    put(cluster, 'k', deleted(cluster), [away])
    cluster.wait(5 * S)
    cluster.restart(away)
    cluster.eventually('resurrected', () => homesOf(cluster, 'k').every((id) => valueAt(cluster, id, 'k') === 'v'))
  })

  it.each(['hint', 'copy'])('are not purged while any node holds an older version as a %s', (as) => {
    const cluster = new BackgroundCluster(5, { settings: { ...GRACE, 'anti-entropy': 'off' } })
    const homes = homesOf(cluster, 'k')
    const [other = ''] = nodeIds(5).filter((id) => !homes.includes(id))
    put(cluster, 'k', deleted(cluster))
    if (as === 'copy') cluster.inside(homes[2] ?? '', ({ copies }) => copies.drop('k'))
    const old = copyOf('n1', 1, 'old')
    if (as === 'copy') cluster.inside(homes[2] ?? '', ({ copies }) => copies.merge('k', old, 'replicate'))
    else cluster.inside(other, ({ hints }) => hints.add(homes[0] ?? '', 'k', old))
    cluster.wait(100)
    // While the holder is down, the others must assume that it has an older version, so they keep the tombstone.
    cluster.powercut(as === 'copy' ? (homes[2] ?? '') : other)
    cluster.wait(20 * S)
    expect(cluster.total('reaped')).toBe(0)
    cluster.restart(as === 'copy' ? (homes[2] ?? '') : other)
    cluster.wait(20 * S)
    if (as === 'copy') expect(cluster.total('reaped')).toBe(0)
    else cluster.eventually('delivered, then gone', () => holders(cluster, 'k').length === 0)
    expect(cluster.live().some((id) => valueAt(cluster, id, 'k') === 'old')).toBe(as === 'copy')
  })

  it('anti-entropy does not restore a tombstone that a single node has purged', () => {
    const cluster = new BackgroundCluster(5, { settings: GRACE })
    put(cluster, 'k', deleted(cluster))
    const homes = homesOf(cluster, 'k')
    const [far = ''] = nodeIds(5).filter((id) => !homes.includes(id))
    // With one node down, the cluster cannot agree to purge the tombstone.
    cluster.powercut(far)
    cluster.wait(5 * S)
    cluster.inside(homes[1] ?? '', ({ copies }) => copies.drop('k'))
    cluster.wait(20 * S)
    expect(cluster.total('healed-merkle')).toBe(0)
    expect(holders(cluster, 'k').length).toBe(2)
    cluster.restart(far)
    cluster.eventually('gone everywhere', () => holders(cluster, 'k').length === 0)
    expect(cluster.total('healed-merkle')).toBe(0)
  })

  it('are replicated like any other version during the grace period', () => {
    const cluster = new BackgroundCluster(5, { settings: { grace: '10m' } })
    put(cluster, 'k', copyOf('n1', 1, 'v'))
    const [first = '', , last = ''] = homesOf(cluster, 'k')
    cluster.inside(first, ({ copies }) => copies.merge('k', deleted(cluster), 'write'))
    cluster.eventually('carried', () => valueAt(cluster, last, 'k') === 'deleted')
    expect(isQuiet(cluster, [])).toBe(true)
  })

  it('a clock that is an hour behind does not shorten the grace period', () => {
    const cluster = new BackgroundCluster(5, { settings: GRACE })
    put(cluster, 'k', copyOf('n1', 2, null, cluster.kernel('n1').wallMs - 3_600_000))
    cluster.wait(2.9 * S)
    expect(cluster.total('reaped')).toBe(0)
    cluster.eventually('gone', () => holders(cluster, 'k').length === 0)
  })
})
