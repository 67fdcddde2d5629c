/** Tests that a node recovered from its disk, even after compaction, answers all later messages as the original does. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { DynamoCluster, type SentDynamoMessage } from '../support/dynamo-cluster.ts'

const NODE = 'n1'
const OTHERS = ['n2', 'n3', 'n4']
const SETTINGS = { 'clean-at': '200', grace: '200ms', 'detector-timeout': '100ms', partitions: '8', 'hint-scan': '300ms' }

const COMMAND = fc.record({
  what: fc.constantFrom('put', 'put', 'put', 'blind', 'del', 'del', 'wait', 'away', 'back'),
  key: fc.nat(2),
  via: fc.constantFrom(NODE, 'n2', 'n3'),
})
type Command = typeof COMMAND extends fc.Arbitrary<infer T> ? T : never

interface Played {
  readonly cluster: DynamoCluster
  readonly keys: readonly string[]
  /** Every write request and replication message of the run. The network may redeliver any of them. */
  readonly messages: readonly SentDynamoMessage[]
}

/** Runs the commands. The node under test is a replica of two keys and n4's fallback for a third; it is isolated at the end. */
function play(versions: string, commands: readonly Command[], endsWithLeave: boolean): Played {
  const cluster = new DynamoCluster({ nodes: 4, settings: { ...SETTINGS, versions } })
  const ring = cluster.ring()
  const names = Array.from({ length: 100 }, (_, i) => `k${i}`)
  const isHome = (key: string): boolean => ring.replicasOf(ring.partitionOf(key)).includes(NODE)
  const keys = [...names.filter(isHome).slice(0, 2), names.find((key) => !isHome(key)) ?? '']
  const messages: SentDynamoMessage[] = []
  cluster.onSend = (sent) => {
    const { type, key } = sent.message
    if (type === 'replicate' || (type === 'put' && isHome(String(key)))) messages.push(sent)
  }
  for (const [i, { what, key: place, via }] of commands.entries()) {
    const key = keys[place] ?? ''
    if (what === 'wait') cluster.wait(2_000)
    else if (what === 'away') cluster.cut(['n4'], cluster.ids)
    else if (what === 'back') cluster.heal()
    else {
      const read = what === 'blind' ? null : cluster.get(via, key)
      cluster.put(via, key, what === 'del' ? null : `${i} ${'x'.repeat(400)}`, { context: read?.type === 'done' ? read.context : null })
    }
  }
  if (endsWithLeave) cluster.send('n3', { type: 'leave', node: 'n3' })
  cluster.wait(20)
  cluster.onSend = null
  cluster.cut([NODE], OTHERS)
  cluster.wait(300)
  return { cluster, keys, messages }
}

/** Returns the node's status, and its view of the affected key after each redelivered message. */
function answers({ cluster, keys, messages }: Played, late: readonly number[]) {
  const { history, hints, keys: copies, siblings } = cluster.status(NODE)
  const roots = cluster.inspect(NODE, { what: 'mode', about: 'roots', args: {} })
  const observed: unknown[] = [history, hints, copies, siblings, roots, keys.map((key) => cluster.peek(NODE, key))]
  const chosen = late.flatMap((pick) => messages[pick % Math.max(1, messages.length)] ?? [])
  // Redeliver replication messages first. A repeated write gets an actor name that depends on the incarnation, so after that only values
  // can be compared.
  for (const [i, { message }] of chosen.entries()) {
    if (message.type !== 'replicate') continue
    cluster.inject(NODE, 'n2', { ...message, id: `n2.99.${i + 1}` })
    observed.push(cluster.peek(NODE, String(message.key)))
  }
  const values: string[][] = []
  for (const { message } of chosen) {
    if (message.type !== 'put') continue
    cluster.request(NODE, { ...message, w: 1 }, { forMs: 5 })
    values.push(cluster.peek(NODE, String(message.key)).value?.split(' | ') ?? [])
  }
  return { observed, values }
}

test('a recovered node answers as the original does', async () => {
  const seen = { compactions: 0, reaped: 0, hints: 0 }
  const property = fc.property(
    fc.constantFrom('dotted', 'dotted', 'classic', 'merged', 'lww'),
    fc.array(COMMAND, { minLength: 20, maxLength: 40 }),
    fc.boolean(),
    fc.array(fc.nat(1_000), { minLength: 30, maxLength: 30 }),
    (versions, commands, endsWithLeave, late) => {
      const [original, recovered] = [play(versions, commands, endsWithLeave), play(versions, commands, endsWithLeave)]
      seen.compactions += recovered.cluster.counter(NODE, 'disk-cleanings')
      seen.reaped += recovered.cluster.counter(NODE, 'reaped')
      seen.hints += Object.keys(recovered.cluster.status(NODE).hints).length
      recovered.cluster.powercut(NODE)
      recovered.cluster.restart(NODE)
      const [after, before] = [answers(recovered, late), answers(original, late)]
      expect(after.observed).toEqual(before.observed)
      // A classic vector clock supersedes all earlier writes of its actor. A new incarnation is another actor, and keeps them as siblings.
      expect(after.values).toEqual(
        versions === 'classic' ? before.values.map((siblings) => expect.arrayContaining(siblings)) : before.values,
      )
    },
  )
  await fc.assert(property, { numRuns: 15, endOnFailure: true })
  for (const [what, count] of Object.entries(seen)) expect(count, what).toBeGreaterThan(0)
})
