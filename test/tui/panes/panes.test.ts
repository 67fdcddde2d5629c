import { describe, expect, it } from 'vitest'
import { withoutStartup } from '../../../src/events/health-intervals.ts'
import { emptyScene, type NodeScene, type Scene } from '../../../src/events/scene/scene.ts'
import { headerRows } from '../../../src/tui/panes/header.ts'
import { healthTimelineRows } from '../../../src/tui/panes/health-timeline.ts'
import { helpSheet } from '../../../src/tui/panes/help-pane.ts'
import { logStripRow, stripWindow } from '../../../src/tui/panes/log-strip.ts'
import { nodeRows } from '../../../src/tui/panes/node-table.ts'
import { sidebarRows } from '../../../src/tui/panes/sidebar.ts'
import { rowWidth, type StyledRow } from '../../../src/tui/style/styled-text.ts'
import { views } from '../../../src/tui/views/registry.ts'
import { healthyScene, liveNode } from '../fake-lab.ts'

const style = { colour: true, ascii: false }
const moreBy = 'Esc ↑↓'
const ascii = { colour: false, ascii: true }
const text = (row: StyledRow | undefined): string =>
  (row ?? [])
    .map((one) => one.text)
    .join('')
    .trimEnd()
const texts = (rows: readonly StyledRow[]): readonly string[] => rows.map(text)

const point = { ms: 1000, ok: 190, fail: 0, info: 8, p50Ms: 1.24, p99Ms: 18.3, sent: {} }
const busy: Scene = {
  ...healthyScene,
  nowNs: 20e9,
  observed: { state: 'degraded', why: 'leader does not hear n3', sinceNs: 12e9 },
  throughput: [{ atNs: 19e9, ...point }],
  faults: ['n3 dead', 'n2 cut off'],
  healthTimeline: [
    { state: 'unhealthy', fromNs: 0 },
    { state: 'healthy', fromNs: 2e9 },
    { state: 'degraded', fromNs: 12e9 },
  ],
  marks: [
    { atNs: 12e9, kind: 'fault', text: 'kill n3' },
    { atNs: 19e9, kind: 'undone', text: 'restart n3' },
  ],
}

