import { describe, expect, it } from 'vitest'
import type { Scene } from '../../../src/events/scene/scene.ts'
import { ascii, drawn, raft } from './scene-fixtures.ts'

describe('links', () => {
  const cut = (from: string, to: string) => ({ from, to, cut: true, words: 'cut' })
  const traffic: Scene['traffic'] = {
    type: 'traffic',
    ms: 2000,
    links: [
      ['n1', 'n2', 80, 0],
      ['n2', 'n1', 20, 0],
      ['n1', 'n3', 0, 12],
      ['n3', 'n1', 1, 0],
      ['c0', 'n1', 10_000, 0],
    ],
  }

  it('shows cut, one-way, held and impaired links beside the traffic, and describes them in words', () => {
    const impairedLinks = [
      cut('n1', 'n3'),
      { from: 'n2', to: 'n3', cut: false, held: true, words: 'held' },
      { from: 'n3', to: 'n2', cut: false, words: '50 ms ± 10, 5 % loss' },
    ]
    const scene = raft(3, { impairedLinks, traffic })
    expect(drawn('links', scene, { columns: 80, rows: 20 })).toMatchInlineSnapshot(`
      [
        " links  row sends to column · datagrams a second",
        "            n1         n2         n3         c0",
        " n1          ╲       40 ▁       6 ✗→          ·",
        " n2       10 ▁          ╲         ‖·          ·",
        " n3       <1 ▁         ~·          ╲          ·",
        " c0     5.0k █          ·          ·          ╲",
        "",
        " n1 → n3  cut, this way only",
        " n2 → n3  held",
        " n3 → n2  50 ms ± 10, 5 % loss",
        " ✗ cut, with drop count  ✗→ one way  ‖ held  ~ slow or lossy  ▁▃▆█ traffic",
      ]
    `)
    expect(drawn('links', scene, { columns: 80, rows: 20 }, {}, ascii)).toMatchInlineSnapshot(`
      [
        " links  row sends to column, datagrams a second",
        "            n1         n2         n3         c0",
        " n1          \\       40 .       6 x>          .",
        " n2       10 .          \\         =.          .",
        " n3       <1 .         ~.          \\          .",
        " c0     5.0k @          .          .          \\",
        "",
        " n1 -> n3  cut, this way only",
        " n2 -> n3  held",
        " n3 -> n2  50 ms ~ 10, 5 % loss",
        " x cut, with drop count  x> one way  = held  ~ slow or lossy  .:#@ traffic",
      ]
    `)
  })

  it('a partition is one line, and a one-way cut beside it another', () => {
    const sides = [
      ['n1', 'n2'],
      ['n3', 'n4', 'n5'],
    ] as const
    const across = sides[0].flatMap((a) => sides[1].flatMap((b) => [cut(a, b), cut(b, a)]))
    const rows = drawn('links', raft(5, { impairedLinks: [...across, cut('n1', 'n2')] }), { columns: 80, rows: 30 })
    expect(rows.filter((row) => /[↔→] n/.test(row))).toEqual([' n1 n2 ↔ n3 n4 n5  cut', ' n1 → n2  cut, this way only'])
  })

  it('an impairment on all links within a group is one line', () => {
    const ids = ['n1', 'n2', 'n3', 'n4']
    const impairedLinks = ids.flatMap((from) => ids.filter((to) => to !== from).map((to) => ({ from, to, cut: false, words: '5 % loss' })))
    expect(drawn('links', raft(5, { impairedLinks }), { columns: 80, rows: 30 })).toContain(' n1 n2 n3 n4 among each other  5 % loss')
  })

  it('when space is short, cells keep their symbol and hidden nodes are counted', () => {
    const small = drawn('links', raft(25, { impairedLinks: [cut('n1', 'n3'), cut('n3', 'n1')], traffic }), { columns: 80, rows: 40 })
    expect(small.slice(1, 4)).toMatchInlineSnapshot(`
      [
        "     n1 n2 n3 n4 n5 n6 n7 n8 n9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25",
        " n1   ╲  ▁  ✗  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·",
        " n2   ▁  ╲  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·  ·",
      ]
    `)
    expect(drawn('links', raft(100), { columns: 80, rows: 140 })).toContain(' and 76 more that do not fit')
  })

  it('a cell keeps its symbol when the number does not fit beside it', () => {
    const ids = Array.from({ length: 11 }, (_, i) => `n${i + 2}`)
    const busy = { type: 'traffic' as const, ms: 1_000, links: ids.map((to) => ['n1', to, 1_500, 240] as const) }
    const slow = { from: 'n1', to: 'n4', cut: false, words: '50 ms' }
    const rows = drawn('links', raft(12, { impairedLinks: [cut('n1', 'n2'), slow], traffic: busy }), { columns: 80, rows: 40 })
    expect(rows[2]).toMatch(/^ n1 +╲ +✗→ +█ +~█ /)
    expect(rows[2]).not.toContain('…')
  })

  it('shows five servers in the seven rows below a lesson, and the legend only where there is room', () => {
    expect(drawn('links', raft(5), { columns: 80, rows: 7 }).at(-1)).toMatch(/^ n5 /)
    expect(drawn('links', raft(5), { columns: 80, rows: 8 }).at(-1)).toContain('cut')
  })

  it('says when traffic is shown only for the busiest links', () => {
    const links = Array.from({ length: 400 }, (_, i) => ['n1', `n${i + 2}`, 1, 0] as const)
    const title = (left: number) =>
      drawn('links', raft(3, { traffic: { type: 'traffic', ms: 1_000, links, left } }), { columns: 80, rows: 20 })[0]
    expect(title(200)).toContain('traffic of the busiest 400 of 600 links')
    expect(title(0)).not.toContain('busiest')
  })
})
