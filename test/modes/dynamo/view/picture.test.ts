/** Tests the panels of Dynamo mode against the state of a simulated cluster. */
import { describe, expect, it } from 'vitest'
import { dynamoPicture } from '../../../../src/modes/dynamo/view/picture.ts'
import { DynamoCluster } from '../support/dynamo-cluster.ts'

const NO_REPAIRS = { 'anti-entropy': 'off', 'read-repair': 'off' }

function pictured(given: Record<string, string>, options = {}) {
  const settings = { ...NO_REPAIRS, ...given }
  const cluster = new DynamoCluster({ settings, ...options })
  const draw = (key?: string) =>
    dynamoPicture({
      settings,
      processes: cluster.live().map((id) => ({ id, state: 'live', status: cluster.status(id), report: null })),
      request: key === undefined ? undefined : { client: 'c0', f: 'get', key, value: null },
    })
  return { cluster, draw }
}

describe('the preference list of a key', () => {
  it('has the hints of that key, and of no other', () => {
    const { cluster, draw } = pictured({ panel: 'hints' })
    const keys = [cluster.keyFor(['n1', 'n2', 'n3', 'n4']), cluster.keyFor(['n1', 'n4', 'n5', 'n2'])]
    cluster.kill('n1')
    for (const key of keys) cluster.put('n3', key, 'tea', { w: 3 })
    const holdersOf = (key: string) => draw(key).panels[0].rows.flatMap(({ label, items }) => (items.length > 1 ? label : []))
    expect([...keys, 'never'].map(holdersOf)).toEqual([['n4'], ['n2'], []])
    expect(keys.map((key) => cluster.live().filter((id) => cluster.peek(id, key).hinted !== null))).toEqual([['n4'], ['n2']])
  })

  it('has a note at a node with more hints than its status lists', () => {
    const { cluster, draw } = pictured({ panel: 'hints' }, { nodes: 4 })
    cluster.kill('n1')
    const keys = Array.from({ length: 200 }, (_, at) => `k${at}`)
    cluster.putAll('n2', keys, () => 'tea', { w: 3 })
    const crowded = cluster.live().filter((id) => cluster.status(id).hints.n1 > cluster.status(id).hintedKeys.length)
    const noted = draw('never').panels[0].rows.flatMap(({ label, note }) => (note === undefined ? [] : label))
    expect(crowded).not.toEqual([])
    expect(noted.sort()).toEqual(crowded)
  })
})