describe('the header', () => {
  const header = (scene: Scene, columns = 100, heldSeconds: number | null = null) =>
    texts(headerRows({ scene, heldSeconds }, columns, style))

  it('shows health, its reason and cluster activity', () => {
    expect(header(busy, 120)).toEqual([
      expect.stringMatching(/^ ◐ degraded {2}leader does not hear n3; it should get better +\? not checked yet {3}raft · 5 nodes$/),
      expect.stringMatching(/^ leader n4 {2}term 1 {2}│ {2}200 ops\/s .*│ {2}p50 1\.2 {2}p99 18 ms .*│ {2}▲ n3 dead/),
    ])
  })

  it('names both nodes that consider themselves leader, but not one that is asleep', () => {
    const leading = (id: string, term: string): NodeScene => ({ ...liveNode(id), weight: 'lead', facts: [{ name: 'term', value: term }] })
    const [old, current] = [leading('n1', '1'), leading('n4', '2')]
    expect(header({ ...busy, nodes: [old, current] }, 80)[1]).toMatch(/^ two leaders: n4 \(term 2\), n1 \(term 1\) /)
    expect(header({ ...busy, nodes: [{ ...old, state: 'asleep' }, current] }, 80)[1]).toMatch(/^ leader n4 /)
  })

  it('shows the reason for a predicted decline instead of the reason for current health', () => {
    const predicted = { state: 'degraded', uncertain: false, spare: 1, why: '1 of 5 down; can lose 1 more' } as const
    expect(header({ ...healthyScene, predicted })[0]).toMatch(/^ ● healthy {2}so far, but 1 of 5 down; can lose 1 more +raft/)
    const observed = { state: 'healthy', why: 'all 5 nodes answer', sinceNs: 0, unconfirmed: true } as const
    expect(header({ ...healthyScene, observed, predicted })[0]).toMatch(/^ … likely degraded {2}1 of 5 down/)
    expect(header({ ...healthyScene, observed })[0]).toMatch(/^ … checking {2}waiting for the nodes/)
    const over = { state: 'unhealthy', uncertain: false, spare: 0, why: '0 of 5 up, 3 needed' } as const
    expect(header({ ...healthyScene, predicted: over })[0]).toMatch(/^ … likely unhealthy {2}0 of 5 up, 3 needed +raft/)
    expect(header({ ...healthyScene, nowNs: 60e9, predicted: over })[0]).toMatch(/^ ● healthy {2}so far, but 0 of 5 up/)
  })

  it('shows the pace while time waits for the machine, also beside a long reason at 80 columns', () => {
    expect(header({ ...healthyScene, pace: 0.4 })[0]).toContain('time slowed to 0.4')
    expect(header({ ...busy, pace: 0.4 }, 80).join('\n')).toContain('time slowed to 0.4')
    expect(header(busy).join('\n')).not.toContain('slowed')
  })

  it('shows the share of successes only while many operations do not succeed', () => {
    const activity = (ok: number, info: number): string | undefined =>
      header({ ...healthyScene, throughput: [{ atNs: 0, ms: 1000, ok, fail: 0, info, p50Ms: null, p99Ms: null, sent: {} }] }, 80)[1]
    expect(activity(0, 20)).toMatch(/20 ops\/s, none succeed/)
    expect(activity(1, 1)).toMatch(/2 ops\/s, 50 % succeed/)
    expect(activity(19, 1)).toMatch(/│ {2}20 ops\/s/)
  })

  it.each([40, 80, 140])('counts down to the end of the next fault in %i columns', (columns) => {
    const timers = [
      { fault: 'kill n3', endNs: 46.2e9 },
      { fault: 'isolate n2', endNs: 320e9 },
    ]
    expect(header({ ...busy, timers }, columns)[1]).toContain('ends in 27 s')
    expect(header({ ...busy, timers, nowNs: 30e9 }, columns)[1]).toContain('ends in 17 s')
    expect(header({ ...busy, faults: ['n3 dead'], timers: timers.slice(0, 1) }, columns)[1]).toContain('ends in 27 s')
    expect(texts(sidebarRows({ ...busy, timers }, { columns, rows: 30 }, style))).toContain('△ isolate n2 ends in 5 min 0 s')
  })

  it('asks for a check only if the live check will not judge the operations', () => {
    const row = { verdict: 'unknown', why: '', upToNs: 0, coverage: 'behind', isRequired: true } as const
    expect(header({ ...busy, verdicts: [{ ...row, check: 'linearizable' }] })[0]).not.toContain('?')
    expect(header({ ...busy, verdicts: [{ ...row, check: 'locks' }] })[0]).toContain('? not checked yet')
  })

  it("prefers a fact's phrase, and leaves out a fact whose phrase is empty", () => {
    const facts = [
      { name: 'hints', value: '0', phrase: '' },
      { name: 'worst', value: '3/3', phrase: '3 replicas' },
      { name: 'up', value: '3' },
    ]
    expect(header({ ...healthyScene, facts })[1]).toMatch(/^ 3 replicas {2}up 3/)
  })

  it('omits a prediction that matches the observed health, and shows starting until a node answers', () => {
    expect(header(healthyScene)[0]).toMatch(/^ ● healthy {2}all 5 nodes answer +raft/)
    expect(header(emptyScene('raft', ['n1']))[0]).toMatch(/^ ◌ starting +raft · 1 node$/)
    const silent: Scene = {
      ...healthyScene,
      observed: { state: 'unhealthy', why: 'no answer yet', sinceNs: 0 },
      healthTimeline: [{ state: 'unhealthy', fromNs: 0 }],
    }
    expect(header(silent)[0]).toMatch(/^ ◌ starting/)
    expect(header({ ...silent, nowNs: 3e9, marks: [{ atNs: 0, kind: 'fault', text: 'kill n1 n2 n3' }] })[0]).toMatch(
      /^ ✗ unhealthy {2}no answer yet/,
    )
  })

  it('shows observed and predicted health when they differ; observed has priority when space is short', () => {
    const observed = { state: 'degraded', why: 'nodes stand in for each other', sinceNs: 0 } as const
    const predicted = { state: 'unhealthy', uncertain: false, spare: 0, why: '7 of 64 partitions without data' } as const
    const cut = { ...busy, observed, predicted }
    expect(header(cut, 120)[0]).toMatch(
      /^ ◐ degraded {2}nodes stand in for each other; 7 of 64 partitions without data +\? not checked yet {3}raft · 5 nodes/,
    )
    expect(header(cut, 67)[0]).toMatch(/^ ◐ degraded {2}nodes stand in for each other +\? not checked yet$/)
  })

  it('always shows faults and truncates no number: drops sparklines first, then latencies, then fault text', () => {
    const quiet = { ...busy, observed: healthyScene.observed }
    const row = (columns: number, faults = busy.faults) => header({ ...quiet, faults }, columns)[1] ?? ''
    expect(row(87)).toMatch(/^ leader n4 {2}term 1 {2}│ {2}200 ops\/s {2}│ {2}p50 1\.2 {2}p99 18 ms {2}│ {2}▲ n3 dead · n2 cut off$/)
    expect(row(75)).toMatch(/200 ops\/s {2}│ {2}▲ n3 dead · n2 cut off$/)
    const many = ['n1 dead', 'n2 dead', 'n3 asleep', 'n4 n5 cut from all others, one way']
    expect(row(80, many)).toMatch(/p50 1\.2 {2}p99 18 ms {2}│ {2}▲ 4 faults$/)
    for (let columns = 12; columns < 100; columns++) {
      expect(row(columns, many)).toContain('▲ 4 fault')
      if (columns >= 35) expect(row(columns, many)).not.toContain('…')
    }
  })

  it('gives the p99 from the due time its unit', () => {
    const behind = { ...busy, throughput: [{ atNs: 19e9, ...point, behind: { dueP99Ms: 813, wantedRate: 200 } }] }
    expect(header(behind, 100)[1]).toContain('813 ms since due')
  })

  it('shows the same fault and throughput text in a second without operations', () => {
    const idle = { ...busy, throughput: [{ atNs: 19e9, ...point, p50Ms: null, p99Ms: null }] }
    const told = (scene: Scene, columns: number) => (header(scene, columns)[1] ?? '').replace(/p50 .*? ms.*?│ {2}/, '')
    for (let columns = 40; columns < 160; columns++) expect(told(idle, columns)).toBe(told(busy, columns))
  })

  it('a frozen display says so and shows how far behind it is', () => {
    expect(header(busy, 120, 12)[0]).toMatch(/ frozen, 12 s behind; Space resumes$/)
    expect(header(busy, 80, 12)[1]).toMatch(/ frozen, 12 s behind; Space resumes$/)
  })

  it('names the active deliberate bug', () => {
    expect(header({ ...healthyScene, bug: 'double-vote' })[0]).toContain('bug=double-vote · raft')
  })

  it('is never wider than the screen, and does not rely on colour alone', () => {
    for (const columns of [20, 40, 80, 110, 300])
      for (const row of headerRows({ scene: busy, heldSeconds: null }, columns, style)) expect(rowWidth(row)).toBeLessThanOrEqual(columns)
    expect(texts(headerRows({ scene: busy, heldSeconds: null }, 100, ascii))[0]).toMatch(/^ ! degraded/)
  })

  it('leaves out the quorum sizes before the throughput', () => {
    const facts = [
      { name: 'quorums', value: 'N=3 R=2 W=2', phrase: 'N=3 R=2 W=2' },
      { name: 'worst', value: '', phrase: 'n1 reaches 1 of 3 replicas of some keys' },
    ]
    const scene = { ...busy, facts, observed: { state: 'degraded', why: 'cut', sinceNs: 0 }, predicted: null }
    expect(header(scene, 120)[1]).toMatch(/N=3 R=2 W=2.*ops\/s/)
    expect(header(scene, 80)[1]).toMatch(/^ n1 reaches.*ops\/s/)
    const hints = { name: 'hints', value: '9', phrase: '9 writes to hand over, and some more' }
    expect(header({ ...scene, facts: [...facts, hints] }, 80)[1]).toMatch(/^ n1 reaches.*ops\/s/)
  })

  it('shows the statistics of a leaderless mode', () => {
    const facts = [
      { name: 'hints', value: '3', warn: true as const },
      { name: 'maps', value: '1' },
    ]
    expect(header({ ...healthyScene, facts, leader: null, term: null })[1]).toMatch(/^ hints 3 {2}maps 1/)
  })
})

