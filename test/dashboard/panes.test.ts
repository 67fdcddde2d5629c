/** Tests the text that the dashboard's panes render from snapshots. */
import { describe, expect, it } from 'vitest'
import { toBlessedText } from '../../src/dashboard/blessed-text.ts'
import { latencyTitle, throughputTitle } from '../../src/dashboard/charts/activity-titles.ts'
import { fitTitle } from '../../src/dashboard/charts/line-chart.ts'
import { ResourceHistory } from '../../src/dashboard/charts/resource-history.ts'
import { roundAxisMax, throughputSeries } from '../../src/dashboard/charts/time-series.ts'
import { type DashboardLayout, dashboardLayout, type Rect } from '../../src/dashboard/layout.ts'
import { activeFaultRows, faultLogRows, messageRateRows, ruledRows } from '../../src/dashboard/panes/list-panes.ts'
import { nodeTableRows } from '../../src/dashboard/panes/node-table.ts'
import { titleRows } from '../../src/dashboard/panes/title-bar.ts'
import { headerRows } from '../../src/tui/panes/header.ts'
import { rowWidth, type Style, type StyledRow, span } from '../../src/tui/style/styled-text.ts'
import { dashboardScene, scene as labScene, node, throughput } from './scene-fixtures.ts'

const style: Style = { colour: true, ascii: false }
const ascii: Style = { colour: false, ascii: true }
const text = (rows: readonly StyledRow[]): readonly string[] =>
  rows.map((row) =>
    row
      .map((one) => one.text)
      .join('')
      .trimEnd(),
  )
const view = { hello: null, scene: dashboardScene(), note: null, silentSeconds: 0, paused: false }

describe('the title', () => {
  it('shows mode, nodes, seed, health with its reason, the leader and the active faults', () => {
    expect(text(titleRows(view, 90, style))).toEqual([
      'splitbrain top  raft · 3 nodes, f = 2 · seed 7',
      expect.stringMatching(/^ ◐ degraded {2}leader does not hear n3 .* leader n1, term 3$/),
      expect.stringMatching(/^▲ faults now: n3 dead .* lab predicts degraded, can lose no more$/),
    ])
  })

  it('does not claim that all nodes respond right after they were killed', () => {
    const observed = { state: 'healthy', why: 'all 3 nodes answer', sinceNs: 0 } as const
    const predicted = { state: 'unhealthy', uncertain: false, spare: 0, why: '0 of 3 up, 2 needed' } as const
    const killed = dashboardScene({ observed, predicted, marks: [{ atNs: 9e9, kind: 'fault', text: 'kill all' }] })
    expect(text(titleRows({ ...view, scene: killed }, 90, style))[1]).toMatch(/^ … likely unhealthy {2}0 of 3 up, 2 needed/)
  })

  it('shows health as a word and a symbol in ASCII mode without colours', () => {
    const rows = text(titleRows(view, 90, ascii)).join('\n')
    expect(rows).toContain(' ! degraded ')
    expect(rows).toMatch(/^[ -~\n]*$/)
  })

  it('shows a violated invariant in preference to the active faults', () => {
    const broken = dashboardScene({ invariants: [{ name: 'log matching', holds: false, why: 'n1 and n2 differ at 7' }] })
    expect(text(titleRows({ ...view, scene: broken }, 90, style))[2]).toMatch(/^✗ "log matching" is broken: n1 and n2 differ at 7/)
  })

  it('shows a cluster that has not responded yet as starting', () => {
    const silent = { state: 'unhealthy', why: 'no answer yet', sinceNs: 0 } as const
    const young = dashboardScene({ observed: silent, healthTimeline: [{ state: 'unhealthy', fromNs: 0 }], marks: [], nowNs: 1e9 })
    expect(text(titleRows({ ...view, scene: young }, 90, style))[1]).toMatch(/^ ◌ starting/)
  })

  it('shows how long the lab has been silent, and why the dashboard is waiting', () => {
    expect(text(titleRows({ ...view, silentSeconds: 4 }, 90, style))[1]).toMatch(/no data from the lab for 4 s/)
    expect(text(titleRows({ ...view, note: 'lab 3 has ended; waiting for a new lab' }, 90, style))[1]).toMatch(/lab 3 has ended/)
  })

  it('escapes control characters', () => {
    const evil = dashboardScene({ observed: { state: 'degraded', why: 'a\x1b[2Jb', sinceNs: 0 } })
    expect(text(titleRows({ ...view, scene: evil }, 90, style))[1]).toContain('a\\x1b[2Jb')
  })
})

