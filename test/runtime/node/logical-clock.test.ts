import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { causalOrderOf, eventNameOf } from '../../../src/protocol/logical-timestamps.ts'
import { formatStamp, LogicalClock, type SendTimestamp } from '../../../src/runtime/node/logical-clock.ts'
import { VarintReader } from '../../../src/runtime/node/wire/varint.ts'
import { crc32 } from './support.ts'

const RUN = 7

/** Simulates a message from one clock to the other, and returns the formatted timestamp of the send event. */
function tell(from: readonly [string, LogicalClock], to: LogicalClock): string {
  const sent = from[1].onSend()
  to.onReceive(from[0], sent)
  return formatStamp(from[0], sent)
}

describe('logical clocks on messages', () => {
  it('two commands that reach two bank replicas at the same time are concurrent', () => {
    const [c1, c2, n1, n2] = ['c1', 'c2', 'n1', 'n2'].map((id) => new LogicalClock(id, 1)) as [
      LogicalClock,
      LogicalClock,
      LogicalClock,
      LogicalClock,
    ]
    const pay = tell(['c1', c1], n1)
    const interest = tell(['c2', c2], n2)
    expect([c1.lamport, c2.lamport, n1.lamport, n2.lamport]).toEqual([1, 1, 2, 2])
    const [one, other] = [n1.onSend(), n2.onSend()]
    expect([one.lamport, other.lamport]).toEqual([3, 3])
    n2.onReceive('n1', one)
    n1.onReceive('n2', other)
    expect([n1.lamport, n2.lamport]).toEqual([4, 4])
    expect(n2.stamp().split(' ').sort()).toEqual(['5', 'c1:1', 'c2:1', 'n1:2', 'n2:4'])
    expect([causalOrderOf(pay, interest), causalOrderOf(interest, formatStamp('n1', one))]).toEqual(['concurrent', 'concurrent'])
    expect(causalOrderOf(pay, formatStamp('n1', one))).toBe('before')
  })

  it('the probe does not create causal order between servers', () => {
    const [n1, n2, probe] = [new LogicalClock('n1', 1), new LogicalClock('n2', 1), new LogicalClock('p0', 1)]
    const answer = tell(['n1', n1], probe)
    tell(['p0', probe], n2)
    expect(causalOrderOf(answer, n2.stamp())).toBe('concurrent')
  })

  it('counts messages received before they were sent by wall clock, also across 32-bit wraparound', () => {
    const [ahead, behind] = [new LogicalClock('n1', 1), new LogicalClock('n2', 1)]
    ahead.beginTurn(2 ** 32 + 2)
    tell(['n1', ahead], behind)
    behind.beginTurn(2 ** 32 - 3)
    expect(behind.receivedBeforeSent).toEqual({ wall: 1, lamport: 0 })
    tell(['n1', ahead], behind)
    behind.beginTurn(2 ** 32 + 2)
    expect(behind.receivedBeforeSent).toEqual({ wall: 1, lamport: 0 })
  })

  it('a varint of hundreds of bytes in a datagram does not crash the node', () => {
    const [n1, n2, n3] = [new LogicalClock('n1', 1), new LogicalClock('n2', 1), new LogicalClock('n3', 1)]
    tell(['n3', n3], n2)
    const sent = n2.onSend()
    // Keep the first three bytes (n3's name and incarnation), and make its event count a varint of nearly 400 bytes.
    const past = new Uint8Array(400).fill(0xff)
    past.set(sent.vector.subarray(0, 3))
    past[399] = 1
    // Check the varint first: if the clock below merged a count of `Infinity`, the test would hang.
    expect(new VarintReader(past, 3).next()).toBeLessThan(2 ** 49)
    n1.onReceive('n2', { ...sent, vector: past })
    expect(n1.onSend().vector.length).toBeGreaterThan(sent.vector.length)
  })

  it.each(['merge-without-tick', 'tick-without-merge'] as const)('%s violates the Lamport clock condition', (rule) => {
    const [n1, n2] = [new LogicalClock('n1', 1), new LogicalClock('n2', 1, rule)]
    for (let i = 0; i < 3; i++) n1.tick()
    tell(['n1', n1], n2)
    expect(n2.receivedBeforeSent.lamport).toBe(1)
  })

  it('the causal order of any two events matches the graph of messages and disk writes', async () => {
    const step = fc.record({
      does: fc.constantFrom('send', 'send', 'hear', 'hear', 'store', 'restart', 'wipe'),
      who: fc.nat(3),
      what: fc.nat(30),
    })
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 120 }), (steps) => sameAsGraph(steps)),
      { numRuns: 150 },
    )
  })
})

interface Step {
  readonly does: string
  readonly who: number
  readonly what: number
}

/** An event in the happened-before graph, with all events that causally precede it. */
interface Told {
  readonly stamp: string
  readonly causes: ReadonlySet<Told>
}

/**
 * Runs the steps (send, receive, store, restart), tracking each event's causes. Checks the clocks against that for every pair of events.
 */
function sameAsGraph(steps: readonly Step[]): void {
  const ids = ['n1', 'n2', 'b0', 'l3']
  const ends = ids.map((id) => ({
    id,
    life: 1,
    clock: new LogicalClock(id, 1),
    past: new Set<Told>(),
    saved: null as Uint8Array | null,
    stored: new Set<Told>(),
  }))
  const sent: { readonly from: string; readonly at: SendTimestamp; readonly event: Told }[] = []
  for (const { does, who, what } of steps) {
    const end = ends[who]
    if (end === undefined) continue
    if (does === 'send') {
      const at = end.clock.onSend()
      const event: Told = { stamp: formatStamp(end.id, at), causes: new Set(end.past) }
      end.past.add(event)
      sent.push({ from: end.id, at, event })
    } else if (does === 'hear') {
      const message = sent[what % Math.max(1, sent.length)]
      if (message === undefined || message.from === end.id) continue
      end.clock.onReceive(message.from, message.at)
      for (const event of [message.event, ...message.event.causes]) end.past.add(event)
    } else if (does === 'store') {
      end.saved = end.clock.save(RUN, crc32)
      end.stored = new Set(end.past)
    } else if (end.life < 2) {
      end.life++
      end.clock = new LogicalClock(end.id, end.life)
      if (does === 'restart' && end.saved !== null) end.clock.restore(end.saved, RUN, crc32)
      end.past = does === 'restart' ? new Set(end.stored) : new Set()
    }
  }
  for (const { event: a } of sent) {
    for (const { event: b } of sent) {
      if (a === b) continue
      const order = b.causes.has(a) ? 'before' : a.causes.has(b) ? 'after' : 'concurrent'
      expect(`${eventNameOf(a.stamp)} ${causalOrderOf(a.stamp, b.stamp)} ${eventNameOf(b.stamp)}`).toBe(
        `${eventNameOf(a.stamp)} ${order} ${eventNameOf(b.stamp)}`,
      )
      if (order === 'before') expect(Number(a.stamp.split(' ')[0])).toBeLessThan(Number(b.stamp.split(' ')[0]))
    }
  }
}