describe('the health reason', () => {
  const why = 'no replica of the keys in 12 of 64 partitions'
  const row = (columns: number, bug = 'none') =>
    texts(
      headerRows(
        { scene: { ...busy, bug, observed: { state: 'unhealthy', why, sinceNs: 0 }, predicted: null }, heldSeconds: null },
        columns,
        style,
      ),
    ).join('\n')

  it('is shown in full while it fits, displaces the node count, and then moves the mode to the second row', () => {
    expect(row(110)).toMatch(new RegExp(`${why} .*raft · 5 nodes\n`))
    expect(row(92)).toMatch(new RegExp(`^ ✗ unhealthy {2}${why} .* raft\n`))
    expect(row(85, 'ack-early')).toMatch(new RegExp(`${why} .*not checked yet\n.*bug=ack-early · raft$`))
    expect(row(60, 'ack-early')).toMatch(/ no replica of the.*… .*not checked yet\n.*bug=ack-early · raft$/)
  })
})

describe('the node rows', () => {
  const dead: NodeScene = { ...liveNode('n3'), state: 'dead', role: null, weight: 'none', facts: [], strip: null }
  const nodes = [liveNode('n1', { leads: true, last: 5, commit: 4 }), liveNode('n2', { last: 4 }), dead]

  it('show a header, then one row per node with the logs aligned', () => {
    expect(texts(nodeRows({ scene: { nodes, ring: null, nowNs: 0 }, chosen: null, moreBy }, { columns: 90, rows: 4 }, style))).toEqual([
      '     node state role          term last commit applied lag memory  log',
      '   ★ n1   live  leader           1    5      4       4   0  48 MB  1■■■■□',
      '   ● n2   live  follower         1    4      4       4   0  48 MB  1■■■■',
      '   ✗ n3   dead                                              48 MB',
    ])
  })

  it('keep the log visible beside a lesson: drop memory first, then numbers that the log shows', () => {
    const [head, first] = texts(nodeRows({ scene: { nodes, ring: null, nowNs: 0 }, chosen: null, moreBy }, { columns: 65, rows: 4 }, style))
    expect(head).toMatch(/ term last commit {2}log$/)
    expect(first).toMatch(/1■■■■□$/)
    const slow = nodes.map((node) => ({ ...node, disk: node.id === 'n2' ? 'slow 200 ms' : null }))
    const rows = texts(nodeRows({ scene: { nodes: slow, ring: null, nowNs: 0 }, chosen: null, moreBy }, { columns: 65, rows: 4 }, style))
    expect(rows[0]).toMatch(/ disk, clock +log$/)
  })

  it('the hidden-node count sits above the logs and displaces no column', () => {
    const many = Array.from({ length: 12 }, (_, at) => liveNode(`n${at + 1}`))
    const head = (rows: number): string | undefined =>
      texts(nodeRows({ scene: { nodes: many, ring: null, nowNs: 0 }, chosen: null, moreBy }, { columns: 110, rows }, style))[0]
    expect(head(8)).toContain('commit applied lag')
    expect(head(13)).toContain('commit applied lag')
  })

  it('an election moves no column', () => {
    const voting = nodes.map((node) => ({ ...node, role: node.id === 'n2' ? 'pre-candidate' : node.role }))
    for (const columns of [80, 120]) {
      const place = { columns, rows: 4 }
      const [before] = texts(nodeRows({ scene: { nodes, ring: null, nowNs: 0 }, chosen: null, moreBy }, place, style))
      const [during, , second] = texts(nodeRows({ scene: { nodes: voting, ring: null, nowNs: 0 }, chosen: null, moreBy }, place, style))
      expect(during).toBe(before)
      expect(second).toContain('pre-candidate')
      expect(during).toMatch(/ log$/)
    }
  })

  it('the disk and clock column appears only during a disk or clock fault', () => {
    const impairedLinks = [{ ...liveNode('n1'), disk: 'slow 200 ms', clock: '+60 s' }, liveNode('n2')]
    const [head, first] = texts(
      nodeRows({ scene: { nodes: impairedLinks, ring: null, nowNs: 0 }, chosen: null, moreBy }, { columns: 120, rows: 3 }, style),
    )
    expect(head).toContain('disk, clock')
    expect(first).toContain('disk slow 200 ms, clock +…')
  })

  it('scroll around the selected node when there are more nodes than rows', () => {
    const many = Array.from({ length: 100 }, (_, at) => liveNode(`n${at + 1}`))
    const rows = texts(nodeRows({ scene: { nodes: many, ring: null, nowNs: 0 }, chosen: 'n50', moreBy }, { columns: 100, rows: 11 }, style))
    expect(rows).toHaveLength(11)
    expect(rows[0]).toContain('45-54 of 100')
    expect(rows.find((row) => row.startsWith(' ▸'))).toContain('n50')
  })

  it('without a selection, keep the leader visible and show the hidden-node count at every width', () => {
    const five = ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => liveNode(id, { leads: id === 'n5' }))
    for (const columns of [60, 80, 109]) {
      const rows = texts(nodeRows({ scene: { nodes: five, ring: null, nowNs: 0 }, chosen: null, moreBy }, { columns, rows: 4 }, style))
      expect(rows[0]).toMatch(/3-5 of 5, more: Esc ↑↓$/)
      expect(rows.at(-1)).toContain('★ n5')
    }
  })

  it("with a ring, show each node's ownership instead of its log", () => {
    const members = ['n1', 'n2'].map((id) => ({ ...liveNode(id), strip: null }))
    const ring = { nodes: ['n1', 'n2'], owners: [0, 0, 1, 1, 0, 1, 0, 1] }
    const rows = texts(nodeRows({ scene: { nodes: members, ring, nowNs: 0 }, chosen: null, moreBy }, { columns: 100, rows: 3 }, style))
    expect(rows[0]).toMatch(/share of the ring$/)
    expect(rows[1]).toMatch(/ {2}██··█·█·$/)
    expect(rows[2]).toMatch(/ {2}··██·█·█$/)
  })

  it("a cell that covers several ring partitions shows the node's share as its height", () => {
    const nodes = ['n1', 'n2', 'n3', 'n4'].map((id) => ({ ...liveNode(id), strip: null, facts: [] }))
    const ring = { nodes: nodes.map(({ id }) => id), owners: Array.from({ length: 256 }, (_, i) => i % 4) }
    const rows = texts(nodeRows({ scene: { nodes, ring, nowNs: 0 }, chosen: null, moreBy }, { columns: 103, rows: 5 }, style))
    const cells = [...(rows[1]?.split('  ').at(-1) ?? '')]
    const filled = cells.reduce((sum, cell) => sum + '·▁▂▃▄▅▆▇█'.indexOf(cell) / 8, 0) / cells.length
    expect(filled).toBeCloseTo(0.25, 1)
  })

  it('the "disk, clock" header is not truncated when the values are short', () => {
    const ill = [{ ...liveNode('n1'), disk: 'full' }, liveNode('n2')]
    const [head] = texts(nodeRows({ scene: { nodes: ill, ring: null, nowNs: 0 }, chosen: null, moreBy }, { columns: 120, rows: 3 }, style))
    expect(head).toMatch(/ disk, clock( |$)/)
  })

  it('drop whole columns from the right instead of truncating them, whatever they contain', () => {
    const ring = { nodes: ['n1'], owners: [0] }
    for (const moving of ['0 in 0 out', '128 in 64 out']) {
      const values = { keys: '12', hints: '3', siblings: '1', down: 'n2,n3', moving, repairs: 'read 12 sync 30' }
      const facts = Object.entries(values).map(([name, value]) => ({ name, value }))
      const members = ['n1', 'n2'].map((id) => ({ ...liveNode(id), role: 'member', strip: null, facts }))
      for (let columns = 30; columns <= 120; columns++) {
        const [head = '', first = ''] = texts(
          nodeRows({ scene: { nodes: members, ring, nowNs: 0 }, chosen: null, moreBy }, { columns, rows: 3 }, style),
        )
        expect(head + first).not.toContain('…')
        const named = Object.keys(values).filter((name) => head.split(/ +/).includes(name))
        expect(named).toEqual(Object.keys(values).slice(0, named.length))
        for (const name of named) expect(first).toContain(values[name as keyof typeof values])
        expect(first.includes('48 MB')).toBe(head.includes('memory'))
      }
    }
  })

  it('no row exceeds the available width, at any width', () => {
    for (const columns of [20, 40, 60, 80, 120, 300])
      for (const row of nodeRows({ scene: { nodes, ring: null, nowNs: 0 }, chosen: 'n2', moreBy }, { columns, rows: 4 }, style))
        expect(rowWidth(row)).toBeLessThanOrEqual(columns)
  })
})