describe('the node table', () => {
  it("has a row per node with CPU, memory and the mode's columns; a dead node has no values", () => {
    const rows = text(nodeTableRows(dashboardScene(), { columns: 90, rows: 10 }, 0, style))
    expect(rows[0]?.split(/\s+/)).toEqual(['', 'node', 'role', 'cpu', 'memory', 'term', 'last', 'commit', 'applied', 'lag'])
    expect(rows[1]).toMatch(/^★ n1 {4}leader .* 5 % .* 64 MB .* 7$/)
    expect(rows[3]).toMatch(/^✗ n3 {4}dead +– +–/)
  })

  it('drops whole trailing columns when the pane is too narrow', () => {
    const rows = text(nodeTableRows(dashboardScene(), { columns: 60, rows: 10 }, 0, style))
    expect(rows[0]).toMatch(/term {2}last$/)
    expect(rows.join('\n')).not.toContain('…')
  })

  it("shows disk and clock faults before the mode's columns", () => {
    const ill = dashboardScene({ nodes: [node('n1', { disk: 'slow 200 ms', clock: '+60 s' }), node('n2')] })
    const rows = text(nodeTableRows(ill, { columns: 100, rows: 10 }, 0, style))
    expect(rows[1]).toMatch(/follower {2}disk slow 200 ms, clock \+60 s .* 5 %/)
  })

  it('scrolls when the nodes do not fit, and stops at the last node', () => {
    const many = dashboardScene({ nodes: Array.from({ length: 25 }, (_, at) => node(`n${at + 1}`)) })
    const area = { columns: 90, rows: 6 }
    expect(text(nodeTableRows(many, area, 0, style)).map((row) => row.slice(2, 5).trim())).toEqual(['nod', 'n1', 'n2', 'n3', 'n4', '21'])
    expect(text(nodeTableRows(many, area, 1_000, style)).at(-2)).toMatch(/n25/)
  })

  it('fits every width, also in ASCII mode', () => {
    for (let columns = 20; columns < 120; columns++)
      for (const row of nodeTableRows(dashboardScene(), { columns, rows: 8 }, 0, columns % 2 === 0 ? style : ascii))
        expect(rowWidth(row)).toBeLessThanOrEqual(columns)
  })
})

describe('lists', () => {
  const area = { columns: 40, rows: 6 }

  it('message rate bars are scaled to the most frequent type', () => {
    const rows = text(messageRateRows(dashboardScene(), { columns: 30, rows: 6 }, ascii))
    expect(rows).toEqual(['append    200 ################', 'heartbeat  40 ###'])
  })

  it('the fault log ends with the newest entry, and each kind has its own symbol', () => {
    expect(text(faultLogRows(dashboardScene(), area, style))).toEqual(['0:05 ▲ kill n3', '0:06 ◐ degraded leader does not hear n3'])
    expect(text(faultLogRows(dashboardScene(), { ...area, rows: 1 }, ascii))).toEqual(['0:06 ! degraded leader does not hear n3'])
  })

  it('the active faults pane lists faults, violated invariants and how many invariants hold', () => {
    expect(text(activeFaultRows(dashboardScene(), area, style))).toEqual(['▲ n3 dead', '● all 1 rules hold so far'])
    const half = [true, true, null].map((holds) => ({ name: 'one', holds, why: '' }))
    expect(text(activeFaultRows(dashboardScene({ invariants: half }), area, style)).at(-1)).toBe('● 2 of 3 rules hold, 1 not checked yet')
    const broken = dashboardScene({ faults: [], invariants: [{ name: 'log matching', holds: false, why: 'no' }] })
    expect(text(activeFaultRows(broken, area, style))).toEqual(['✗ log matching: no', 'nothing'])
  })

  it('a titled horizontal rule is as wide as its pane', () => {
    const [head = []] = ruledRows('nodes', area, style, () => [])
    expect(rowWidth(head)).toBe(40)
  })
})

