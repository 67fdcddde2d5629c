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

describe('the Merkle trees', () => {
  function withMissedWrite() {
    const { cluster, draw } = pictured({ panel: 'trees', 'hinted-handoff': 'off', 'anti-entropy-every': '1s' }, { nodes: 3 })
    cluster.putAll('n2', ['a', 'b', 'c'], () => 'tea', { w: 3 })
    cluster.kill('n1')
    cluster.put('n2', 'city', 'Oslo')
    // The coordinator must have given up sending the write to n1.
    cluster.wait(5_000)
    cluster.start('n1')
    cluster.wait(100)
    const marked = () => draw().panels[0].rows.flatMap(({ label, items }) => items.flatMap(({ style }) => (style === 'bad' ? label : [])))
    return { cluster, draw, marked }
  }

  function repair(cluster: DynamoCluster): void {
    cluster.set('anti-entropy', 'on')
    cluster.eventually('the city is repaired', () => cluster.converged())
  }

  it('mark a root only while it differs, among more trees than the panel has columns', () => {
    const { cluster, draw, marked } = withMissedWrite()
    expect(marked()).toEqual(['n1'])
    repair(cluster)
    const [first, ...others] = draw().panels[0].rows.map(({ items }) => items)
    expect(others).toEqual([first, first])
    expect(marked()).toEqual([])
  })

  it('have every hash that the walk compared, and its path leads through the real hashes to the key', () => {
    const { cluster, draw } = withMissedWrite()
    const partition = String(cluster.ring().partitionOf('city'))
    const childrenAt = (paths: string) => cluster.inspect('n2', { what: 'mode', about: 'children', args: { partition, paths } }).answers[0]
    repair(cluster)
    const { tree } = draw().panels[1]
    let [parent, path] = [tree[0], '']
    for (const count of [16, 16, 4]) {
      const children = tree.filter((vertex) => vertex.parent === parent.id)
      const at = children.findIndex(({ item }) => item.style === 'bad')
      expect([children.length, children.filter(({ item }) => item.style === 'dim').length]).toEqual([count, count - 1])
      expect(children[at].item.text).toContain(childrenAt(path).hashes[at].slice(0, 4))
      parent = children[at]
      path += at.toString(16)
    }
    expect(childrenAt(path).keys.map(([key]) => key)).toEqual(['city'])
    expect(tree.at(-1)).toMatchObject({ parent: parent.id, item: { text: expect.stringMatching(/city.*n1/) } })
  })
})

it('draws an arrow to each node that gossip has told of a change, from a node that knew it', () => {
  const { cluster, draw } = pictured({ panel: 'maps' })
  const told = () => draw().arrows.map(({ to }) => to)
  expect(told()).toEqual([])
  cluster.start('n6', cluster.ids)
  cluster.isolate('n5')
  cluster.request('n6', { type: 'join', seed: 'n1' })
  cluster.eventually('four nodes are told', () => told().length === 4)
  const { arrows, nodes } = draw()
  expect(told()).toEqual(['n1', 'n2', 'n3', 'n4'])
  expect(arrows[0]).toMatchObject({ from: 'n6', to: 'n1' })
  expect(arrows.filter(({ from, to }) => from === to || from === 'n5')).toEqual([])
  expect(cluster.live().filter((id) => nodes[id].holds[0].style === 'warn')).toEqual(['n5'])
})