describe('the log strip', () => {
  it('aligns each of several logs to its own end', () => {
    const log = (name: string, last: number) => ({
      from: Math.max(1, last - 60),
      runs: [[1, Math.min(last, 61)]] as const,
      last,
      commit: last,
      name,
    })
    const logs = [log('g1', 500), log('g2', 5)]
    const nodes = logs.map((strip, i): NodeScene => ({ ...liveNode(`n${i + 1}`), strip }))
    const rows = texts(nodeRows({ scene: { nodes, ring: null, nowNs: 0 }, chosen: null, moreBy }, { columns: 120, rows: 3 }, style))
    expect(rows[0]).toMatch(/ log$/)
    expect(rows[2]).toMatch(/ 1■■■■■$/)
  })

  it('briefly shows an overwritten entry as a cross', () => {
    const node = { ...liveNode('n1', { last: 6, commit: 3 }), overwritten: { atNs: 10e9, from: 5, to: 7 } }
    const window = stripWindow([node], 20)
    expect(text(logStripRow(node, window, 11e9, style))).toBe('1■■■□×××')
    expect(text(logStripRow(node, window, 20e9, style))).toBe('1■■■□□□')
  })

  it('each term has its own colour and number; a short log starts in its own column', () => {
    const node: NodeScene = {
      ...liveNode('n1'),
      strip: {
        from: 1,
        runs: [
          [1, 3],
          [2, 2],
          [12, 1],
          [15, 3],
        ],
        last: 9,
        commit: 9,
      },
    }
    const row = logStripRow(node, stripWindow([node], 20), 0, style)
    expect(text(row)).toBe('1■■■2■■12■15■■■')
    expect(new Set(row.map((one) => one.tone)).size).toBe(4)
    const late: NodeScene = { ...liveNode('n2'), strip: { from: 4, runs: [[2, 2]], last: 5, commit: 4 } }
    expect(text(logStripRow(late, stripWindow([node, late], 20), 0, style))).toBe(' ···2■□')
  })

  it('keeps logs with different terms aligned, and never exceeds its width', () => {
    const withRuns = (id: string, ...runs: [number, number][]): NodeScene => ({
      ...liveNode(id),
      strip: { from: 1, runs, last: 5, commit: 2 },
    })
    const nodes = [withRuns('n1', [1, 5]), withRuns('n2', [1, 3], [9, 1], [10, 1])]
    const rows = (cells: number): string[] => nodes.map((node) => text(logStripRow(node, stripWindow(nodes, cells), 0, style)))
    expect(rows(20)).toEqual(['1■■□1□ 1□', '1■■□9□10□'])
    expect(rows(7)).toEqual(['1□1□ 1□', '1□9□10□'])
    expect(rows(6)).toEqual(['1□ 1□', '9□10□'])
  })

  it('a log that ends before the picture begins says how many entries it lacks', () => {
    const upTo = (last: number): NodeScene => ({ ...liveNode('n1'), strip: { from: 1, runs: [[1, last]], last, commit: last } })
    const row = (last: number, cells: number): string => text(logStripRow(upTo(last), stripWindow([upTo(664)], cells), 0, style))
    expect([row(297, 13), row(297, 30), row(652, 13), row(653, 13)]).toEqual(['367 behind', '367 entries behind', '12 behind', '1■'])
  })
})

