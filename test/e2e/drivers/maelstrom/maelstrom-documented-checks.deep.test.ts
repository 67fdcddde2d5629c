/**
 * Trips each check of docs/guides/maelstrom.md through the built command. The correct nodes that pass them are here or in maelstrom-workloads and
 * maelstrom-kafka-transactions. The runs with a final phase wait 10 s, so they come first.
 */

import { join } from 'node:path'
import { describe, test } from 'vitest'
import { readGlomersKey } from '../../../../src/marking/nodes/glomers-key.ts'
import { type Ran, ROOT, runBuilt } from '../../built-cli-runner.ts'

const TWO = '--node-count 2 --time-limit 2 --rate 100'
const BROADCAST = `broadcast -w broadcast ${TWO}`
const COUNTER = `counter -w g-counter ${TWO}`
const KAFKA = 'kafka -w kafka --node-count 2 --concurrency 6 --time-limit 4 --rate 150 --key-count 1 --max-writes-per-key 60'
/** With this seed, the one client's first 40 operations include an assign, polls at the end of the log, and another assign. */
const ONE_CONSUMER = 'kafka -w kafka --node-count 1 --time-limit 3 --rate 100 --key-count 1 --max-writes-per-key 1000 --seed 50'
const LIN_KV = `lin-kv -w lin-kv ${TWO}`
const REGISTERS = '-w txn-rw-register --concurrency 6 --time-limit 3 --rate 500 --key-count 2 --max-writes-per-key 10000000'
const COMMITTED = `${REGISTERS} --node-count 2 --consistency-models read-committed`

/** `line` has the name of a fixture node, then options and the node's argument. */
function run(line: string): Promise<Ran> {
  const [node, ...words] = line.split(' ')
  return runBuilt(['maelstrom', 'test', '--seed', '1', '--bin', join(ROOT, 'test/fixtures/maelstrom-nodes', `${node}.mjs`), ...words])
}

