import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { emptyScene } from '../../../src/events/scene/scene.ts'
import { rowWidth } from '../../../src/tui/style/styled-text.ts'
import { views } from '../../../src/tui/views/registry.ts'
import { quickOr } from '../../quick-tier.ts'
import { anyScene, ascii, drawn, raft, unicode } from './scene-fixtures.ts'

const area = fc.record({ columns: fc.integer({ min: 1, max: 220 }), rows: fc.integer({ min: 1, max: 60 }) })
const state = fc.record({
  scroll: fc.integer({ min: -3, max: 90 }),
  filter: fc.constantFrom('', '', 'vote', '/', 'n3 !append', '!', 'nothing has this'),
  node: fc.option(fc.constantFrom('n1', 'n7', 'x')),
})

describe('every view', () => {
  it('has a unique digit', () => {
    expect(views.map(({ digit, name }) => `${digit} ${name}`)).toEqual([
      '2 messages',
      '3 links',
      '4 ring or log',
      '5 events',
      '6 invariants',
    ])
  })

  it('never exceeds its area for any scene, and never scrolls out of sight', async () => {
    await fc.assert(
      fc.property(anyScene, state, area, fc.boolean(), (scene, typed, size, twin) => {
        const style = twin ? ascii : unicode
        for (const view of views) {
          const rows = view.rows(scene, typed, size, style)
          expect(rows.length).toBeLessThanOrEqual(size.rows)
          for (const row of rows) expect(rowWidth(row)).toBeLessThanOrEqual(size.columns)
          const extent = view.extent(scene, typed, size, style)
          const furthest = view.rows(scene, { ...typed, scroll: extent }, size, style)
          expect(view.rows(scene, { ...typed, scroll: extent + 50 }, size, style)).toEqual(furthest)
        }
      }),
      { numRuns: quickOr(10, 100) },
    )
  })

  it('shows an empty-state message before the first event and without nodes', () => {
    for (const scene of [emptyScene('raft', []), emptyScene('dynamo', ['n1', 'n2', 'n3'])]) {
      const said = views.map(({ name }) => drawn(name, scene, { columns: 80, rows: 20 }).join(' '))
      expect(said[0]).toContain('no messages yet')
      expect(said[1]).toContain('all links work normally')
      expect(said[2]).toContain('no node has reported its data yet')
      expect(said[3]).toContain('no events yet')
      expect(said[4]).toContain('no rules checked yet')
    }
  })

  it('renders with 100 nodes and with one', () => {
    for (const scene of [raft(100), raft(1)]) {
      for (const { name } of views) expect(drawn(name, scene, { columns: 80, rows: 24 }).length).toBeGreaterThan(1)
    }
  })

  it('uses only ASCII in ASCII mode', () => {
    const unknown = raft(3).nodes.map((node) => ({ ...node, facts: [{ name: 'keys', value: '–' }] }))
    const scene = raft(3, {
      nodes: unknown,
      messages: [[[1_000_000, 'n1', 'n2', 'vote', 'cut', 0]]],
      impairedLinks: [
        { from: 'n1', to: 'n2', cut: true, words: 'cut' },
        { from: 'n2', to: 'n3', cut: false, words: '50 ms ± 10' },
      ],
      invariants: [null, true, false].map((holds) => ({ name: 'a · b', holds, why: '2 × 3 …' })),
    })
    const ring = { nodes: ['n1', 'n2', 'n3'], owners: [0, 1, 2, 1] }
    for (const one of [scene, { ...scene, ring }]) {
      for (const { name } of views)
        for (const row of drawn(name, one, { columns: 100, rows: 30 }, {}, ascii)) expect(row).toMatch(/^[ -~]*$/)
    }
  })
})