describe('the health timeline', () => {
  it('shows each state at a different height, with fault markers below', () => {
    const [band, marks] = texts(healthTimelineRows({ ...busy, healthTimeline: withoutStartup(busy) }, 72, style))
    expect(band).toBe(` -30 s  ${' '.repeat(24)}${'▂'.repeat(20)}${'▅'.repeat(16)} now`)
    expect(marks).toBe(`${' '.repeat(52)}▲kill n3${' '.repeat(6)}△`)
  })

  it('a marker at the right edge has its label on the left', () => {
    const scene = { ...busy, marks: [{ atNs: 19.9e9, kind: 'fault' as const, text: 'partition halves' }] }
    expect(texts(healthTimelineRows(scene, 72, style))[1]).toMatch(/partition halves▲$/)
  })

  it.each([
    ['is shortened to the free cells', [79, 110], /△ partition n1 n2…▲$/],
    ['covers older marks if it must', [108, 117], /^ +partition…▲$/],
    ['leaves its repair visible', [108, 117, 119], /^ +partition…▲△$/],
  ])("the newest fault's label %s", (_, seconds, expected) => {
    const kinds = ['undone', 'fault', 'undone'] as const
    const marks = seconds.map((at, i) => ({
      atNs: at * 1e9,
      kind: kinds[i] ?? 'fault',
      text: 'partition n1 n2 | n3 n4 n5 n6 n7 n8 n9 n10 n11',
    }))
    expect(texts(healthTimelineRows({ ...busy, nowNs: 120e9, marks }, 80, style))[1]).toMatch(expected)
  })

  it('spans the last two minutes of a long run', () => {
    expect(texts(healthTimelineRows({ ...busy, nowNs: 900e9 }, 72, style))[0]).toMatch(/^ -2 min /)
  })
})