describe('chart series', () => {
  it('give operations per second, spread over the interval since the previous sample', () => {
    const points = [throughput(8e9, { ms: 2_000, ok: 20, fail: 1, info: 1 }), throughput(9e9, { ms: 1_000, ok: 50 })]
    const { ok, failed, p99 } = throughputSeries(points, 10e9, 5)
    expect(ok).toEqual([null, 10, 10, 50, null])
    expect(failed).toEqual([null, 1, 1, 0, null])
    expect(p99).toEqual([null, 9, 9, 9, null])
  })

  it('have a latency gap, not a zero, where no operation completed', () => {
    expect(throughputSeries([throughput(3e9, { ms: 1_000, ok: 0, p50Ms: null, p99Ms: null })], 4e9, 2)).toEqual({
      ok: [0, null],
      failed: [0, null],
      p50: [null, null],
      p99: [null, null],
    })
  })

  it('show the worst latency within each second', () => {
    const points = [throughput(1.5e9, { p99Ms: 400 }), throughput(2e9, { p99Ms: 9 })]
    expect(throughputSeries(points, 2e9, 1).p99).toEqual([400])
  })

  it('use an axis maximum that divides into round quarters', () => {
    expect([0, 0.3, 1, 3, 9, 11, 50, 81, 640].map(roundAxisMax)).toEqual([1, 0.4, 2, 4, 20, 20, 80, 200, 800])
  })
})

describe('the title of a chart', () => {
  const titles = ['memory, MB: highest 56 (n5), mean 55', 'memory, MB: 56 (n5), mean 55']

  it('is the longest variant that fits the frame, and is never truncated inside a number', () => {
    expect([36, 35, 28, 27, 10, 3].map((cells) => fitTitle(titles, cells))).toEqual([
      titles[0],
      titles[1],
      titles[1],
      'memory, MB: 56 (n5)',
      'memory',
      'mem',
    ])
  })
})

describe('rendered rows', () => {
  it('use grey for dim text, and no escape codes without colours', () => {
    expect(toBlessedText([[span('a', 'dim'), span('b', 'bad')]], { ...style, palette: 'sixteen' })).toBe('\x1b[90ma\x1b[0m\x1b[31mb\x1b[0m')
    expect(toBlessedText([[span('a', 'dim'), span('b', 'bad')], []], { ...style, colour: false })).toBe('ab\n')
  })

  it('mark truncation with ~ in ASCII mode', () => {
    expect(toBlessedText([[span('abc…')]], ascii)).toBe('abc~')
  })
})

describe('the resource history', () => {
  it("tracks the maximum over live nodes with the node's name, and the mean", () => {
    const history = new ResourceHistory()
    const nodes = [node('n1', { cpuPercent: 10 }), node('n2', { cpuPercent: 30 }), node('n3', { state: 'dead', cpuPercent: 99 })]
    history.add('a', dashboardScene({ nodes, nowNs: 2e9 }))
    expect(history.curves('cpu', 2e9, 2)).toEqual({ highest: [null, 30], mean: [null, 20], now: { highest: 30, node: 'n2', mean: 20 } })
    history.add('a', dashboardScene({ nodes: nodes.slice(0, 1), nowNs: 2.5e9 }))
    expect(history.curves('cpu', 3e9, 2).highest).toEqual([10, null])
  })

  it('tracks lag, or hints in a mode without lag; a non-numeric value counts as missing', () => {
    const history = new ResourceHistory()
    const hinted = (value: string) => [node('n1', { facts: [{ name: 'hints', value }] })]
    history.add('a', dashboardScene({ nodes: hinted('4'), nowNs: 1e9 }))
    expect(history.backlogName).toBe('hints')
    history.add('a', dashboardScene({ nodes: hinted('–'), nowNs: 2e9 }))
    expect(history.curves('behind', 2e9, 2).highest).toEqual([4, null])
  })

  it('returns the values as of an earlier time, and keeps the later samples', () => {
    const history = new ResourceHistory()
    const at = (second: number) => dashboardScene({ nodes: [node('n1', { rssMb: second * 10 })], nowNs: second * 1e9 })
    for (const second of [1, 2, 3, 4]) history.add('a', at(second))
    expect(history.curves('memory', 2e9, 2)).toMatchObject({ highest: [10, 20], now: { highest: 20 } })
    expect(history.curves('memory', 4e9, 4)).toMatchObject({ highest: [10, 20, 30, 40], now: { highest: 40 } })
  })

  it('resets when the run changes', () => {
    const history = new ResourceHistory()
    history.add('a', dashboardScene({ nowNs: 5e9 }))
    history.add('b', dashboardScene({ nowNs: 1e9 }))
    expect(history.curves('memory', 5e9, 5).highest).toEqual([64, null, null, null, null])
  })
})

