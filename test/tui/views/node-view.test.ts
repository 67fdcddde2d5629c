import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Scene } from '../../../src/events/scene/scene.ts'
import type { NodeDetails } from '../../../src/lab/node-details-types.ts'
import type { Area } from '../../../src/tui/screen/types.ts'
import { rowWidth, type StyledRow } from '../../../src/tui/style/styled-text.ts'
import { lastEventsOf } from '../../../src/tui/views/node/node-events.ts'
import { nodeSheet } from '../../../src/tui/views/node/node-view.ts'
import { sheetView } from '../../../src/tui/views/scrollable-view-layout.ts'
import { anyScene, raft, unicode } from './scene-fixtures.ts'

const SMALL: Area = { columns: 80, rows: 16 }
const LARGE: Area = { columns: 140, rows: 35 }
const DETAILS: NodeDetails = {
  id: 'n1',
  lie: 'censor=c1',
  sections: [{ name: 'keys', command: null, heading: 'key value', lines: ['city Oslo'] }],
}

function rowsOf(scene: Scene, node: string, area: Area, details: NodeDetails | null = DETAILS): readonly StyledRow[] {
  const view = sheetView({ digit: '', name: 'node', help: '', begins: 'top', sheet: (request) => nodeSheet(details, request) })
  return view.rows(scene, { scroll: 0, filter: '', node }, area, unicode)
}

const textOf = (rows: readonly StyledRow[]): string => rows.map((row) => row.map(({ text }) => text).join('')).join('\n')

const scene = raft(3, {
  impairedLinks: [
    { from: 'n1', to: 'n2', cut: false, words: '50 ms' },
    { from: 'n2', to: 'n3', cut: false, words: '70 ms' },
  ],
  events: [
    { time: 1, type: 'node', node: 'n1', text: 'own-event' },
    { time: 2, type: 'node', node: 'n12', text: 'n12 started' },
    { time: 4, type: 'node', node: 'n2', text: 'n2 suspects n1' },
  ],
  marks: [
    { atNs: 3, kind: 'fault', text: 'isolate n1' },
    { atNs: 5, kind: 'undone', text: 'restart n2' },
    { atNs: 6, kind: 'undone', text: 'heal' },
  ],
  copies: { key: 'town', readsFrom: 'leader', held: [['n1', 'Bergen']] },
})

test.each([SMALL, LARGE])('shows the data, faults and events of the node at %j', (area) => {
  const text = textOf(rowsOf(scene, 'n1', area))
  for (const part of ['city Oslo', 'censor=c1', '50 ms', 'suspects']) expect(text).toContain(part)
  expect(text).not.toContain('70 ms')
})

test('never shows the data of the node that was selected before', () => {
  expect(textOf(rowsOf(scene, 'n2', SMALL))).not.toMatch(/Oslo|censor/)
})

test("shows the scene's sample of the data in a host that cannot ask the node", () => {
  expect(textOf(rowsOf(scene, 'n1', SMALL, null))).toMatch(/town +Bergen/)
})

test("a node's events include reports about it, its faults, and repairs of all nodes", () => {
  const timesOf = (limit: number): number[] => lastEventsOf('n1', scene, null, limit).map(({ time }) => time)
  expect([timesOf(10), timesOf(2)]).toEqual([
    [1, 3, 4, 6],
    [4, 6],
  ])
})

test('never exceeds its area', async () => {
  const anyArea = fc.record({ columns: fc.integer({ min: 1, max: 220 }), rows: fc.integer({ min: 1, max: 60 }) })
  await fc.assert(
    fc.property(anyScene, anyArea, (arbitrary, area) => {
      const rows = rowsOf(arbitrary, 'n1', area)
      expect(rows.length).toBeLessThanOrEqual(area.rows)
      for (const row of rows) expect(rowWidth(row)).toBeLessThanOrEqual(area.columns)
    }),
    { numRuns: 30 },
  )
})
