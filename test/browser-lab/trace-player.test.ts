import { expect, it } from 'vitest'
import { TracePlayer } from '../../src/browser-lab/playback/trace-player.ts'
import { emptyScene } from '../../src/events/scene/scene.ts'

const scene = emptyScene('raft', ['n1', 'n2', 'n3'])
const turn = (atMs, actor) => ({ atMs, actor, scene, lesson: null, nodes: new Map() })
const send = (atMs, from, to, label, more = {}) => ({
  ...turn(atMs, from),
  sent: { from, to, label, sentNs: atMs * 1e6, dueNs: atMs * 1e6, ...more },
})

/** Returns the messages as they were drawn, and the real time that the events took. */
function played(events, speed = 1) {
  const points = [turn(0, null), ...events, turn(20, null)]
  const player = new TracePlayer({ point: (index) => points[index] }, 0, 0)
  const messages = new Set()
  let realMs = 0
  for (; player.atMs < 20 && realMs < 1e6; realMs += 20) {
    player.play(20, speed, 20)
    for (const message of player.messages) messages.add(message)
  }
  return { messages: [...messages], realMs }
}

it('draws a broadcast at once, and a reply only after its request has arrived', () => {
  const [a, b, reply] = played([send(1, 'n1', 'n2', 'vote'), send(1.01, 'n1', 'n3', 'vote'), send(1.1, 'n2', 'n1', 'yes')]).messages
  expect(b.sentNs).toBe(a.sentNs)
  expect(reply.sentNs).toBeGreaterThanOrEqual(a.dueNs)
})

it('does not wait for routine messages', () => {
  expect(played([send(1, 'n1', 'n2', 'heartbeat', { isRoutine: true }), turn(1.1, 'n2')]).realMs).toBe(20)
})

it('waits only for the first of many retries, and for more of them when played slowly', () => {
  const retries = Array.from({ length: 40 }, (_, at) => (at % 2 ? send(at / 4, 'n1', 'n2', 'ask') : send(at / 4, 'n2', 'n1', 'ask')))
  const awaited = (speed) => played(retries, speed).messages.filter(({ isRoutine }) => !isRoutine).length
  expect([awaited(1), awaited(1 / 3)]).toEqual([3, 9])
})
