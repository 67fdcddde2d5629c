/** Tests what the clients show, and which of them get a seat. */
import { expect, it } from 'vitest'
import { clientsOf, shownCommands } from '../../../src/browser-lab/ui/picture/answers.ts'
import { withoutContexts } from '../../../src/browser-lab/ui/picture/client-look.ts'
import { layOutCaptions } from '../../../src/browser-lab/ui/picture/labels/caption-layout.ts'
import { Room } from '../../../src/browser-lab/ui/picture/labels/room.ts'
import { seatingOf } from '../../../src/browser-lab/ui/picture/layout/seating.ts'
import { emptyScene } from '../../../src/events/scene/scene.ts'
import { reduceScene } from '../../../src/events/scene/scene-reducer.ts'
import { cutBetween, scene } from './scenes.ts'

const STAGE = { width: 560, height: 560 }
const EM = 18
const PARTITION = cutBetween(['n1', 'n2', 'c1'], ['n3', 'n4', 'n5', 'c2'])

function request(client, answer, faultCount = 0) {
  return { client, f: 'get', key: 'seat', atNs: 0, text: 'get seat', author: 'person', answer, faultCount }
}

function linesAtC0(shown) {
  const seating = seatingOf(shown, ['c0'], STAGE, EM, 3)
  const { lines } = layOutCaptions(shown, seating, new Room(seating)).get('c0')
  return lines.map(({ text }) => text)
}

it('keeps the latest request of each client, and gives a late answer to no other', () => {
  const ask = (time, client) => ({ time, type: 'command', text: 'get a', author: 'person', request: { client, f: 'get', key: 'a' } })
  const answer = (sinceNs, value) => ({ time: 9, type: 'answer', command: 'get a', sinceNs, answer: { status: 'ok', value } })
  const events = [ask(1, 'c1'), ask(2, 'c2'), ask(3, 'c1'), answer(2, 'x'), answer(1, 'y')]
  expect(events.reduce(reduceScene, emptyScene('raft', [])).requests).toMatchObject([
    { client: 'c2', answer: { value: 'x' } },
    { client: 'c1', answer: null },
  ])
})

it.each([
  ['an ellipse', {}],
  ['a partition', { impairedLinks: PARTITION }],
  ['tiers', { picture: { tiers: [{ name: '', members: ['n1'] }] } }],
  ['a ring', { picture: { ring: { n1: 0, n2: 0.2, n3: 0.4, n4: 0.6, n5: 0.8 } } }],
])('tells the outcomes apart in %s', (_, layout) => {
  const answers = [null, { status: 'ok', value: 'free' }, { status: 'fail', code: 'no-quorum' }, { status: 'unknown', code: 'timeout' }]
  const shown = answers.map((answer) => linesAtC0(scene({ ...layout, requests: [request('c0', answer)] })).at(-1))
  expect(new Set(shown).size).toBe(answers.length)
  expect(shown[1]).toContain('free')
})

it('leaves out an answer that it would have to cut', () => {
  expect(linesAtC0(scene({ requests: [request('c0', { status: 'ok', value: 'x'.repeat(200) })] }))).toEqual([])
})

it('shows a context once the lesson has introduced clocks', () => {
  const shown = scene({ requests: [{ ...request('c0', { status: 'ok', value: 'free' }), clock: '[(n1,2),(n2,1)]' }] })
  expect(linesAtC0(shown).at(-1)).toContain('[(n1,2),(n2,1)]')
  expect(linesAtC0(withoutContexts(shown)).at(-1)).toContain('free')
})

it('seats c0 in a lesson with clients of its own only if it has sent a request', () => {
  expect(clientsOf(['c0'], scene({ namedClients: ['c1'] }))).toEqual(['c1'])
  expect(clientsOf([], scene({ namedClients: ['c1'], requests: [request('c0', null)] }))).toEqual(['c0', 'c1'])
})

it("seats c0 in the gap of a lesson's partition only if it has sent a request since", () => {
  const isSeated = (faultCount) => {
    const shown = scene({ impairedLinks: PARTITION, namedClients: [], faultCount: 1, requests: [request('c0', null, faultCount)] })
    return seatingOf(shown, ['c0', 'c1', 'c2'], STAGE, EM).clients.has('c0')
  }
  expect([isSeated(0), isSeated(1)]).toEqual([false, true])
})

it('marks an answer as earlier once a repair follows it, but not one that comes afterwards', () => {
  const ask = (time, client) => ({ time, type: 'command', text: 'get a', author: 'person', request: { client, f: 'get', key: 'a' } })
  const answer = (sinceNs) => ({ time: 9, type: 'answer', command: 'get a', sinceNs, answer: { status: 'ok', value: 'x' } })
  const events = [ask(1, 'c1'), ask(2, 'c2'), answer(1), { time: 9, type: 'undone', text: 'heal' }, answer(2)]
  const { requests } = events.reduce(reduceScene, emptyScene('raft', []))
  expect(requests.map(({ isEarlier }) => isEarlier)).toEqual([true, undefined])
})

it('shows each row of a table as a line, without the request before it', () => {
  const table = [
    ['requests', '712 ok', '0 fail'],
    ['since due', '', 'p99 9 ms'],
  ]
  const commands = [
    { atNs: 0, text: 'get a', author: 'person', answer: { status: 'ok', value: '1' } },
    { atNs: 1, text: 'load stop', author: 'person', answer: { status: 'ok', text: '712 ok', table } },
  ]
  const shown = shownCommands({ ...emptyScene('raft', []), commands, operations: ['get'] })
  expect(shown.map(({ answer }) => answer)).toEqual(['requests: 712 ok, 0 fail\nsince due: p99 9 ms'])
})
