/** Tests the picture's geometry, and what it takes from a scene for the logs, the ring and the captions. */
import { describe, expect, it } from 'vitest'
import { between, distance, overlap } from '../../../src/browser-lab/ui/picture/geometry.ts'
import { ellipseSeating } from '../../../src/browser-lab/ui/picture/layout/ellipse-seats.ts'
import { frameOf } from '../../../src/browser-lab/ui/picture/layout/frame.ts'
import { routeOf } from '../../../src/browser-lab/ui/picture/layout/routes.ts'
import type { Seating } from '../../../src/browser-lab/ui/picture/layout/seats.ts'
import { followFlights } from '../../../src/browser-lab/ui/picture/motion/flights.ts'
import { marksOf } from '../../../src/browser-lab/ui/picture/motion/message-marks.ts'
import { isStaleLeader } from '../../../src/browser-lab/ui/picture/node-look.ts'
import { cellOf, windowOf } from '../../../src/browser-lab/ui/picture/panel/log-window.ts'
import { bordersOf, stretchOf, walkOf } from '../../../src/browser-lab/ui/picture/panel/ring-walk.ts'
import type { LogStrip } from '../../../src/protocol/display-types.ts'
import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'
import { MS, message, node, scene } from './scenes.ts'

function seat(count: number, width = 720, height = 560, kind: 'logs' | 'drawn' = 'logs'): Seating {
  const { stage, em } = frameOf({ width, height }, kind, count + 1)
  return ellipseSeating({ processes: nodeIds(count), groups: [], clients: ['c0', 'c1'] }, stage, em)
}

describe('seats', () => {
  it.each([
    [360, 420],
    [720, 560],
    [1900, 850],
  ])('keeps 1 to 16 nodes and their clients apart and inside %i × %i pixels', (width, height) => {
    for (const kind of ['logs', 'drawn'] as const) {
      for (let count = 1; count <= 16; count++) {
        const { processes, clients, size } = seat(count, width, height, kind)
        const discs = [...processes.values(), ...clients.values()]
        const outside = discs.filter(({ x, y, radius }) => Math.min(x, y, size.width - x, size.height - y) < radius)
        const touching = discs.filter((a) => discs.some((b) => a !== b && distance(a, b) < a.radius + b.radius))
        expect({ kind, count, outside, touching }).toEqual({ kind, count, outside: [], touching: [] })
      }
    }
  })

  it('splits no group at the gap for the clients', () => {
    const groups = [nodeIds(3), ['n4', 'n5', 'n6'], ['n7', 'n8', 'n9']]
    const { processes } = ellipseSeating({ processes: [...nodeIds(9), 'v0'], groups, clients: ['c0'] }, { width: 600, height: 500 }, 15)
    expect([...processes.keys()].join(' ')).toBe('n7 n8 n9 v0 n1 n2 n3 n4 n5 n6')
  })

  it('gives a cut one place for both directions, and crossing links different places', () => {
    const seating = seat(6)
    const placeOf = (from: string, to: string) => {
      const route = routeOf(seating, from, to)
      if (route === null) throw new Error('no route')
      return between(route.start, route.end, route.cutAt)
    }
    expect(distance(placeOf('n1', 'n4'), placeOf('n4', 'n1'))).toBeCloseTo(0)
    expect(distance(placeOf('n1', 'n4'), placeOf('n2', 'n5'))).toBeGreaterThan(seating.em)
  })
})

describe('message marks', () => {
  const broadcast = ['n2', 'n3', 'n4', 'n5'].map((to, at) => message('n1', to, 0, { number: at + 1 }))
  const flights = followFlights([], broadcast, [], 0)

  it.each([0, 2, 10, 19])('piles up no labels after %i ms', (ms) => {
    const labels = marksOf(flights, ms * MS, seat(5), false).flatMap(({ label }) => label ?? [])
    expect(labels.length).toBeGreaterThan(0)
    expect(labels.filter((a) => labels.some((b) => a !== b && overlap(a, b)))).toEqual([])
  })

  it('stand still with reduced motion', () => {
    const placesAt = (ms: number, isStill: boolean) => marksOf(flights, ms * MS, seat(5), isStill).map(({ at }) => at)
    expect(placesAt(2, true)).toEqual(placesAt(15, true))
    expect(placesAt(2, false)).not.toEqual(placesAt(15, false))
  })
})

describe('data', () => {
  const strip: LogStrip = {
    from: 8,
    runs: [
      [1, 2],
      [3, 1],
    ],
    last: 10,
    commit: 9,
  }

  it('shows the end of a log, with terms, commitment and overwritten entries', () => {
    const cells = windowOf([strip], 5).map((index) => cellOf(strip, { atNs: 0, from: 10, to: 11 }, index))
    expect(cells.map(Object.values)).toEqual([
      [7, 'earlier', null, false],
      [8, 'committed', 1, false],
      [9, 'committed', 1, false],
      [10, 'uncommitted', 3, true],
      [11, 'empty', null, true],
    ])
  })

  it("keeps the committed entries in sight beside a stale leader's long tail", () => {
    expect(windowOf([strip, { ...strip, last: 40, commit: 7 }], 6)).toEqual([6, 7, 8, 9, 10, 11])
  })

  it('calls a leader stale only beside a later one of the same log', () => {
    const leader = (id: string, term: number, name: string) =>
      node(id, { weight: 'lead', facts: [{ name: 'term', value: String(term) }], strip: { ...strip, name } })
    const nodes = [leader('n1', 1, 'g1'), leader('n2', 2, 'g1'), leader('n4', 1, 'g2')]
    expect(nodes.map((each) => isStaleLeader(each, scene({ nodes })))).toEqual([true, false, false])
  })

  it("walks clockwise from a key's partition, past the end of the ring", () => {
    const ring = { nodes: nodeIds(3), owners: [1, 2, 0, 0] }
    const placement = { key: 'k', homes: ['n1', 'n2'], fallbacks: ['n3'] }
    expect(walkOf(ring, { ...placement, partition: 2 }).map(Object.values)).toEqual([
      ['n1', 2, false],
      ['n2', 0, false],
      ['n3', 1, true],
    ])
    expect(walkOf(ring, placement)).toEqual([])
    expect(stretchOf(ring, { ...placement, partition: 2 }).map(({ role }) => role)).toEqual(['replica', 'skipped', 'replica', 'fallback'])
  })
})

it('gives each range of the ring its own width', () => {
  expect(bordersOf({ owners: [0, 1], widths: [0.25, 0.75] })).toEqual([0, 0.25, 1])
  expect(bordersOf({ owners: [0, 1] })).toEqual([0, 0.5, 1])
})
