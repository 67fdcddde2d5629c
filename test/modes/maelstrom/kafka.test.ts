import { describe, expect, test } from 'vitest'
import { kafka } from '../../../src/modes/maelstrom/workloads/kafka/kafka.ts'
import type { JsonObject } from '../../../src/util/exact-json.ts'
import { everyNth } from '../../quick-tier.ts'
import { runInVirtualTime, type VirtualRun } from './virtual-run.ts'

/** With one key in use, a client's first assign gives it the busy key, so that short runs have many polls with messages. */
function run(bug?: string): Promise<VirtualRun> {
  return runInVirtualTime({
    workload: 'kafka',
    bug,
    // One answer of another node proves no lost commit, since the commit may still be on its way.
    nodeCount: bug === 'forget-commits' ? 1 : 2,
    concurrency: 2,
    rate: 200,
    timeLimitMs: 2000,
    keyCount: 1,
    maxWritesPerKey: 60,
  })
}

describe('the kafka workload in virtual time', () => {
  test.each(everyNth(4, [undefined, 'refuse-commits', 'latest-commit', 'empty-lists']))(
    'passes the correct node (variant: %s) without a gap',
    async (variant) => {
      const { verdict, gaps } = await run(variant)
      expect(verdict).toMatchObject({ verdict: 'valid', why: expect.stringMatching(/^\d{3} acknowledged messages/) })
      expect(gaps).toEqual([])
    },
  )

  test.each(
    everyNth(4, [
      ['local-offsets', 'inconsistent-offsets'],
      ['no-cas', 'inconsistent-offsets'],
      ['retry-forward', 'duplicate'],
      ['never-stored', 'lost-write'],
      ['hold-newest', 'unseen'],
      ['error-after-storing', 'G1a'],
      ['jump-reserved', 'int-poll-skip'],
      ['unsorted', 'int-nonmonotonic-poll'],
      ['string-sort', 'int-nonmonotonic-poll'],
      ['start-late', 'poll-skip'],
      ['ignore-offset', 'nonmonotonic-poll'],
      ['blocks-downwards', 'nonmonotonic-send'],
    ]),
  )('reports the bug %s as %s', async (bug, anomaly) => {
    const { verdict, results } = await run(bug)
    expect(verdict.verdict).toBe('invalid')
    expect(verdict.witness).not.toEqual([])
    expect(results['bad-error-types']).toContainEqual({ $keyword: anomaly })
  })

  test('reports a guessed message as G1c-realtime', async () => {
    const { verdict } = await run('guess-next')
    expect(verdict.why).toMatch(/^G1c-realtime: c\d+ polled message \d+ .* before c\d+ began to send it$/)
  })

  test.each(
    everyNth(4, [
      ['forget-commits', /has no committed offset, although c\d+'s commit of offset \d+ had been acknowledged/],
      ['invent-commits', /but no client had committed such a high offset/],
      ['late-first-poll', /polled from offset 0 and got offset 15 first/],
      ['blind-node', /final polls of n1 never returned message 1 /],
    ]),
  )('warns about the bug %s, which Maelstrom lets pass', async (bug, explanation) => {
    const { verdict, gaps } = await run(bug)
    expect(verdict.verdict).toBe('valid')
    expect(gaps.map(({ why }) => why)).toContainEqual(expect.stringMatching(explanation))
  })

  test('is undecided about a message that nobody sent, as Maelstrom is', async () => {
    const { verdict, gaps } = await run('string-messages')
    expect(verdict.verdict).toBe('unknown')
    expect(gaps[0]?.why).toMatch(/polled message "1" .* which nobody sent/)
  })
})

describe("kafka's client", () => {
  test('polls the keys that it sent to at the prompt, and keeps offsets beyond 2^53 exact', async () => {
    const offset = { $number: '9007199254740993' }
    const requests: JsonObject[] = []
    const fields: Record<string, JsonObject> = { send: { offset }, poll: { msgs: { k: [[offset, 7]] } } }
    const client = kafka.createClient()
    for (const f of ['send', 'poll', 'poll']) {
      const operation = kafka.commands.find((command) => command.f === f)?.toOperation({ key: 'k', message: 7 })
      if (typeof operation !== 'object') throw new Error(`no operation for ${f}`)
      await client.invoke(operation, async (body) => {
        requests.push(body)
        return { type: `${body.type}_ok`, in_reply_to: 1, ...fields[String(body.type)] }
      })
    }
    expect(requests.slice(0, 4)).toEqual([
      { type: 'send', key: 'k', msg: 7 },
      { type: 'poll', offsets: { k: 0 } },
      { type: 'commit_offsets', offsets: { k: offset } },
      { type: 'poll', offsets: { k: { $number: '9007199254740994' } } },
    ])
  })
})
