/** Tests the topology diagram: the nodes on each side of a partition, each side's leader, and what a client would get there. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Scene } from '../../../src/events/scene/scene.ts'
import { LinkFaultSampler } from '../../../src/lab/run/sampling/link-fault-sampler.ts'
import { NetworkPlan } from '../../../src/network/fault-plan.ts'
import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'
import { topologyRows } from '../../../src/tui/panes/topology/topology-diagram.ts'
import { rowWidth } from '../../../src/tui/style/styled-text.ts'
import { healthyScene, liveNode } from '../fake-lab.ts'

interface Case {
  readonly nodes?: number
  readonly leads?: readonly string[]
  readonly helpers?: readonly string[]
  readonly cut?: (plan: NetworkPlan) => void
  readonly more?: Partial<Scene>
}

/** Builds a scene in which, by default, every node answers and has the value Oslo for `city`. */
function sceneOf({ nodes = 5, leads = ['n2'], helpers = [], cut, more }: Case): Scene {
  const plan = new NetworkPlan()
  const ids = [...nodeIds(nodes), ...helpers]
  for (const id of ids) plan.addEndpoint(id)
  cut?.(plan)
  return {
    ...healthyScene,
    nodes: ids.map((id) => liveNode(id, { leads: leads.includes(id) })),
    impairedLinks: new LinkFaultSampler().sample(plan)?.bent ?? [],
    copies: { key: 'city', readsFrom: 'lead', held: nodeIds(nodes).map((id) => [id, 'Oslo'] as const) },
    answering: nodeIds(nodes),
    ...more,
  }
}

function drawn(given: Case, columns = 60, rows = 2, ascii = false): readonly string[] {
  const all = topologyRows(sceneOf(given), { columns, rows }, { colour: false, ascii })
  for (const row of all) expect(rowWidth(row)).toBeLessThanOrEqual(columns)
  expect(all.length).toBeLessThanOrEqual(rows)
  return all.map((row) => row.map(({ text }) => text).join(''))
}

const halves = (plan: NetworkPlan): void => plan.partitionAs('halves', nodeIds(5))

test('draws one box for a connected cluster, and two with a gap after a partition', () => {
  expect(drawn({})).toEqual([
    '╭ ● n1  ★ n2  ● n3  ● n4  ● n5 ────────────────────────────╮',
    '╰ get city → Oslo ─────────────────────────────────────────╯',
  ])
  expect(drawn({ cut: halves, more: { answering: ['n1', 'n2', 'n3'] } })).toEqual([
    '╭ ● n1  ★ n2  ● n3 ────────╮ ✗ ╭ ● n4  ● n5 ──────────────╮',
    '╰ get city → Oslo ─────────╯   ╰ get city → no answer ────╯',
  ])
  expect(drawn({ cut: halves, more: { answering: ['n1', 'n2', 'n3'] } }, 60, 2, true)).toEqual([
    '+ o n1  * n2  o n3 --------+ x + o n4  o n5 --------------+',
    '+ get city -> Oslo --------+   + get city -> no answer ---+',
  ])
})

test('shows a split brain as two leaders with different answers', () => {
  const held = [
    ['n1', 'Ann'],
    ['n2', 'Bob'],
    ['n3', 'Bob'],
  ] as const
  const cut = (plan: NetworkPlan): void => plan.partition([['n1'], ['n2', 'n3']])
  const rows = drawn({ nodes: 3, leads: ['n1', 'n2'], cut, more: { copies: { key: 'seat', readsFrom: 'lead', held } } })
  expect(rows[1]).toMatch(/get seat → Ann .* get seat → Bob/)
})

test('with more rows, shows the leader and the replica values of an unavailable key', () => {
  const rows = drawn({ cut: halves, more: { answering: ['n1', 'n2', 'n3'] } }, 60, 6)
  expect(rows.join('\n')).toMatch(/leader n2 .*no leader/)
  expect(rows.join('\n')).toContain('copies of city: Oslo')
})

