/** Tests the pane of slow motion, frame by frame. */
import { expect, test } from 'vitest'
import type { ImpairedLink, MessageInFlight } from '../../../src/events/event-types.ts'
import { type NodeScene, startingNode } from '../../../src/events/scene/scene.ts'
import { flightRows } from '../../../src/tui/panes/messages-in-flight.ts'
import { screenLayout } from '../../../src/tui/screen/layout.ts'
import { renderRow } from '../../../src/tui/style/styled-text.ts'

const style = { colour: false, ascii: true }

function draw(messages: readonly MessageInFlight[], nowNs: number, count = 3, area = { columns: 48, rows: 4 }): string[] {
  const nodes = Array.from({ length: count }, (_, i): NodeScene => ({ ...startingNode(`n${i + 1}`), state: 'live' }))
  const scene = { nodes, nowNs, impairedLinks: [], slowMotion: { speed: 0.05, messages } }
  return flightRows({ scene, withRoles: false }, area, style).map((row) => renderRow(row, style).trimEnd())
}

const vote = (to: string): MessageInFlight => ({ from: 'n1', to, label: 'vote', sentNs: 100, dueNs: 200 })

test('a broadcast has one row, in which each arrow grows to its receiver and stays', () => {
  expect([50, 100, 150, 900].map((nowNs) => draw([vote('n2'), vote('n3')], nowNs)[1])).toEqual([
    '      |           |           |           |',
    '      n1>all vote +>......................|',
    '      n1>all vote +----->----->...........|',
    '      n1>all vote +---------->----------->|',
  ])
})

function drawNodes(changes: readonly Partial<NodeScene>[], impairedLinks: readonly ImpairedLink[] = []): string[] {
  const nodes = changes.map((change, i): NodeScene => ({ ...startingNode(`n${i + 1}`), state: 'live', ...change }))
  const input = { scene: { nodes, nowNs: 0, impairedLinks }, withRoles: false }
  return flightRows(input, { columns: 52, rows: 8 }, style).map((row) => renderRow(row, style).trimEnd())
}

function cut(a: string, b: string): ImpairedLink[] {
  return [
    { from: a, to: b, cut: true, words: 'cut' },
    { from: b, to: a, cut: true, words: 'cut' },
  ]
}

test('a lost message says why it was lost', () => {
  expect(draw([vote('n2'), { ...vote('n3'), lostAt: 'link' }], 900)[1]).toBe('      n1>all vote +---------->.......lost x')
  expect(draw([{ ...vote('n2'), lostAt: 'receiver' }], 900)[1]).toBe('      |n1>n2 vote +......down x           |')
})

test.each([3, 5, 12])('among %i nodes, the cross of a broadcast stands on the line of the node that misses it', (count) => {
  const area = { columns: 80, rows: 4 }
  const ids = Array.from({ length: count }, (_, i) => `n${i + 1}`)
  const lines = [...(draw([], 0, count, area)[1] ?? '').matchAll(/\|/g)].slice(1)
  for (const from of ids) {
    const others = ids.filter((id) => id !== from)
    for (const missed of others) {
      const messages = others.map((to): MessageInFlight => ({ ...vote(to), from, ...(to === missed && { lostAt: 'link' }) }))
      expect(draw(messages, 900, count, area)[1]?.indexOf('x')).toBe(lines[ids.indexOf(missed)]?.index)
    }
  }
})

test('a message has its number at its receiver, from its departure until it arrives', () => {
  const messages = [
    { ...vote('n2'), number: 7 },
    { ...vote('n3'), number: 8 },
  ]
  expect(draw(messages, 100)[1]).toBe('      n1>all vote +>..........#7..........#8')
  expect(draw(messages, 200)[1]).not.toContain('#')
})

test('a message in flight is shown or counted, however many others follow it', () => {
  const messages = [{ ...vote('n2'), number: 1, dueNs: 999 }, ...Array.from({ length: 4 }, () => vote('n2'))]
  expect(draw(messages, 150).at(-1)).toBe(' and 3 more in flight')
  expect(draw(messages, 200)[1]).toContain('#1')
})

test('the probe is hidden', () => {
  expect(draw([{ ...vote('n2'), isRoutine: true, isProbe: true }], 150)).toEqual(draw([], 150))
})

test('the columns show their side of a partition, or the nodes that they are cut off from', () => {
  expect(drawNodes([{}, {}, {}], [...cut('n1', 'n2'), ...cut('n2', 'n3')])[0]).toBe('  partition  [-- side 1 -][-- side 2 -][-- side 1 -]')
  expect(drawNodes([{}, {}, {}], cut('n1', 'n3'))[0]).toMatch(/^cut off from +n3 +n1$/)
})

test('an election timer is a number and a bar', () => {
  const timer = (leftMs: number) => ({ electionTimer: { leftMs, maxMs: 600 } })
  expect(drawNodes([timer(600), {}, timer(90)])[1]).toBe(' election in  600ms######                90ms#.....')
})

test.each([
  [['n1'], false, '#o waiting, 1 reply (its own)'],
  [['n1'], true, '#o no quorum, 1 reply (its own)'],
  [['n1', 'n4 for n2'], true, '## quorum reached, 2 replies (its own, n4 for n2)'],
])('a request shows the replies %j against its quorum', (replies, isDecided, text) => {
  const quorums = [{ request: 'put a', quorum: 'W' as const, needed: 2, replies, isDecided }]
  expect(drawNodes([{ quorums }]).at(-1)).toBe(` put a at n1: W=2 ${text}`)
})

test('a routine message moves in the last row, and leaves no trace', () => {
  const heartbeat: MessageInFlight = { ...vote('n3'), label: 'beat', isRoutine: true }
  expect(draw([heartbeat], 150).at(-1)).toContain('beat>')
  expect(draw([heartbeat], 201)).toEqual(draw([], 201))
})

test('the newest messages are shown, within the area, for any number of nodes', () => {
  const messages = Array.from({ length: 30 }, (_, i): MessageInFlight => ({ ...vote('n2'), label: `m${i}\x1b[2J` }))
  for (const count of [2, 12, 128]) {
    const rows = draw(messages, 900, count, { columns: 80, rows: 6 })
    expect(rows).toHaveLength(6)
    expect(rows.every((row) => row.length <= 80 && !row.includes('\x1b'))).toBe(true)
    expect(rows[4]).toContain('m29')
  }
})

test('at 80×24 the messages take the place of the node table only in a lesson', () => {
  const layout = (guided: boolean) => screenLayout({ columns: 80, rows: 24, nodes: 5, banner: 0, guided, isSlowMotion: true })
  expect(layout(false)).toMatchObject({ nodes: 6, flights: 9 })
  expect(layout(true)).toMatchObject({ nodes: 0, flights: 9 })
})

test('a label names the receivers if it has room, and else at least the sender', () => {
  const row = (label: string): string | undefined =>
    draw(
      ['n2', 'n3'].map((to) => ({ ...vote(to), label })),
      900,
      4,
      { columns: 40, rows: 4 },
    )[1]
  expect(row('a')).toContain('n1>n2,n3 a')
  expect(row('vote')).toContain('n1: vote')
})
