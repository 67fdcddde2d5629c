import { describe, expect, test } from 'vitest'
import { everyNth, quickOr } from '../../quick-tier.ts'
import { runInVirtualTime, type VirtualRunOptions } from './virtual-run.ts'

const cut = { isolate: ['n0'], fromMs: 500 }
const restart = { node: 'n0', atMs: 1000 }
const echo = { workload: 'echo', nodeCount: 1 }
const ids = { workload: 'unique-ids' }
const broadcast = { workload: 'broadcast' }
const gSet = { workload: 'g-set' }
const pnCounter = { workload: 'pn-counter', node: 'counter' }
const gCounter = { workload: 'g-counter', node: 'counter', latencyMs: 10 }
const linKv = { workload: 'lin-kv', latencyMs: 10, uniformLatency: true, rate: 200 }

/** The options of a run, the bug, and what the explanation must say. */
type Case = readonly [options: VirtualRunOptions, bug: string, explanation: RegExp]

const BUGS: readonly Case[] = [
  [echo, 'changed-text', /came back as "PLEASE ECHO/],
  [echo, 'drops-requests', /ended with net-timeout; 1 of 20/],
  [echo, 'wrong-in-reply-to', /ended with net-timeout/],
  [echo, 'extra-key', /ended with malformed-rpc-response/],
  [ids, 'counter-only', /the id 1 was handed out on n\d .* and again on n\d/],
  [{ ...ids, rate: 1000, timeLimitMs: 100 }, 'milliseconds', /and again/],
  [{ ...ids, nodeCount: 12, rate: 150 }, 'no-separator', /the id "n11\d"/],
  [{ ...ids, restart }, 'counter-in-memory', /"n0-1" was handed out on n0 .* and again on n0/],
  [broadcast, 'no-forwarding', /was acknowledged .* but is missing from the last read/],
  [{ ...broadcast, cut }, 'no-retry', /missing from the last read/],
  [{ ...broadcast, rate: 150 }, 'last-100', /^0 was acknowledged/],
  [broadcast, 'strings', /it has the string "0"/],
  [gSet, 'no-forwarding', /missing from the last read/],
  [gSet, 'overwriting-merge', /missing from the last read/],
  [gCounter, 'no-cas', /final read .* answered \d+, but \d+ adds allow \d+$/],
  [gCounter, 'retried-delta', /final read/],
  [{ ...gCounter, nodeCount: 10 }, 'stale-read', /final read/],
  [gCounter, 'maximum-of-totals', /final read/],
  [pnCounter, 'maximum-of-net-sums', /final read/],
  [gCounter, 'half-applied', /adds allow \d+ or \d+$/],
  [linKv, 'local-store', / key 0: c\d+/],
  [linKv, 'follower-reads', / key 0: c\d+/],
  [{ ...linKv, cut }, 'deposed-leader', / key 0: c\d+/],
  [linKv, 'early-ack', / key 0: c\d+/],
  [{ ...linKv, timeLimitMs: 5000 }, 'cas-as-read-and-write', / key 0: c\d+/],
  [linKv, 'refused-but-written', / key 0: c\d+/],
  [linKv, 'seq-kv', / key 0: c\d+/],
  [linKv, 'lww-kv', / key 0: c\d+/],
]

const GAPS: readonly Case[] = [
  [broadcast, 'deaf-node', /final read on n1 .* lacks \d+ and \d+ more, which another node has/],
  [broadcast, 'invented', /has -1, which nobody had added/],
  [broadcast, 'refused-but-kept', /has 3, although its broadcast was refused/],
  [broadcast, 'repeated', /more than once/],
  [pnCounter, 'wild-first-read', /answered 1000000, but the adds sent by then allow only/],
  [pnCounter, 'unanswered-reads', /3 of 3 final reads returned no value/],
  [gCounter, 'unshared-delta', /final reads disagree/],
  [linKv, 'wrong-20', /wrongly answered with null, error 20 .* or error 22/],
  [linKv, 'wrong-22', /wrongly answered with null, error 20 .* or error 22/],
  [linKv, 'null-reads', /wrongly answered with null, error 20 .* or error 22/],
]

const CORRECT: readonly VirtualRunOptions[] = [
  echo,
  { ...ids, nodeCount: 12, rate: 150, cut, restart },
  { ...ids, bug: 'big-integers' },
  { ...ids, bug: 'arrays' },
  { ...broadcast, cut },
  { ...broadcast, bug: 'flood' },
  { ...gSet, cut },
  { ...pnCounter, cut },
  { ...gCounter, nodeCount: 10, bug: 'seq-kv' },
  { ...linKv, cut },
  { ...linKv, concurrency: 3 },
  { ...linKv, nodeCount: 11, rate: 100 },
  // Without a cut, the leader of this variant is never deposed.
  { ...linKv, bug: 'deposed-leader' },
]

const named = (cases: readonly Case[]) => cases.map(([options, bug, explanation]) => ({ ...options, bug, explanation }))

describe("the checkers of Maelstrom's workloads", () => {
  test.each(quickOr(CORRECT.slice(0, 10), CORRECT))('accept a correct $workload node (case %#)', async (options) => {
    const { verdict, gaps, leftOut, history } = await runInVirtualTime(options)
    expect([verdict.verdict, gaps, leftOut], verdict.why).toEqual(['valid', [], []])
    const kinds = (type: string) => new Set(history.filter((event) => event.type === type).map(({ f }) => f))
    expect(kinds('ok')).toEqual(kinds('invoke'))
  })

  test.each(everyNth(4, named(BUGS)))('reject a $workload node with the bug $bug', async (options) => {
    const { verdict, history } = await runInVirtualTime(options)
    expect(verdict).toMatchObject({ verdict: 'invalid', why: expect.stringMatching(options.explanation) })
    expect(verdict.witness.length).toBeGreaterThan(1)
    expect(verdict.witness.every((event) => history.includes(event))).toBe(true)
  })

  test.each(everyNth(3, named(GAPS)))('accept a $workload node with the bug $bug, but report a gap', async (options) => {
    const { verdict, gaps } = await runInVirtualTime(options)
    expect(verdict.verdict, verdict.why).toBe('valid')
    expect(gaps.map(({ why }) => why)).toEqual([expect.stringMatching(options.explanation)])
    expect(gaps[0]?.witness.length).toBeGreaterThan(1)
  })

  test('give no verdict on ids that have no order', async () => {
    const { verdict } = await runInVirtualTime({ ...ids, bug: 'objects' })
    expect(verdict).toMatchObject({ verdict: 'unknown', why: expect.stringMatching(/no id occurs twice .* cannot sort/) })
  })

  test('find the ids of a single leader unique, although a cut makes it unavailable', async () => {
    const { verdict } = await runInVirtualTime({ ...ids, bug: 'one-leader', cut })
    expect(verdict.verdict).toBe('valid')
    expect(verdict.open).toBeGreaterThan(0)
  })
})
