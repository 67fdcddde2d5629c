/** Tests that a state machine restored from a snapshot answers all later commands as the original does. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { KvStore } from '../../src/models/kv-store.ts'
import { LockStore } from '../../src/models/lock-store.ts'
import { needsLogTime } from '../../src/models/operations.ts'
import { QueueStore } from '../../src/models/queue-store.ts'
import type { SnapshotRow, StateMachine, StoreCommand } from '../../src/models/state-machine.ts'
import type { ClientCommand } from '../../src/modes/shared/replication/client-command.ts'
import { ReplicatedStore } from '../../src/modes/shared/replication/replicated-store.ts'
import { decode, encode } from '../../src/protocol/codec.ts'
import { quickOr } from '../quick-tier.ts'

const RUNS = { numRuns: quickOr(25, 150) }
/** Names are few and leases short, so that later commands often hit state left by earlier ones. */
const NAMES = ['a', 'b'] as const

type Operation = Pick<StoreCommand, 'f' | 'value'>

const operation = (names: readonly string[], value: fc.Arbitrary<StoreCommand['value']>): fc.Arbitrary<Operation> =>
  fc.record({ f: fc.constantFrom(...names), value })
const text = fc.constantFrom<string>('', '1', '-2.5', 'ä')
const textOrNone: fc.Arbitrary<string | null> = fc.option(text)
const span = fc.constantFrom('5ms', '40ms', '1s')
const nothing = fc.constant(null)
const receipt = fc.tuple(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 2 })).map((parts) => parts.join('.'))

const ON_KEYS = fc.oneof(
  operation(['put', 'append', 'add', 'mul'], text),
  operation(['del'], nothing),
  operation(['cas'], fc.tuple(textOrNone, textOrNone)),
)
const ON_LOCKS = fc.oneof(operation(['lock', 'lock', 'renew'], span), operation(['unlock', 'holder'], nothing))
const ON_QUEUES = fc.oneof(
  operation(['push'], text),
  operation(['take'], span),
  operation(['done'], receipt),
  operation(['queue'], nothing),
)

/** Generates three sequences of steps: those applied to the copy before the restore, those in the snapshot, and those after it. */
function histories<T>(step: fc.Arbitrary<T>): fc.Arbitrary<[T[], T[], T[]]> {
  const history = fc.array(step, { maxLength: 30, size: 'max' })
  return fc.tuple(history, history, history)
}

describe.each([
  ['keys', (): StateMachine => new KvStore(), ON_KEYS],
  ['locks', (): StateMachine => new LockStore('none'), ON_LOCKS],
  ['queues', (): StateMachine => new QueueStore('none'), ON_QUEUES],
] as const)('%s', (_name, create, operations) => {
  const step = fc.record({
    operation: operations,
    client: fc.constantFrom('c1', 'c2'),
    session: fc.integer({ min: 1, max: 3 }),
    key: fc.constantFrom(...NAMES),
    pauseMs: fc.nat(20),
  })

  test('a restored copy answers like the original, regardless of its previous state', async () => {
    const property = fc.property(histories(step), ([foreign, covered, later]) => {
      let atMs = 0
      const change = ({ operation, pauseMs, ...rest }: (typeof later)[number]): StoreCommand => {
        atMs += pauseMs
        return { ...operation, ...rest, atMs }
      }
      const [original, copy] = [create(), create()]
      for (const one of foreign) copy.apply(change(one))
      for (const one of covered) original.apply(change(one))
      // The snapshot rows are consumed only after the original has changed further, as when a node writes its snapshot slowly.
      const rows = original.snapshot()
      const changes = later.map(change)
      const play = (store: StateMachine): unknown => changes.map((one) => [NAMES.map((key) => store.read(key, one.atMs)), store.apply(one)])
      const answers = play(original)
      copy.restore(decode(encode([...rows])) as SnapshotRow[])
      expect(play(copy)).toEqual(answers)
      expect([...copy.snapshot()]).toEqual([...original.snapshot()])
    })
    await fc.assert(property, RUNS)
  })
})

describe('client sessions', () => {
  const MAX_SESSIONS = 3
  const open = fc.record({ client: fc.constantFrom('c1', 'c2'), request: fc.constantFrom('r1', 'r2', 'r3') })
  const write = fc.record({
    operation: fc.oneof(ON_KEYS, ON_LOCKS, ON_QUEUES),
    key: fc.constantFrom(...NAMES),
    /** Selects a session by counting back from the newest. The largest value selects an expired session. */
    age: fc.nat(MAX_SESSIONS),
    /** Added to the session's serial: 1 is a new request, 0 a duplicate of the last one, -1 a duplicate of an older one. */
    advance: fc.constantFrom(1, 1, 0, -1),
    /** Timestamps are not monotonic, because different leaders assign them. */
    atMs: fc.nat(100),
    fence: fc.option(fc.constantFrom('a:1', 'a:2'), { freq: 2 }),
  })
  const step = fc.oneof({ arbitrary: open, weight: 1 }, { arbitrary: write, weight: 3 })
  type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

  /** Turns generated steps into log entries that refer to the sessions this store has opened. */
  function clientsOf(store: ReplicatedStore) {
    const sessions: { readonly id: number; readonly client: string; serial: number }[] = []
    let index = 0
    const commandOf = (one: Step): ClientCommand => {
      if ('request' in one) return { kind: 'open', ...one }
      const { operation, key, age, advance, atMs, fence } = one
      const session = sessions.at(-1 - age) ?? sessions[0] ?? { id: 0, client: 'c1', serial: 0 }
      const serial = Math.max(1, session.serial + advance)
      session.serial = Math.max(session.serial, serial)
      const extras = needsLogTime(operation.f) ? { atMs } : fence === null ? {} : { fence }
      return { kind: 'write', client: session.client, session: session.id, serial, key, ...operation, ...extras }
    }
    return (one: Step) => {
      const command = commandOf(one)
      const applied = store.apply(++index, command)
      if (applied.result?.session === index) sessions.push({ id: index, client: command.client, serial: 0 })
      return { index, command, applied }
    }
  }

  test('a restored copy replays the same replies, and opens and expires the same sessions', async () => {
    const property = fc.property(histories(step), ([foreign, covered, later]) => {
      const [original, copy] = [new ReplicatedStore(MAX_SESSIONS, 'none'), new ReplicatedStore(MAX_SESSIONS, 'none')]
      const [toOriginal, toCopy] = [clientsOf(original), clientsOf(copy)]
      for (const one of foreign) toCopy(one)
      for (const one of covered) toOriginal(one)
      const parts = original.snapshot()
      const entries = later.map(toOriginal)
      copy.restore(parts)
      expect(entries.map(({ index, command }) => copy.apply(index, command))).toEqual(entries.map(({ applied }) => applied))
      expect([copy.timeMs, copy.sessionDigest, copy.sessionCount]).toEqual([original.timeMs, original.sessionDigest, original.sessionCount])
    })
    await fc.assert(property, { ...RUNS, numRuns: quickOr(40, 300) })
  })
})