test('an arrow shows the open direction of a one-way partition', () => {
  const cut = (plan: NetworkPlan): void => plan.cut(['n1', 'n2'], ['n3', 'n4', 'n5'], true)
  expect(drawn({ leads: ['n3'], cut })[0]).toBe('╭ ● n1  ● n2 ──────────────╮ ← ╭ ★ n3  ● n4  ● n5 ────────╮')
})

test('a partly connected node is linked only to those it reaches, and nodes that do not answer are named', () => {
  const bridge = (plan: NetworkPlan): void => plan.partitionAs('bridge', nodeIds(5))
  expect(drawn({ leads: ['n1'], cut: bridge, more: { answering: ['n1', 'n2', 'n3'] } })).toEqual([
    '╭ ★ n1  ● n2 ─ ● n3 ─ ● n4  ● n5 ──────────────────────────╮',
    '╰ get city → Oslo, not through n4 n5 ──────────────────────╯',
  ])
  const ring = (plan: NetworkPlan): void => plan.partitionAs('ring', nodeIds(5))
  expect(drawn({ cut: ring })[0]).toContain('● n1 ─ ★ n2 ─ ● n3 ─ ● n4 ─ ● n5 ─ n1')
  const wide = (plan: NetworkPlan): void => plan.partitionAs('ring', nodeIds(7))
  expect(drawn({ nodes: 7, cut: wide }, 60, 5).join('\n')).toContain('n1 ✗ n4, 6 more; see view 3')
})

describe("the client's view", () => {
  const told = (more: Partial<Scene>): string => drawn({ more })[1] ?? ''

  test('before any key is used, shows whether clients get answers', () => {
    expect(told({ copies: null })).toContain('clients get answers')
    expect(told({ copies: null, answering: [] })).toContain('clients get no answer')
  })

  test('dead nodes are not shown as answering, even if they answered last', () => {
    const dead = (ids: readonly string[]) =>
      healthyScene.nodes.map((node) => (ids.includes(node.id) ? ({ ...node, state: 'dead', weight: 'none' } as const) : node))
    expect(told({ copies: null, settling: true, nodes: dead(nodeIds(5)) })).toContain('clients get no answer')
    const leaderless = { settling: true, nodes: dead(['n4']) }
    expect(told({ ...leaderless, copies: null })).toContain('do clients get answers? asking…')
    expect(told(leaderless)).toContain('get city → asking…')
    expect(told({ copies: null, settling: true, nodes: dead(['n1']) })).toContain('clients get answers')
  })

  test('just after a partition, availability is shown as unknown on both sides', () => {
    const rows = drawn({ cut: halves, more: { copies: null, settling: true } }, 80)
    expect(rows[1]).toMatch(/asking….*asking…/)
  })

  test('shows nothing when availability is unknown, as in recordings of earlier versions', () => {
    expect(told({ copies: null, answering: null })).toMatch(/^╰─+╯$/)
  })

  test('when any server serves reads, lists every possible result', () => {
    const held = [
      ['n1', 'Oslo'],
      ['n3', null],
    ] as const
    expect(told({ copies: { key: 'city', readsFrom: 'one', held } })).toContain('get city → Oslo or none')
  })

  test('when a read combines several replicas, shows what the replicas hold', () => {
    const copies = { key: 'cart', readsFrom: 'several', held: [['n1', 'eggs | milk']] } as const
    expect(told({ copies })).toContain('copies of cart: eggs | milk on n1')
    const held = [
      ['n1', 'eggs'],
      ['n2', null],
      ['n3', 'eggs'],
      ['n4', 'milk'],
      ['n5', null],
    ] as const
    expect(told({ copies: { ...copies, held } })).toContain('copies of cart: eggs on n1 n3, milk on n4')
    expect(drawn({ more: { copies: { ...copies, held } } }, 36)[1]).toContain('copies of cart: eggs or milk')
    expect(told({ copies, answering: [] })).toContain('get cart → no answer')
  })

  test("a side without the key's group shows no answer for it, although other keys are served", () => {
    const cut = (plan: NetworkPlan): void =>
      plan.partition([
        ['n1', 'n2', 'n3'],
        ['n4', 'n5', 'n6'],
      ])
    const held = ['n1', 'n2', 'n3'].map((id) => [id, 'Oslo'] as const)
    const copies = { key: 'city', readsFrom: 'lead', held } as const
    const rows = drawn({ nodes: 6, leads: ['n2', 'n6'], cut, more: { copies, facts: [] } }, 70, 4)
    expect(rows.join('\n')).toContain('no node here stores city')
    expect(rows.at(-1)).toMatch(/get city → Oslo .*get city → no answer/)
  })
})

