import { describe, expect, it } from 'vitest'
import { SLOW } from '../../../quick-tier.ts'
import { BackgroundCluster, copyOf, keys } from '../support/background-cluster.ts'
import { homesOf, isQuiet, valueAt } from '../support/cluster-assertions.ts'

const S = 1_000
const QUIET = { 'anti-entropy': 'off', 'read-repair': 'off' }

/** Stores a hint at `holder` for each key, addressed to the replica `home`. Returns whether each hint was kept. */
function hint(cluster: BackgroundCluster, holder: string, home: string, wanted: readonly string[]): boolean[] {
  return wanted.map((key, i) => cluster.inside(holder, ({ hints }) => hints.add(home, key, copyOf(holder, i + 1, key)).kept))
}

/** Returns `count` keys for which `home` is a replica and `not` is not. */
function keysOf(cluster: BackgroundCluster, home: string, not: string, count: number): readonly string[] {
  return keys(2_000)
    .filter((key) => homesOf(cluster, key).includes(home) && !homesOf(cluster, key).includes(not))
    .slice(0, count)
}

function held(cluster: BackgroundCluster, id: string, wanted: readonly string[]): number {
  return wanted.filter((key) => cluster.kernel(id).copies.get(key) !== null).length
}

describe('hints', () => {
  it('hints survive a restart of their holder and are all delivered', () => {
    const cluster = new BackgroundCluster(5, { settings: QUIET })
    const wanted = keysOf(cluster, 'n2', 'n5', 500)
    cluster.powercut('n2')
    hint(cluster, 'n5', 'n2', wanted)
    cluster.wait(S)
    cluster.restart('n5')
    expect(cluster.kernel('n5').hints.count('n2')).toBe(wanted.length)
    cluster.restart('n2')
    cluster.eventually('all delivered', () => cluster.kernel('n5').hints.count() === 0)
    expect(cluster.events.filter(({ type }) => type === 'hints-delivered')).toEqual([
      { type: 'hints-delivered', node: 'n5', home: 'n2', count: wanted.length, atUs: expect.any(Number) },
    ])
    expect(held(cluster, 'n2', wanted)).toBe(wanted.length)
    cluster.restart('n5')
    expect(cluster.kernel('n5').hints.count()).toBe(0)
  })

  it('bug forget-hints: a restarted holder loses its hints', () => {
    const cluster = new BackgroundCluster(5, { settings: QUIET, bug: 'forget-hints' })
    const wanted = keysOf(cluster, 'n2', 'n5', 10)
    cluster.powercut('n2')
    hint(cluster, 'n5', 'n2', wanted)
    cluster.wait(S)
    cluster.restart('n5')
    expect(cluster.kernel('n5').hints.count()).toBe(0)
  })

  it('shortening hint-scan at runtime takes effect within a second', () => {
    const cluster = new BackgroundCluster(5, { settings: { ...QUIET, 'hint-scan': '10m' } })
    const wanted = keysOf(cluster, 'n2', 'n5', 10)
    cluster.powercut('n2')
    hint(cluster, 'n5', 'n2', wanted)
    cluster.restart('n2')
    cluster.wait(5 * S)
    expect(held(cluster, 'n2', wanted)).toBe(0)
    const kernel = cluster.kernel('n5')
    kernel.options = { ...kernel.options, hintScanUs: 100_000 }
    cluster.wait(2 * S)
    expect(held(cluster, 'n2', wanted)).toBe(wanted.length)
  })

  it('with hinted handoff off no hints are stored, and anti-entropy repairs the replica later', () => {
    const cluster = new BackgroundCluster(5, { settings: { 'hinted-handoff': 'off' } })
    const wanted = keysOf(cluster, 'n2', 'n5', 100)
    cluster.powercut('n2')
    expect(hint(cluster, 'n5', 'n2', wanted)).toEqual(wanted.map(() => false))
    for (const key of wanted) {
      const [home] = homesOf(cluster, key).filter((id) => id !== 'n2')
      cluster.inside(home ?? '', ({ copies }) => copies.merge(key, copyOf('n5', 1, key), 'replicate'))
    }
    cluster.restart('n2')
    cluster.wait(100)
    expect(held(cluster, 'n2', wanted)).toBe(0)
    cluster.eventually('repaired', () => isQuiet(cluster, wanted))
  })

  it('the hint window is measured from the oldest hint, across a replica flap and a holder restart', () => {
    const cluster = new BackgroundCluster(5, { settings: { ...QUIET, 'hint-window': '10s' } })
    const wanted = keysOf(cluster, 'n2', 'n5', 300)
    cluster.powercut('n2')
    expect(hint(cluster, 'n5', 'n2', wanted.slice(0, 100))).not.toContain(false)
    cluster.wait(11 * S)
    cluster.restart('n2')
    cluster.powercut('n2')
    expect(hint(cluster, 'n5', 'n2', wanted.slice(100, 200))).not.toContain(true)
    cluster.restart('n5')
    expect(hint(cluster, 'n5', 'n2', wanted.slice(200))).not.toContain(true)
    cluster.restart('n2')
    cluster.eventually('delivered', () => cluster.kernel('n5').hints.count() === 0)
    expect(held(cluster, 'n2', wanted.slice(0, 100))).toBe(100)
    expect(held(cluster, 'n2', wanted.slice(100))).toBe(0)
    // No hints are pending any more, so the hint window accepts new ones again.
    expect(hint(cluster, 'n5', 'n2', wanted.slice(200, 201))).toEqual([true])
  })

  it('if the holder is lost permanently, no hint is delivered and anti-entropy repairs the replica', () => {
    const cluster = new BackgroundCluster(5)
    const wanted = keysOf(cluster, 'n2', 'n5', 100)
    cluster.powercut('n2')
    hint(cluster, 'n5', 'n2', wanted)
    for (const key of wanted) {
      for (const home of homesOf(cluster, key).filter((id) => id !== 'n2')) {
        cluster.inside(home, ({ copies }) => copies.merge(key, copyOf('n5', 1, key), 'replicate'))
      }
    }
    cluster.wipe('n5')
    cluster.restart('n2')
    cluster.eventually('repaired', () => held(cluster, 'n2', wanted) === 100)
    expect(cluster.total('hints-delivered')).toBe(0)
    expect(cluster.counter('n2', 'healed-merkle')).toBe(100)
  })

  it('leaving holders hand off their hints, and the last remaining node has all keys', () => {
    const cluster = new BackgroundCluster(4, { settings: { ...QUIET, n: '2' } })
    const wanted = keysOf(cluster, 'n4', 'n1', 100)
    cluster.powercut('n4')
    hint(cluster, 'n1', 'n4', wanted)
    cluster.wait(S)
    const leave = (node: string): void => {
      const request = cluster.send(node, { type: 'leave', node })
      cluster.eventually(`${node} left`, () => cluster.answerTo(request)?.type === 'changed')
      cluster.powercut(node)
    }
    leave('n1')
    expect(cluster.total('hints-kept')).toBe(100)
    cluster.restart('n4')
    cluster.eventually('delivered', () => cluster.live().every((id) => cluster.kernel(id).hints.count() === 0))
    leave('n2')
    leave('n3')
    expect(held(cluster, 'n4', wanted)).toBe(100)
  })

  it("a hint whose target has left goes to the key's current replicas", () => {
    const cluster = new BackgroundCluster(5, { settings: QUIET })
    const wanted = keysOf(cluster, 'n2', 'n5', 50)
    cluster.powercut('n2')
    hint(cluster, 'n5', 'n2', wanted)
    cluster.wait(S)
    cluster.send('n1', { type: 'remove', node: 'n2' })
    cluster.eventually('quiet', () => isQuiet(cluster, wanted))
    for (const key of wanted) expect(homesOf(cluster, key).map((id) => valueAt(cluster, id, key))).toEqual([key, key, key])
  })

  it('a stale hint delivered late does not overwrite a newer version', () => {
    const cluster = new BackgroundCluster(5, { settings: QUIET })
    const [key = ''] = keysOf(cluster, 'n2', 'n5', 1)
    cluster.cut(['n5'], ['n2'])
    cluster.inside('n5', ({ hints }) => hints.add('n2', key, copyOf('n5', 1, 'old')))
    cluster.inside('n2', ({ copies }) =>
      copies.merge(key, { ...copyOf('n5', 2, 'new'), seen: { clock: { n5: 2 }, dots: [] } }, 'replicate'),
    )
    cluster.wait(3 * S)
    cluster.heal()
    cluster.eventually('delivered', () => cluster.kernel('n5').hints.count() === 0)
    expect(valueAt(cluster, 'n2', key)).toBe('new')
  })

  it('pending hints are served to reads, including siblings, except with bug hide-hints', () => {
    const shown = (bug: string): string | undefined => {
      const cluster = new BackgroundCluster(5, { bug })
      return cluster.inside('n5', ({ hints }) => {
        hints.add('n1', 'k', copyOf('n5', 1, 'a'))
        hints.add('n2', 'k', copyOf('n4', 1, 'b'))
        return hints
          .mergedCopyOf('k')
          ?.versions.map(({ value }) => value)
          .sort()
          .join()
      })
    }
    expect(shown('none')).toBe('a,b')
    expect(shown('hide-hints')).toBeUndefined()
  })

  it('deliveries from several holders to a returning replica are paced by hint-rate', SLOW, () => {
    const took = (rate: string): number => {
      const cluster = new BackgroundCluster(5, { settings: { ...QUIET, 'hint-rate': rate } })
      const holders = ['n3', 'n4', 'n5']
      const wanted = keys(3_000)
        .filter((key) => homesOf(cluster, key).includes('n2'))
        .slice(0, 900)
      cluster.powercut('n2')
      wanted.forEach((key, i) => {
        hint(cluster, holders[i % 3] ?? '', 'n2', [key])
      })
      cluster.wait(S)
      cluster.restart('n2')
      return cluster.eventually('drained', () => holders.every((id) => cluster.kernel(id).hints.count() === 0)) / S
    }
    const [fast, slow] = [took('10000'), took('100')]
    console.log('300 hints each from three holders took', { fast, slow })
    expect(slow).toBeGreaterThan(2)
    expect(fast).toBeLessThan(slow / 2)
  })

  it('a hint that the replica cannot read is kept, and does not block the others', () => {
    const cluster = new BackgroundCluster(5, { settings: QUIET })
    const wanted = keysOf(cluster, 'n2', 'n5', 20)
    cluster.inside('n5', ({ hints }) => {
      wanted.forEach((key, i) => {
        const copy = copyOf('n5', i + 1, key)
        hints.add('n2', key, i === 3 ? { ...copy, versions: [{ ...copy.versions[0], op: 'not a name' } as never] } : copy)
      })
    })
    cluster.eventually('the others', () => cluster.kernel('n5').hints.count() === 1)
    expect(held(cluster, 'n2', wanted)).toBe(19)
    expect(cluster.kernel('n2').dropped.get('bad-copy')).toBeGreaterThan(0)
  })
})
