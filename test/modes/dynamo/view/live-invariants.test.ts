/** Tests the live view of a Dynamo cluster: its invariants, a node's status row, and the ring. */
import { describe, expect, test } from 'vitest'
import { dynamo } from '../../../../src/modes/dynamo/mode.ts'
import type { DynamoStatus } from '../../../../src/modes/dynamo/view/inspect-reply-types.ts'
import { DynamoLiveInvariants } from '../../../../src/modes/dynamo/view/live-invariants.ts'
import type { InvariantRow } from '../../../../src/protocol/display-types.ts'
import type { NodeView, Settings } from '../../../../src/protocol/mode.ts'
import { DynamoCluster } from '../support/dynamo-cluster.ts'

const STATUS: DynamoStatus = {
  id: 'n1',
  life: 1,
  isMember: true,
  departure: null,
  members: ['n1', 'n2', 'n3'],
  history: 'n1 n2 n3',
  mapDigest: 'aaaa1111',
  doubled: 0,
  keys: 4,
  partitions: 3,
  hints: {},
  down: [],
  incoming: 0,
  outgoing: 0,
  repairs: { hint: 2 },
  unsynced: 0,
  siblings: 1,
  dropped: {},
  counters: {},
}
const SETTINGS: Settings = Object.fromEntries(dynamo.settings.map(({ name, defaultValue: fallback }) => [name, fallback]))

function view(id: string, more: Partial<DynamoStatus> = {}): NodeView {
  return { id, state: 'live', status: { ...STATUS, id, ...more }, statusAgeMs: 0 }
}

function rowsAfter(...looks: readonly (readonly NodeView[])[]): ReadonlyMap<string, InvariantRow> {
  const watch = new DynamoLiveInvariants()
  for (const nodes of looks) watch.checkStatuses(nodes)
  return new Map(watch.rows().map((row) => [row.name, row]))
}

describe('live invariants', () => {
  test('are undecided before any node reports a status, and hold on a correct cluster', () => {
    expect([...rowsAfter([]).values()].map(({ holds }) => holds)).toEqual([null, null, null, null, null])
    const sound = [view('n1', { hints: { n3: 2 } }), view('n2', { down: ['n3'] })]
    const later = [view('n1', { history: 'n1 n2 n3 +n4.1.n1', mapDigest: 'bbbb2222', repairs: { hint: 3, merkle: 1 } }), ...sound.slice(1)]
    expect([...rowsAfter(sound, later).values()].map(({ holds }) => holds)).toEqual([true, true, true, true, true])
    expect([...rowsAfter(sound, [view('n1'), view('n2')]).values()].map(({ holds }) => holds)).toEqual([true, true, true, true, true])
  })

  test.each([
    ['nodes forget no member of the ring', [view('n1', { history: 'n1 n3', mapDigest: 'cccc' })], 'n1 forgot the membership change n2'],
    [
      'same membership, same ring',
      [view('n1'), view('n2', { mapDigest: 'bbbb2222' })],
      'n2 has a different ring (hash bbbb) than other nodes (hash aaaa), although they know the same membership changes',
    ],
    [
      'same membership, same ring',
      [view('n1'), view('n2', { history: 'n1 n2' })],
      'n2 has the same ring (hash aaaa) as other nodes, although it knows different membership changes',
    ],
    ['replicas are different nodes', [view('n1', { doubled: 2 })], 'n1 lists a node twice among the replicas of 2 key ranges'],
    ['a node keeps hints only for others', [view('n1', { hints: { n1: 1 } })], 'n1 keeps 1 hint for itself'],
    ['a node keeps hints only for others', [view('n1', { down: ['n1'] })], 'n1 wrongly lists itself among the nodes that are down'],
    ['counters never go back', [view('n1', { repairs: {} })], 'n1 counted 2 repairs of the kind "hint" earlier, but now counts only 0'],
    ['counters never go back', [view('n1', { life: 0 })], 'n1 lowered its incarnation number (which counts its starts) from 1 to 0'],
  ] as const)('%s: is the only invariant violated, and stays violated', (name, nodes, why) => {
    const red = [...rowsAfter([view('n1')], nodes, [view('n1')]).values()].filter(({ holds }) => holds === false)
    expect(red).toMatchObject([{ name, holds: false, why }])
  })

  test('a new incarnation may know fewer members and reset its counters', () => {
    const after = rowsAfter([view('n1')], [view('n1', { life: 2, history: '', mapDigest: 'none', repairs: {} })])
    expect(after.get('nodes forget no member of the ring')?.holds).not.toBe(false)
    expect(after.get('counters never go back')?.holds).not.toBe(false)
  })

  test('differing ring maps are not a violation', () => {
    const differ = [view('n1'), view('n2', { mapDigest: 'bbbb2222', history: 'n1 n2' })]
    expect([...rowsAfter(differ).values()].filter(({ holds }) => holds === false)).toEqual([])
  })
})