describe.concurrent('maelstrom test', () => {
  test.for([
    ['4', 'counter maximum-of-totals', /g-counter: invalid/],
    ['2', 'unique-ids counter-only', /unique-ids: invalid/],
    ['5b', 'kafka never-stored', /kafka: invalid: lost-write/],
    ['6c', 'txn-rw-register abort-after-writing', /txn-rw-register: invalid: .*G1a/],
  ] as const)('fails challenge %s of the shipped key, which is shorter and slower, for %s', async ([id, node, explanation], { expect }) => {
    const challenge = readGlomersKey(join(ROOT, 'exercises/gossip-glomers/challenges.yaml')).challenges.find((one) => one.id === id)
    expect(await run(`${node} ${challenge?.words.join(' ')}`)).toMatchObject({ code: 1, out: expect.stringMatching(explanation) })
  })

  test.for([
    ['broadcast --challenge 3c no-retry', /broadcast: invalid: .* is missing from the last read.*Challenge 3c .* did not pass/s],
    [`g-set -w g-set ${TWO} no-forwarding`, /g-set: invalid: .* is missing from the last read/],
    [`${COUNTER} maximum-of-totals`, /g-counter: invalid: the final read/],
    [`counter -w pn-counter ${TWO} maximum-of-net-sums`, /pn-counter: invalid: the final read/],
    [`${KAFKA} never-stored`, /kafka: invalid: lost-write/],
    [`${KAFKA} retry-forward`, /kafka: invalid: duplicate/],
    [`${KAFKA} start-late`, /Anomalies found: .*poll-skip/],
    [`${ONE_CONSUMER} repeat-after-empty`, /after an empty list for that key/],
    [`${KAFKA} unsorted`, /kafka: invalid: int-nonmonotonic-poll/],
    ['txn-rw-register --challenge 6c', /availability: invalid: .*Challenge 6c .* did not pass/s],
    [`echo -w echo ${TWO} changed-text`, /echo: invalid: .* came back as/],
    [`echo -w echo ${TWO} extra-key`, /stats: invalid: echo was tried.*has the extra key "node"/s],
    [`unique-ids -w unique-ids ${TWO} counter-only`, /unique-ids: invalid: the id 1 was handed out/],
    [`${LIN_KV} local-store`, /lin-kv: invalid: /],
    [`txn-rw-register ${COMMITTED} abort-after-writing`, /txn-rw-register: invalid: .*G1a/],
  ] as const)('fails %s', async ([line, explanation], { expect }) => {
    const { code, out, err } = await run(line)
    expect(out + err).toMatch(explanation)
    expect(code).toBe(1)
  })

  test.for([
    [`${BROADCAST} invented`, /has -1, which nobody had added/],
    [`${BROADCAST} refused-but-kept`, /has 3, although its broadcast was refused/],
    [`${BROADCAST} repeated`, /more than once/],
    [`${BROADCAST} --concurrency 3 deaf-node`, /final read on n1 .* lacks .* which another node has/],
    [`${COUNTER} wild-first-read`, /answered 1000000, but the adds sent by then allow only/],
    [`${COUNTER} unshared-delta`, /the final reads disagree/],
    [`${COUNTER} unanswered-reads`, /2 of 2 final reads returned no value/],
    [`${ONE_CONSUMER} forget-commits`, /has no committed offset, although/],
    [`${KAFKA} blind-node`, /final polls of n1 never returned/],
    [`${KAFKA} offsets-by-client`, /although a send by c\d+ had got offset/],
    [`${KAFKA} --concurrency 12 --max-writes-per-key 10 late-first-poll`, /polled from offset 0 and got offset 15 first/],
    [`${LIN_KV} wrong-20`, /wrongly answered with null, error 20 .* or error 22/],
    [`${LIN_KV} --node-count 1 --time-limit 10 --rate 300 wrong-22`, /wrongly answered with null, error 20 .* or error 22/],
    [`${LIN_KV} null-reads`, /wrongly answered with null, error 20 .* or error 22/],
    [`txn-rw-register ${COMMITTED} drop-reads`, /a reply must repeat every step/],
    [`txn-rw-register ${COMMITTED} invent-value`, /which nobody wrote/],
    [`txn-rw-register ${COMMITTED} local-store`, /the nodes do not seem to replicate/],
    [
      `replicated-registers ${REGISTERS} --node-count 1 --consistency-models read-uncommitted --max-txn-length 8 dirty-write`,
      /G0 \(dirty write\)/,
    ],
    [
      `replicated-registers ${REGISTERS} --node-count 1 --max-writes-per-key 4 --consistency-models serializable half-applied`,
      /G-single-item/,
    ],
  ] as const)('fails %s, which Maelstrom passes', async ([line, explanation], { expect }) => {
    const { code, out, dir } = await run(`${line} --no-strict`)
    expect(out.match(/^ {2}note: .*Maelstrom accepts this.*/gm)?.join('\n') ?? '', out).toMatch(explanation)
    expect(code, out).toBe(0)
    expect(await runBuilt(['maelstrom', 'analyze'], '', dir)).toMatchObject({ code: 1 })
  })

  test('fails a kafka message that nobody sent, on which Maelstrom gives no verdict', async ({ expect }) => {
    const { code, out, dir } = await run(`${KAFKA} string-messages`)
    expect({ code, out }).toMatchObject({ code: 1, out: expect.stringContaining('which nobody sent') })
    expect(await runBuilt(['maelstrom', 'analyze', '--no-strict'], '', dir)).toMatchObject({
      code: 2,
      out: expect.stringContaining('kafka: unknown'),
    })
  })

  test.for(['echo -w echo', 'counter -w g-counter'])('gives %s no verdict without requests', async (line, { expect }) => {
    const { code, out, dir } = await run(`${line} --node-count 1 --time-limit 1 --rate 0`)
    expect({ code, out }).toEqual({ code: 2, out: expect.stringContaining('sent no request') })
    expect(await runBuilt(['maelstrom', 'analyze', '--no-strict'], '', dir)).toMatchObject({ code: 0 })
  })

  test.for([
    'broadcast --challenge 3c',
    'replicated-registers --challenge 6c',
    `replicated-registers ${REGISTERS} --node-count 2 --key-count 4 --max-txn-length 12 --latency 100 --consistency-models read-uncommitted`,
    `txn-list-append -w txn-list-append ${TWO}`,
  ])('passes %s', async (line, { expect }) => {
    const { code, out, err } = await run(line)
    expect(code, out + err).toBe(0)
  })
})