describe('the health timeline of a long run', () => {
  it('is unaffected by history before the visible window', () => {
    const states = ['healthy', 'degraded', 'unhealthy'] as const
    const healthTimeline = Array.from({ length: 9_000 }, (_, i) => ({ state: states[i % 3] ?? 'healthy', fromNs: i * 2e9 }))
    const late = { nowNs: 18_000e9, marks: [] }
    const rows = healthTimelineRows({ ...late, healthTimeline }, 100, style)
    expect(new Set(texts(rows)[0]?.match(/[▂▅█]/g))).toEqual(new Set('▂▅█'))
    expect(healthTimelineRows({ ...late, healthTimeline: healthTimeline.slice(-100) }, 100, style)).toEqual(rows)
  })
})

describe('the sidebar', () => {
  const throughput = Array.from({ length: 10 }, (_, i) => ({ atNs: (10 + i) * 1e9, ...point }))

  it('shows the topology, charts under load, faults and invariants', () => {
    const invariants = [
      { name: 'at most one leader in each term', holds: true, why: '' },
      { name: 'log matching', holds: false, why: 'n1 and n2 differ at 3' },
    ]
    const at = (scene: Scene) => texts(sidebarRows({ ...scene, invariants }, { columns: 40, rows: 24 }, style))
    const rows = at({ ...busy, throughput })
    expect(rows[0]).toMatch(/^cluster/)
    expect(rows[1]).toContain('● n1  ● n2  ● n3  ★ n4  ● n5')
    expect(rows).toContainEqual(expect.stringMatching(/^throughput 200 ops\/s +highest 200$/))
    expect(rows).toContain('▲ n3 dead')
    expect(rows).toContain('✓ at most one leader in each term')
    expect(rows).toContain('✗ log matching')
    expect(rows.length).toBeLessThanOrEqual(24)
    expect(at({ ...busy, throughput, timing: 1 }).join()).not.toContain('highest')
    // A single command is too little activity for the throughput chart to appear.
    expect(at(busy).join()).not.toContain('throughput')
  })

  it("gives the charts' space to the invariants, and counts those that still do not fit", () => {
    const invariants = Array.from({ length: 8 }, (_, i) => ({ name: `rule ${i + 1}`, holds: true, why: '' }))
    const scene = { ...busy, throughput, faults: ['n1 dead', 'n2 dead', 'n3 dead'], invariants }
    expect(texts(sidebarRows(scene, { columns: 40, rows: 17 }, style))).toContain('✓ rule 8')
    const rows = texts(sidebarRows(scene, { columns: 40, rows: 14 }, style))
    expect(rows.length).toBe(14)
    expect(rows.at(-1)).toMatch(/^ {2}and \d more$/)
  })
})

