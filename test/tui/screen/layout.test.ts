import { describe, expect, it } from 'vitest'
import { screenLayout } from '../../../src/tui/screen/layout.ts'
import { everyNth } from '../../quick-tier.ts'

const sizes = [20, 40, 80, 109, 110, 120, 200, 300].flatMap((columns) =>
  [1, 2, 5, 8, 12, 20, 24, 40, 80].map((rows) => ({ columns, rows })),
)
const cases = sizes.flatMap((size) =>
  [0, 1, 3, 5, 9, 25, 100].flatMap((nodes) =>
    [0, 2].flatMap((banner) => [false, true].map((guided) => ({ ...size, nodes, banner, guided }))),
  ),
)

describe('the layout', () => {
  it('allocates exactly the available rows at every size', () => {
    for (const input of everyNth(11, cases)) {
      const { header, topology, nodes, healthTimeline, banner, gaps, transcript, bottom, guide, beside, view, tail, body } =
        screenLayout(input)
      const above = guide !== null && !beside ? guide.rows : 0
      const sum = above + header + topology + nodes + healthTimeline + banner + gaps + transcript.rows + bottom.length
      expect({ input, sum }).toEqual({ input, sum: input.rows })
      expect(body.rows).toBe(input.rows - above - header - bottom.length)
      expect(view.rows + tail.rows + (tail.rows > 0 ? 1 : 0)).toBe(body.rows)
      for (const part of [header, topology, nodes, healthTimeline, banner, transcript.rows, transcript.columns])
        expect(part).toBeGreaterThanOrEqual(0)
    }
  })

  it('places panes side by side from 110 columns, and is never wider than the screen', () => {
    for (const input of cases) {
      const { side, topology, transcript, guide, beside, columns } = screenLayout(input)
      if (side !== null) expect(transcript.columns + 3 + side.columns).toBe(columns)
      // The cluster diagram is shown only once: with a sidebar, it gets no rows in the main column.
      if (side !== null) expect(topology).toBe(0)
      if (beside) expect((guide?.columns ?? 0) + 3 + columns).toBe(input.columns)
      if (input.columns < 110) expect([side, beside]).toEqual([null, false])
    }
  })

  it('80 by 24 fits header, diagram, five nodes, timeline, banner, transcript, prompt, hint and keys', () => {
    expect(screenLayout({ columns: 80, rows: 24, nodes: 5, banner: 2, guided: false })).toMatchObject({
      header: 2,
      topology: 2,
      nodes: 6,
      healthTimeline: 2,
      banner: 2,
      transcript: { columns: 80, rows: 6 },
      bottom: ['prompt', 'hint', 'keys'],
    })
  })

  it('with few rows, prioritises the prompt, then the transcript, then the nodes', () => {
    const of = (rows: number) => screenLayout({ columns: 80, rows, nodes: 5, banner: 2, guided: false })
    expect(of(1)).toMatchObject({ bottom: ['prompt'], header: 0, nodes: 0, healthTimeline: 0 })
    expect(of(10)).toMatchObject({ bottom: ['prompt', 'hint'], header: 2, nodes: 0, healthTimeline: 0 })
    expect(of(20).transcript.rows).toBeGreaterThanOrEqual(5)
  })

  it('the transcript keeps at least five rows with 100 nodes', () => {
    const { nodes, transcript } = screenLayout({ columns: 120, rows: 40, nodes: 100, banner: 0, guided: false })
    expect(nodes).toBeGreaterThan(20)
    expect(transcript.rows).toBeGreaterThanOrEqual(5)
  })

  it('a guide takes the left on a wide screen and the upper two fifths on a narrow one', () => {
    expect(screenLayout({ columns: 120, rows: 40, nodes: 5, banner: 0, guided: true })).toMatchObject({
      beside: true,
      guide: { columns: 52, rows: 37 },
    })
    expect(screenLayout({ columns: 80, rows: 40, nodes: 5, banner: 0, guided: true })).toMatchObject({
      beside: false,
      guide: { columns: 80, rows: 16 },
    })
  })

  it('a view leaves rows for the answer to what is typed below it, also beside a lesson on a small screen', () => {
    const of = (rows: number, guided: boolean) => screenLayout({ columns: 80, rows, nodes: 5, banner: 0, guided })
    expect(of(24, true).tail.rows).toBe(2)
    expect(of(16, false).tail.rows).toBe(2)
    expect(of(50, false).tail.rows).toBe(4)
  })

  it('a lesson on a small screen shows the diagram once the servers are partitioned', () => {
    const of = (isPartitioned: boolean) => screenLayout({ columns: 80, rows: 24, nodes: 5, banner: 0, guided: true, isPartitioned })
    expect(of(false)).toMatchObject({ topology: 0, nodes: 6 })
    expect(of(true)).toMatchObject({ topology: 2, nodes: 6, transcript: { rows: 2 } })
  })

  it('a lesson keeps all five nodes visible on small screens: transcript, timeline and lesson shrink first', () => {
    for (const size of [
      { columns: 80, rows: 24 },
      { columns: 60, rows: 18 },
      { columns: 100, rows: 30 },
    ])
      expect(screenLayout({ ...size, nodes: 5, banner: 0, guided: true }).nodes).toBe(6)
    expect(screenLayout({ columns: 60, rows: 18, nodes: 5, banner: 0, guided: true })).toMatchObject({
      guide: { rows: 6 },
      transcript: { rows: 1 },
    })
    expect(screenLayout({ columns: 80, rows: 24, nodes: 5, banner: 0, guided: true })).toMatchObject({
      guide: { rows: 9 },
      transcript: { rows: 4 },
    })
  })
})