describe('the layout', () => {
  const sizes = [60, 80, 119, 120, 160, 300].flatMap((columns) => [20, 24, 30, 40, 50, 80].map((rows) => ({ columns, rows })))

  it('has no overlapping or off-screen panes, from 60×20 to 300×80 and with 1 to 100 nodes', () => {
    const wrong = sizes.flatMap(({ columns, rows }) =>
      [1, 3, 5, 9, 25, 100].flatMap((nodes) => {
        const areas = areasOf(dashboardLayout(columns, rows, nodes))
        const outside = areas.filter(
          ({ left, top, columns: wide, rows: high }) => high < 1 || wide < 1 || left + wide > columns || top + high > rows,
        )
        const over = areas.some((one, at) => areas.slice(at + 1).some((other) => overlap(one, other)))
        return outside.length > 0 || over || areas.length < 8 ? [`${columns}×${rows} with ${nodes}`] : []
      }),
    )
    expect(wrong).toEqual([])
  })

  it('gives charts at least eight rows and shows all of five nodes at 80×24', () => {
    const layout = dashboardLayout(80, 24, 5)
    expect(layout?.throughput.rows).toBeGreaterThanOrEqual(8)
    expect(layout?.nodes.rows).toBe(6)
    expect(layout?.log.rows).toBeGreaterThanOrEqual(3)
  })

  it('is null when the terminal is too small', () => {
    expect(dashboardLayout(59, 24, 5)).toBeNull()
    expect(dashboardLayout(80, 19, 5)).toBeNull()
  })
})

function areasOf(layout: DashboardLayout | null): readonly Rect[] {
  return Object.values(layout ?? {}).filter((area): area is Rect => typeof area === 'object' && area !== null)
}

function overlap(a: Rect, b: Rect): boolean {
  return a.left < b.left + b.columns && b.left < a.left + a.columns && a.top < b.top + b.rows && b.top < a.top + a.rows
}

describe("agreement with the lab's screen", () => {
  const titleOf = (more: Parameters<typeof dashboardScene>[0], columns = 80): readonly string[] =>
    text(titleRows({ ...view, scene: dashboardScene(more) }, columns, style))

  it('says that time is slowed', () => {
    expect(titleOf({ pace: 0.3 })[0]).toContain('time slowed to 0.3')
    expect(titleOf({ slowMotion: { speed: 1 / 4, messages: [] } })[0]).toContain('speed 1/4')
    expect(titleOf({ slowMotion: { speed: 0, messages: [] } })[0]).toContain('time stopped')
  })

  it('counts timed faults down, however long their names are', () => {
    const timers = [{ fault: 'kill n3', endNs: 37e9 }]
    expect(titleOf({ timers }, 100)[2]).toMatch(/n3 dead, ends in 27 s +lab predicts/)
    expect(titleOf({ timers, faults: ['n3 dead', 'x'.repeat(90)] })[2]).toMatch(/x…, next ends in 27 s$/)
    expect(text(activeFaultRows(dashboardScene({ timers }), { columns: 40, rows: 5 }, style))).toContain('△ kill n3 ends in 27 s')
  })

  it('titles the charts with the figures of the header', () => {
    const points = [throughput(9.5e9, { ok: 10, p50Ms: 134, p99Ms: 154 }), throughput(10e9, { ok: 100, p50Ms: 5.9, p99Ms: 151 })]
    const [, header] = text(headerRows({ scene: { ...labScene, throughput: points }, heldSeconds: null }, 140, style))
    expect(header).toMatch(/ 200 ops\/s .* p50 5\.9 {2}p99 151 ms/)
    expect([throughputTitle(points), latencyTitle(points)]).toEqual(['ops/s: 200', 'latency, ms: p50 5.9, p99 151'])
  })

  it('does not count a conflict as a failure', () => {
    const sample = (conflicts?: number) => dashboardScene({ throughput: [throughput(10e9, { ms: 1_000, fail: 50, conflicts })] }).throughput
    expect([throughputTitle(sample(50)), throughputTitle(sample())]).toEqual(['ops/s: 100', 'ops/s: 100, 50 % succeed'])
    expect(throughputSeries(sample(40), 10e9, 1)).toMatchObject({ ok: [90], failed: [10] })
  })
})