describe('help', () => {
  const helpRows = (topic: number, scene = healthyScene, area = { columns: 99, rows: 20 }) => {
    const state = { scroll: 0, filter: '', node: null }
    const { head, body } = helpSheet({ topic, views, dashboard: null }, { scene, state, area, style, need: 100 })
    return texts([...head, ...body])
  }

  it('wraps around its pages and lists every view', () => {
    expect(helpRows(0)).toEqual(helpRows(5))
    expect(helpRows(-1).join('\n')).toContain('2 messages')
  })

  it('describes the running mode from the data that the mode supplies', () => {
    const banner = { claim: 'count', tries: ['add n 1', 'kill n2', 'get n'], keeps: { word: 'tally', means: 'the counts' } }
    const said = (topic: number) => helpRows(topic, { ...healthyScene, banner, facts: [] }).join('\n')
    for (const line of banner.tries) expect(said(0)).toContain(` ${line} `)
    expect(said(4)).toMatch(/4 tally +the counts/)
    const all = [0, 1, 2, 3, 4].map(said).join('\n')
    expect(all).not.toMatch(/leader|leads|follow|\blog\b|Oslo|Raft|Dynamo/)
  })

  it('offers undo beside recover', () => {
    expect(helpRows(0).join('\n')).toMatch(/undo +undoes the last fault\n +recover/)
  })

  it('explains the numbers of the top row', () => {
    expect(helpRows(3).join('\n')).toMatch(/f=2 +this cluster[\s\S]*p50 3 +p99 9 ms +half of/)
    expect(helpRows(3).join('\n')).toMatch(/\d+ ms since due +p99/)
  })

  it('is not truncated on a small screen, and moves a description that does not fit below its term', () => {
    const area = { columns: 79, rows: 19 }
    for (const topic of [0, 1, 2, 3, 4]) {
      const rows = helpRows(topic, healthyScene, area)
      expect(rows.join('\n')).not.toContain('…')
      expect(rows.length).toBeLessThan(area.rows)
    }
  })
})
