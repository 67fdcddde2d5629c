/** Tests what moves in the picture: the shown time, the messages of slow motion, the sample at speed 1, and the timers. */
import { describe, expect, it } from 'vitest'
import { Animation } from '../../../src/browser-lab/ui/picture/motion/animation.ts'
import { followFlights } from '../../../src/browser-lab/ui/picture/motion/flights.ts'
import { isStillPossible, MAX_SAMPLED, sampleFlights } from '../../../src/browser-lab/ui/picture/motion/sampled-flights.ts'
import type { MessageInFlight, MessageRecord } from '../../../src/events/event-types.ts'
import { PROBE_KEY } from '../../../src/protocol/endpoint-ids.ts'
import { cut, MS, message, moment, node, scene } from './scenes.ts'

const slow = (speed: number, ...messages: MessageInFlight[]) => scene({ slowMotion: { speed, messages } })

describe('flights', () => {
  it('hides the probe, and draws a datagram once', () => {
    const messages = [
      message('n1', 'n2', 0, { label: 'heartbeat', isRoutine: true }),
      message('n1', 'n2', 0, { number: 1 }),
      message('n1', 'n3', 0, { isRoutine: true, isProbe: true }),
    ]
    expect(followFlights([], messages, [], 0)).toMatchObject([{ label: 'append', number: 1, isRoutine: false }])
  })

  it('takes an answer for a reply, but not the next request or a broadcast', () => {
    const messages = [
      message('n1', 'n2', 0),
      message('n2', 'n1', 21),
      message('n1', 'n2', 42),
      message('n2', 'n1', 63),
      message('n2', 'n3', 63),
    ]
    expect(followFlights([], messages, [], 0).map(({ isReply }) => isReply)).toEqual([false, true, false, false, false])
  })

  it('stops a message at the cut, at a dead receiver, or where it was dropped', () => {
    const dropped = message('n1', 'n4', 0, { number: 1 })
    const later = [
      { ...dropped, lostAt: 'link' } as const,
      message('n1', 'n2', 0, { lostAt: 'link' }),
      message('n1', 'n3', 0, { lostAt: 'receiver' }),
    ]
    const flights = followFlights(followFlights([], [dropped], [], 0), later, [], 5 * MS)
    expect(followFlights(flights, later, [], 9 * MS).map(({ stop }) => stop?.at)).toEqual([0.25, 'cut', 1])
  })

  it('keeps a held message until its link releases it', () => {
    const links = [{ from: 'n1', to: 'n2', cut: false, held: true, words: 'held' }]
    const messages = [message('n1', 'n2', 0, { number: 1 })]
    const held = followFlights(followFlights([], messages, links, 0), messages, links, 900 * MS)
    expect(held).toMatchObject([{ stop: { why: 'held' } }])
    expect(followFlights(held, messages, [], 901 * MS)).toEqual([])
  })
})

describe('the sample at speed 1', () => {
  const record = (
    atUs: number,
    from: string,
    to: string,
    body: { type: string; key?: string; id?: number; re?: number },
  ): MessageRecord => [atUs, from, to, body.type, 'passed', 100, '', JSON.stringify(body)]

  it('plays a message after its cause, and leaves out the probe with its answers', () => {
    const traced = [
      record(0, 'c0', 'n1', { type: 'put' }),
      record(200, 'n1', 'n2', { type: 'replicate' }),
      record(300, 'n3', 'n4', { type: 'read', key: PROBE_KEY, id: 9 }),
      record(500, 'n4', 'n3', { type: 'value', re: 9 }),
      record(600, 'n2', 'n1', { type: 'read-index' }),
    ]
    const flights = sampleFlights([], scene({ traced, probeMessages: ['read-index'] }), 0)
    expect(flights.map(({ label }) => label)).toEqual(['put', 'replicate'])
    expect(flights[1]?.sentNs).toBe(flights[0]?.dueNs)
    expect(flights.map((flight) => isStillPossible(flight, scene({ impairedLinks: [cut('n1', 'n2')] })))).toEqual([true, false])
  })

  it('is bounded', () => {
    const traced = Array.from({ length: 600 }, (_, at) => record(at, 'c0', 'n1', { type: `type${at}` }))
    expect(sampleFlights([], scene({ traced }), 0)).toHaveLength(MAX_SAMPLED)
  })
})

describe('the shown time', () => {
  it('eases through a step, and then rests', () => {
    const animation = new Animation()
    const stopped = slow(0, message('n1', 'n2', 0, { number: 1 }))
    animation.show(stopped, moment(0))
    expect(animation.isMoving).toBe(false)
    animation.show(stopped, moment(10, 20))
    animation.advance(16)
    expect(animation.nowNs).toBeGreaterThan(0)
    expect(animation.nowNs).toBeLessThan(5 * MS)
    animation.advance(3_000)
    expect([animation.nowNs, animation.isMoving]).toEqual([10 * MS, false])
  })

  it('jumps back at once, and forgets the messages of the future', () => {
    const animation = new Animation()
    animation.show(slow(0.05, message('n1', 'n2', 100)), moment(110))
    expect(animation.flights).toHaveLength(1)
    animation.show(slow(0.05), moment(105))
    expect([animation.nowNs, animation.flights]).toEqual([105 * MS, []])
  })

  it('runs a timer down between two reports, and restarts it with a new one', () => {
    const animation = new Animation()
    const leftAt = (labMs: number, leftMs: number): number | undefined => {
      const nodes = [node('n1', { electionTimer: { leftMs, maxMs: 400 } })]
      animation.show({ ...slow(0.05), nodes, nowNs: labMs * MS }, moment(labMs))
      animation.advance(Number.POSITIVE_INFINITY)
      return animation.timers[0]?.[1]
    }
    expect([leftAt(0, 200), leftAt(40, 200), leftAt(80, 123), leftAt(90, 400)]).toEqual([0.5, 0.4, 0.3, 1])
  })
})