describe('on a cluster', () => {
  const redOn = (bug: string): readonly (readonly [string, string])[] => {
    const cluster = new DynamoCluster({ nodes: 5, bug })
    const watch = new DynamoLiveInvariants()
    for (let look = 0; look < 4; look++) {
      cluster.wait(250)
      watch.checkStatuses(cluster.ids.map((id): NodeView => ({ id, state: 'live', status: cluster.status(id), statusAgeMs: 0 })))
    }
    return watch.rows().flatMap(({ name, holds, why }) => (holds === false ? [[name, why] as const] : []))
  }

  test('bug same-node-replicas is detected at once as a duplicate in a preference list', () => {
    expect(redOn('same-node-replicas')).toMatchObject([
      ['replicas are different nodes', expect.stringMatching(/^n1 lists a node twice among the replicas of \d+ key ranges?$/)],
    ])
    expect(redOn('none')).toEqual([])
  })
})

describe("a node's status row", () => {
  const roleOf = (more: Partial<DynamoStatus>): string | null | undefined =>
    dynamo.display?.statusRow?.(view('n1', more), [], SETTINGS).role

  test("derives the node's role in the ring from its own status", () => {
    expect(roleOf({})).toBe('member')
    expect(roleOf({ incoming: 3, history: 'n2 n3 +n1.4.n2' })).toBe('joining')
    expect(roleOf({ incoming: 3, history: 'n1 n2 n3 -n4.4.n2' })).toBe('fetching')
    expect(roleOf({ isMember: false, outgoing: 2 })).toBe('leaving')
    expect(roleOf({ isMember: false, keys: 0 })).toBe('left')
    expect(roleOf({ isMember: false, keys: 0, history: '' })).toBe('outside')
    expect(dynamo.display?.statusRow?.({ ...view('n1'), state: 'asleep' }, [], SETTINGS)).toMatchObject({ role: null, weight: 'none' })
    expect(
      dynamo.display?.statusRow?.({ id: 'b0', state: 'live', status: { role: 'balancer' }, statusAgeMs: 0 }, [], SETTINGS),
    ).toMatchObject({
      role: 'balancer',
      facts: [],
    })
  })

  test('has the same columns whether or not the node reports a status', () => {
    const silent = dynamo.display?.statusRow?.(
      { id: 'n1', state: 'dead', status: null, statusAgeMs: Number.POSITIVE_INFINITY },
      [],
      SETTINGS,
    )
    const speaking = dynamo.display?.statusRow?.(view('n1', { hints: { n2: 1, n3: 2 } }), [], SETTINGS)
    expect(silent?.facts.map(({ name }) => name)).toEqual(speaking?.facts.map(({ name }) => name))
    expect(speaking?.facts.find(({ name }) => name === 'hints')).toEqual({ name: 'hints', value: '3', warn: true })
    expect(speaking?.facts.find(({ name }) => name === 'repairs')).toMatchObject({ value: 'hint 2' })
  })
})

test('the ring layout gives each partition an owner and each member its share, and is absent without any status', () => {
  const settings = { ...SETTINGS, strategy: '3', partitions: '64' }
  const ring = dynamo.display?.ringLayout?.([view('n1'), view('n2'), view('n3')], settings)
  expect(ring?.nodes).toEqual(['n1', 'n2', 'n3'])
  expect(ring?.owners).toHaveLength(64)
  for (const node of [0, 1, 2]) expect(ring?.owners.filter((owner) => owner === node).length).toBeGreaterThanOrEqual(21)
  expect(dynamo.display?.ringLayout?.([{ ...view('n1'), state: 'dead' }], settings)).toBeNull()
})
