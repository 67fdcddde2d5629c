import { expect, test } from 'vitest'
import { needsLogTime } from '../../src/models/operations.ts'
import { SNAPSHOT_PART_BYTES } from '../../src/models/snapshot-encoding.ts'
import type { ClientCommand } from '../../src/modes/shared/replication/client-command.ts'
import { ReplicatedStore } from '../../src/modes/shared/replication/replicated-store.ts'
import { decode } from '../../src/protocol/codec.ts'
import { type Random, seededRandom } from '../../src/protocol/random.ts'

const SESSIONS = 6

/** Generates a random log command. The mix covers sessions that open and expire, duplicate requests, and every kind of write. */
function drawCommand(random: Random, index: number): ClientCommand {
  if (index <= 3 || random.chance(0.02)) return { kind: 'open', client: `c${random.between(1, 9)}` }
  const key = random.pick(['city', 'cart', 'sum', `k${random.between(1, 500)}`])
  const text = random.chance(0.02) ? 'ä'.repeat(random.between(1, 32_000)) : String(random.between(-9, 9))
  const write = random.pick([
    { f: 'put', value: text },
    { f: 'append', value: text },
    { f: 'add', value: '2' },
    { f: 'mul', value: '-1' },
    { f: 'del', value: null },
    { f: 'cas', value: [random.pick([null, '1', '2']), random.pick([null, '1', '2'])] },
    { f: 'put', value: text, fence: `city:${random.between(1, 9)}` },
    ...(['lock', 'renew', 'take'] as const).map((f) => ({ f, value: `${random.between(1, 300)}ms` })),
    ...(['unlock', 'holder', 'queue'] as const).map((f) => ({ f, value: null })),
    { f: 'push', value: text },
    { f: 'done', value: `${random.between(1, index)}.${random.between(1, 2)}` },
  ] as const)
  const session = random.between(1, 3)
  const serial = Math.ceil(index / random.between(1, 2))
  // Add jitter, because the clocks of successive leaders differ slightly.
  const atMs = needsLogTime(write.f) ? { atMs: Math.max(0, 10 * index + random.between(-50, 50)) } : {}
  return { kind: 'write', client: `c${session}`, session, serial, key, ...write, ...atMs }
}

/** Encodes the chunks as base64, because strings are faster to compare than byte arrays. */
function bytesOf(parts: Iterable<Uint8Array>): readonly string[] {
  return Array.from(parts, (part) => Buffer.from(part).toString('base64'))
}

test('a restored store has the same snapshot bytes and gives the same answers to later commands', () => {
  for (let seed = 1; seed <= 8; seed++) {
    const random = seededRandom(`snapshot ${seed}`)
    const store = new ReplicatedStore(SESSIONS, 'none')
    const length = random.between(1, 2_000)
    let index = 1
    for (; index <= length; index++) store.apply(index, drawCommand(random, index))

    const copy = new ReplicatedStore(SESSIONS, 'none')
    // Give the copy unrelated state first, which the restore must replace.
    for (let other = 1; other < 50; other++) copy.apply(other, drawCommand(random, other))
    copy.restore(store.snapshot())
    expect(bytesOf(copy.snapshot())).toEqual(bytesOf(store.snapshot()))
    for (; index <= length + 300; index++) {
      const command = drawCommand(random, index)
      expect(copy.apply(index, command)).toEqual(store.apply(index, command))
    }
    expect(copy.sessionDigest).toBe(store.sessionDigest)
    expect(bytesOf(copy.snapshot())).toEqual(bytesOf(store.snapshot()))
  }
})

test('a snapshot is point-in-time, even if writes continue while it is read', () => {
  const random = seededRandom('slow snapshot')
  const store = new ReplicatedStore(SESSIONS, 'none')
  for (let index = 1; index <= 3_000; index++) store.apply(index, drawCommand(random, index))
  const at3000 = bytesOf(store.snapshot())
  const slow: Uint8Array[] = []
  let index = 3_001
  for (const part of store.snapshot()) {
    slow.push(part)
    for (const end = index + 50; index < end; index++) store.apply(index, drawCommand(random, index))
  }
  expect(bytesOf(slow)).toEqual(at3000)
  expect(bytesOf(store.snapshot())).not.toEqual(at3000)
})

test('snapshot bytes do not depend on the order in which keys were written', () => {
  const after = (...keys: readonly string[]): readonly string[] => {
    const store = new ReplicatedStore(SESSIONS, 'none')
    for (const key of keys) store.run({ client: 'c1', f: 'put', key, value: key })
    return bytesOf(store.snapshot())
  }
  expect(after('a', 'b', 'c')).toEqual(after('c', 'a', 'b'))
  expect(after('a', 'b', 'c')).not.toEqual(after('a', 'b'))
})

test('snapshot chunks are bounded in size, except for a single oversized value', () => {
  const store = new ReplicatedStore(SESSIONS, 'none')
  for (let i = 0; i < 5_000; i++) store.run({ client: 'c1', f: 'put', key: `k${i}`, value: `value ${i}` })
  store.run({ client: 'c1', f: 'put', key: 'k9', value: 'v'.repeat(65_536) })
  const parts = [...store.snapshot()]
  const large = parts.filter(({ length }) => length > SNAPSHOT_PART_BYTES)
  expect(large.map((part) => (decode(part) as readonly unknown[]).length)).toEqual([1])
  expect(parts.length).toBeGreaterThan(5)
  expect(parts.length).toBeLessThan(20)
})

test('an invalid snapshot is refused with a specific error', () => {
  const store = new ReplicatedStore(SESSIONS, 'none')
  expect(() => store.restore([])).toThrow('begins with the sessions')
  const [first = new Uint8Array()] = store.snapshot()
  expect(() => store.restore([first, Uint8Array.from([0xdd, 0, 0, 0, 1, 0xa1, 0x78])])).toThrow('a store x')
})
