/** Tests what the page's space-time diagram makes of a run's events. */

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { causalPastOf, timestampsOf } from '../../src/browser-lab/diagram/causality.ts'
import { columnsOf } from '../../src/browser-lab/diagram/columns.ts'
import { drawnRunOf, MAX_STEPS } from '../../src/browser-lab/diagram/drawn-run.ts'
import { QuorumReplies } from '../../src/browser-lab/diagram/quorum-replies.ts'
import { diagramStartOf, viewsOf } from '../../src/browser-lab/lesson/direction.ts'
import { placeSteps } from '../../src/browser-lab/ui/diagram/rows.ts'

const ALL = { fromMs: 0, untilMs: Number.POSITIVE_INFINITY }
const send = (message, process, to, label = `m${message}`) => ({ kind: 'send', process, to, message, label })
const receive = (message, process) => ({ kind: 'receive', process, message })
/** The events of an inner list happen at the same time. */
const logOf = (...moments) => moments.flatMap((events, atMs) => [events].flat().map((event) => ({ ...event, atMs })))

/** A write with a quorum of two: n1 answers after n2's reply, and before n3's. */
const WRITE = logOf(
  { kind: 'invoke', process: 'c1', text: 'put' },
  send(0, 'c1', 'n1'),
  receive(0, 'n1'),
  [send(1, 'n1', 'n2'), send(2, 'n1', 'n3')],
  receive(1, 'n2'),
  send(3, 'n2', 'n1'),
  receive(2, 'n3'),
  send(4, 'n3', 'n1'),
  receive(3, 'n1'),
  send(5, 'n1', 'c1'),
  receive(4, 'n1'),
  receive(5, 'c1'),
  { kind: 'complete', process: 'c1', text: 'ok' },
)
const PROCESSES = ['c1', 'n1', 'n2', 'n3']

/** Each number sends a message, or delivers one of those that are under way. */
const randomLog = fc.array(fc.nat(1_000), { maxLength: 60 }).map((choices) => {
  const underWay = []
  const events = choices.map((choice, message) => {
    const [arrived] = choice % 2 === 0 ? underWay.splice(choice % Math.max(1, underWay.length), 1) : []
    if (arrived !== undefined) return receive(arrived.message, arrived.to)
    const from = (choice >> 1) % 4
    underWay.push(send(message, PROCESSES[from], PROCESSES[(from + 1 + (choice % 3)) % 4]))
    return underWay.at(-1)
  })
  return logOf(...events)
})

describe('the clocks', () => {
  it('count a broadcast as one event, and take the maximum at a receive', () => {
    const stamps = [...timestampsOf(drawnRunOf(WRITE, ALL, true), PROCESSES)]
    expect(stamps.map(([{ process }, { lamport }]) => `${process}:${lamport}`).join(' ')).toBe(
      'c1:1 n1:2 n1:3 n2:4 n2:5 n3:4 n3:5 n1:6 n1:7 n1:8 c1:8',
    )
    expect(stamps.at(-1)[1].vector).toEqual([2, 4, 2, 0])
  })

  it('agree with the causal past: a vector is smaller exactly for a cause, and a Lamport time at least then', async () => {
    await fc.assert(
      fc.property(randomLog, (log) => {
        const run = drawnRunOf(log, ALL, true)
        const stamps = timestampsOf(run, PROCESSES)
        for (const [later, { vector, lamport }] of stamps) {
          const past = causalPastOf(run, later)
          const smaller = [...stamps].filter(([, other]) => other.vector.every((count, at) => count <= vector[at]))
          expect(new Set(smaller.map(([step]) => step))).toEqual(past)
          expect(smaller.filter(([, other]) => other.lamport >= lamport)).toHaveLength(1)
        }
      }),
    )
  })
})

describe('the replies of a quorum', () => {
  it('are those of the members that the node has just recorded, and not all that have arrived', () => {
    const replies = new QuorumReplies()
    replies.onReceive('n2', 'n1', 3)
    replies.onReceive('n3', 'n1', 4)
    const counted = (ageMs) => replies.countedBy('n1', () => [{ ageMs, members: ['n1', 'n3'] }])
    expect([counted(50), counted(0), counted(0)]).toEqual([[], [4], []])
  })

  it('are not guessed from the order of the arrows', () => {
    expect(drawnRunOf(WRITE, ALL, false).messages.filter(({ isCounted }) => isCounted)).toEqual([])
  })
})