test('an auxiliary node is drawn on its side, or listed as reaching both', () => {
  const cut = (plan: NetworkPlan): void =>
    plan.partition([
      ['n1', 'v0'],
      ['n2', 'n3'],
    ])
  const rows = drawn({ nodes: 3, helpers: ['v0', 'v1'], cut }, 60, 4)
  expect(rows[0]).toContain('● n1  ● v0')
  expect(rows.at(-1)).toContain('v1 reaches both sides')
})

test('clients behind a balancer that reaches both sides get answers from both', () => {
  const more = { copies: null, facts: [], answering: ['b0'] }
  const balanced = (cut: (plan: NetworkPlan) => void) => drawn({ nodes: 4, leads: [], helpers: ['b0'], cut, more }, 70)[1]
  expect(balanced((plan) => plan.partitionAs('halves', nodeIds(4)))).toMatch(/clients get answers .*clients get answers/)
  expect(
    balanced((plan) =>
      plan.partition([
        ['n1', 'b0'],
        ['n2', 'n3', 'n4'],
      ]),
    ),
  ).toMatch(/clients get answers .*clients get no answer/)
})

test('a balancer in front of dead servers gives clients no answer', () => {
  const nodes = [...nodeIds(3).map((id) => ({ ...liveNode(id), state: 'dead' as const })), liveNode('b0')]
  expect(drawn({ more: { nodes, copies: null, facts: [], answering: ['b0'] } })[1]).toContain('clients get no answer')
})

test('dead and sleeping nodes keep their position and show their symbols', () => {
  const nodes = healthyScene.nodes.map(
    (node) => ({ ...node, state: node.id === 'n1' ? 'dead' : node.id === 'n3' ? 'asleep' : 'live' }) as const,
  )
  expect(drawn({ more: { nodes, answering: ['n2', 'n4', 'n5'] } })[0]).toContain('✗ n1  ● n2  z n3  ★ n4  ● n5')
})

test('100 nodes are one symbol each in two boxes; 100 isolated sides are shown as a count', () => {
  const nodes = 100
  const cut = (plan: NetworkPlan): void => plan.partitionAs('halves', nodeIds(nodes))
  expect(drawn({ nodes, cut })[0]).toMatch(/50 servers {2}★ n2 .*50 servers/)
  const roomy = drawn({ nodes, cut }, 60, 6).join('\n')
  expect(roomy.match(/●/g)).toHaveLength(99)
  const alone = (plan: NetworkPlan): void => plan.isolate(nodeIds(nodes))
  expect(drawn({ nodes, cut: alone }, 60, 4).at(-1)).toContain('and 97 more sides')
})

test('every row fits for any set of cut links', async () => {
  const ids = nodeIds(8)
  const pair = fc.tuple(fc.constantFrom(...ids), fc.constantFrom(...ids), fc.boolean()).filter(([a, b]) => a !== b)
  await fc.assert(
    fc.property(
      fc.array(pair, { maxLength: 30 }),
      fc.integer({ min: 13, max: 120 }),
      fc.integer({ min: 1, max: 12 }),
      (cuts, columns, rows) => {
        const cut = (plan: NetworkPlan): void => {
          for (const [a, b, oneWay] of cuts) plan.cut([a], [b], oneWay)
        }
        drawn({ nodes: 8, cut, more: { answering: ['n2', 'n5'] } }, columns, rows)
      },
    ),
    { numRuns: 60 },
  )
})