describe('the drawn steps', () => {
  it('keep the first and the last of many retries, and count them', () => {
    const retries = Array.from({ length: 9 }, (_, at) => [send(at, 'c1', 'n1', 'write'), { kind: 'loss', message: at }])
    const { messages, lacksRepeats } = drawnRunOf(logOf(...retries), ALL, false)
    expect(messages.map(({ label, isLost }) => [label, isLost])).toEqual([
      ['write', true],
      ['write (sent 9 times)', true],
    ])
    expect(lacksRepeats).toBe(true)
  })

  it('leave out retransmissions that wait on a held link, but not the part of a broadcast that does', () => {
    const retries = [0, 1, 2].map((at) => send(at, 'n1', 'n3', 'ship'))
    const log = logOf(...retries, [send(3, 'n1', 'n2', 'ship'), send(4, 'n1', 'n3', 'ship')], receive(3, 'n2'))
    expect(drawnRunOf(log, ALL, false).messages.map(({ to }) => to)).toEqual(['n3', 'n2', 'n3'])
  })

  it("leave out the exchange in which a client learns a node's incarnation", () => {
    const refusal = { ...send(1, 'n1', 'c1'), endsHandshake: true }
    const log = logOf(send(0, 'c1', 'n1'), receive(0, 'n1'), refusal, receive(1, 'c1'), send(2, 'c1', 'n1'))
    expect(drawnRunOf(log, ALL, false)).toMatchObject({ messages: [{ label: 'm2' }], lacksRepeats: false })
    expect(drawnRunOf(log.slice(0, 3), ALL, false).messages).toHaveLength(2)
  })

  it('have an arrow for each copy of a message, and a level one for a message from before the period', () => {
    const log = logOf(send(0, 'n1', 'n2'), receive(0, 'n2'), receive(0, 'n2'))
    expect(drawnRunOf(log, ALL, false).messages.map(({ send, receive }) => [send?.atMs, receive?.atMs])).toEqual([
      [0, 1],
      [0, 2],
    ])
    expect(drawnRunOf(log, { ...ALL, fromMs: 2 }, false).messages).toMatchObject([{ send: null, receive: { atMs: 2 } }])
  })

  it('begin with the faults that still hold, and forget an earlier cluster', () => {
    const crash = (process) => ({ kind: 'crash', process, text: 'crashes' })
    const partition = { kind: 'fault', text: 'partition', sides: [['n1'], ['n2']] }
    const log = logOf(
      crash('n3'),
      { kind: 'reset' },
      crash('n1'),
      crash('n2'),
      { kind: 'restart', process: 'n2', text: 'restarts' },
      partition,
    )
    const { steps } = drawnRunOf(log, { ...ALL, fromMs: 100 }, false)
    expect(steps.map(({ kind, process }) => `${kind} ${process}`)).toEqual(['crash n1', 'fault null'])
  })

  it('are bounded', () => {
    const run = drawnRunOf(logOf(...Array.from({ length: 300 }, (_, at) => send(at, 'n1', 'n2'))), ALL, false)
    expect([run.steps.length, run.messages.length, run.lacksEarlierSteps]).toEqual([MAX_STEPS, MAX_STEPS, true])
  })

  it('get rows in which every arrow and every line points down, also on a phone', async () => {
    await fc.assert(
      fc.property(randomLog, fc.boolean(), (log, hasClocks) => {
        const run = drawnRunOf(log, ALL, hasClocks)
        const placed = placeSteps(run, { processes: PROCESSES, width: 360, fontPx: 12 }, () => (hasClocks ? '[1,2,3,4]' : undefined))
        for (const { send, receive } of run.messages) if (receive) expect(placed.get(receive).row).toBeGreaterThan(placed.get(send).row)
        for (const id of PROCESSES) {
          const rows = run.steps.filter(({ process }) => process === id).map((step) => placed.get(step).row)
          expect(rows).toEqual([...new Set(rows)].sort((a, b) => a - b))
        }
      }),
    )
  })
})

it('puts the sides of a partition apart, with their clients at the edges', () => {
  const log = logOf({ kind: 'fault', text: '', sides: [['n3'], ['n1', 'n2']] }, send(0, 'c1', 'n1'), send(1, 'c2', 'n3'))
  expect(columnsOf(log, ['n1', 'n2', 'n3'])).toEqual(['c2', 'n3', 'n1', 'n2', 'c1'])
  expect(columnsOf(log.slice(1), ['n1', 'n2', 'n3'])).toEqual(['c1', 'c2', 'n1', 'n2', 'n3'])
  expect(columnsOf([], ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'])).toHaveLength(6)
})

it('lets a lesson begin a diagram, continue it and leave it', () => {
  const shows = ['', 'diagram', 'lamport', null, 'diagram', 'cluster', null]
  const cards = shows.map((words) => ({ kind: 'block', passage: words === null ? '' : `<!-- show: ${words} -->` }))
  expect(cards.map((_, at) => diagramStartOf(cards, at))).toEqual([0, 1, 1, 1, 4, 5, 6])
  expect(cards.map((_, at) => viewsOf(cards, at).join())).toEqual(['', 'diagram', 'lamport', 'lamport', 'diagram', 'cluster', 'cluster'])
})
