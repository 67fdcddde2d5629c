import { describe, expect, test } from 'vitest'
import { ShardStateMachine } from '../../../src/modes/sharded/group/shard-state-machine.ts'
import { ReplicatedStore } from '../../../src/modes/shared/replication/replicated-store.ts'
import { isTooLarge, utf8Length } from '../../../src/protocol/size-limits.ts'
import { computeDecimal, isDecimal } from '../../../src/util/decimal.ts'

function run(
  store: ReplicatedStore,
  serial: number,
  f: string,
  value: string | readonly [string | null, string | null] | null,
  session = 1,
) {
  return store.apply(100 + serial, { kind: 'write', client: 'c1', session, serial, f, key: 'k', value }).result
}

function opened(limit = 8): ReplicatedStore {
  const store = new ReplicatedStore(limit, 'none')
  store.apply(1, { kind: 'open', client: 'c1' })
  return store
}

describe('operations', () => {
  test('add and mul treat a missing key as 0, and append treats it as empty', () => {
    expect(run(opened(), 1, 'add', '2.5')).toMatchObject({ status: 'ok', value: '2.5' })
    expect(run(opened(), 1, 'mul', '7')).toMatchObject({ status: 'ok', value: '0' })
    expect(run(opened(), 1, 'append', 'x')).toMatchObject({ status: 'ok', value: 'x' })
  })

  test('cas treats null as absent, and returns the current value on conflict', () => {
    const store = opened()
    expect(run(store, 1, 'cas', [null, 'a'])).toMatchObject({ status: 'ok' })
    expect(run(store, 2, 'cas', ['b', 'c'])).toMatchObject({ status: 'conflict', value: 'a' })
    expect(run(store, 3, 'cas', ['a', null])).toMatchObject({ status: 'ok' })
    expect(run(store, 4, 'cas', ['a', 'b'])).toMatchObject({ status: 'conflict', value: null })
    expect(store.read('k')).toBe(null)
  })

  test('arithmetic on a non-decimal returns not-a-number and changes nothing', () => {
    const store = opened()
    run(store, 1, 'put', 'Oslo')
    expect(run(store, 2, 'add', '1')).toMatchObject({ status: 'not-a-number' })
    expect(run(store, 3, 'put', '1')).toMatchObject({ status: 'ok' })
    expect(run(store, 4, 'mul', 'x')).toMatchObject({ status: 'not-a-number' })
    expect(store.read('k')).toBe('1')
  })

  test('an append beyond 64 KiB returns too-large', () => {
    const store = opened()
    run(store, 1, 'put', 'ä'.repeat(32_768))
    expect(run(store, 2, 'append', 'x')).toMatchObject({ status: 'too-large' })
    expect(utf8Length(store.read('k') ?? '')).toBe(65_536)
  })
})

describe('the session digest', () => {
  test('is equal after the same entries, and differs if a response or the order of use differs', () => {
    const digest = (...steps: readonly (readonly [number, number, string])[]): string => {
      const store = opened()
      store.apply(2, { kind: 'open', client: 'c2' })
      for (const [session, serial, value] of steps) run(store, serial, 'append', value, session)
      return store.sessionDigest
    }
    expect(digest([1, 1, 'a'], [2, 1, 'b'])).toBe(digest([1, 1, 'a'], [2, 1, 'b']))
    expect(digest([1, 1, 'a'])).not.toBe(digest([1, 1, 'b']))
    expect(digest([1, 1, 'a'], [1, 1, 'a'])).not.toBe(digest([1, 1, 'a'], [2, 1, 'a']))
    expect(digest([1, 1, ''], [2, 1, ''])).not.toBe(digest([2, 1, ''], [1, 1, '']))
  })
})

describe('decimals', () => {
  test.each([
    ['0.1', 'add', '0.2', '0.3'],
    ['1', 'mul', '0.0000005', '0.000001'],
    ['1', 'mul', '0.0000004', '0'],
    ['-1', 'mul', '0.0000005', '-0.000001'],
    ['-1', 'mul', '0', '0'],
    ['99999999999999999999', 'add', '1', '100000000000000000000'],
    ['100', 'mul', '1.05', '105'],
  ] as const)('%s %s %s is %s', (left, operator, right, result) => {
    expect(computeDecimal(left, operator, right)).toBe(result)
  })

  test.each(['', ' 1', '1e3', 'Infinity', '0x10', '1.', '.5', '1,5', '9'.repeat(401)])('%j is not a decimal', (text) => {
    expect(isDecimal(text)).toBe(false)
  })

  test('an oversized product returns too-large', () => {
    const store = opened()
    run(store, 1, 'put', '9'.repeat(300))
    expect(run(store, 2, 'mul', '9'.repeat(300))).toMatchObject({ status: 'too-large' })
  })
})

describe('sessions (dissertation §6.3)', () => {
  test('a serial number is applied only once, and a retry of the latest gets the cached response', () => {
    const store = opened()
    expect(run(store, 1, 'add', '5')).toMatchObject({ value: '5' })
    expect(run(store, 1, 'add', '5')).toMatchObject({ value: '5' })
    expect(run(store, 2, 'add', '5')).toMatchObject({ value: '10' })
    expect(run(store, 1, 'add', '5')).toBe(null)
    expect(store.read('k')).toBe('10')
  })

  test('with no-sessions every duplicate is applied', () => {
    const store = new ReplicatedStore(8, 'no-sessions')
    store.apply(1, { kind: 'open', client: 'c1' })
    run(store, 1, 'add', '5')
    expect(run(store, 1, 'add', '5')).toMatchObject({ value: '10' })
  })

  test('a request without a serial number is applied each time, and keeps the previous cached response', () => {
    const store = opened()
    run(store, 1, 'add', '5')
    expect(run(store, 0, 'add', '1')).toMatchObject({ value: '6' })
    expect(run(store, 0, 'add', '1')).toMatchObject({ value: '7' })
    expect(run(store, 1, 'add', '5')).toMatchObject({ value: '5' })
    expect(store.read('k')).toBe('7')
  })

  test("only a client's latest response is cached [DSLabs lab 1: old commands are garbage collected]", () => {
    const store = opened()
    const size = (): number => [...store.snapshot()].reduce((sum, part) => sum + part.length, 0)
    run(store, 1, 'put', 'x'.repeat(5_000))
    // Each failed `cas` is answered with the current 5,000-byte value, so keeping old answers would grow the snapshot.
    run(store, 2, 'cas', [null, 'y'])
    const once = size()
    for (let serial = 3; serial < 40; serial++) run(store, serial, 'cas', [null, 'y'])
    expect(size()).toBe(once)
  })

  test('an unknown session is refused and nothing runs', () => {
    const store = opened()
    expect(run(store, 1, 'put', 'x', 77)).toMatchObject({ status: 'expired' })
    expect(store.read('k')).toBe(null)
  })

  test('the least recently used session in log order is evicted first, identically on every node', () => {
    const stores = [opened(2), opened(2)]
    for (const store of stores) {
      store.apply(2, { kind: 'open', client: 'c2' })
      run(store, 1, 'put', 'x', 1)
      expect(store.apply(3, { kind: 'open', client: 'c3' }).expired).toEqual({ session: 2, client: 'c2' })
      expect(run(store, 1, 'put', 'y', 2)).toMatchObject({ status: 'expired' })
      expect(run(store, 2, 'put', 'z', 1)).toMatchObject({ status: 'ok' })
      expect(store.sessionCount).toBe(2)
    }
  })
})

describe('limits', () => {
  test('count bytes of UTF-8, not characters', () => {
    expect(utf8Length('aä€😀')).toBe(1 + 2 + 3 + 4)
    expect(isTooLarge('k'.repeat(256), null)).toBe(false)
    expect(isTooLarge('ä'.repeat(129), null)).toBe(true)
    expect(isTooLarge('k', 'v'.repeat(65_536))).toBe(false)
    expect(isTooLarge('k', [null, 'v'.repeat(65_537)])).toBe(true)
  })
})

test('the session hash is compatible with snapshots from earlier versions', () => {
  const store = new ReplicatedStore(2, 'none')
  store.apply(1, { kind: 'open', client: 'c1', request: 'a' })
  store.apply(2, { kind: 'open', client: 'c2', request: 'b' })
  run(store, 1, 'put', 'é')
  run(store, 2, 'append', 'x'.repeat(70))
  store.apply(5, { kind: 'open', client: 'c3', request: 'c' })
  expect([store.sessionDigest, store.session(2)]).toEqual(['2bf88820', null])
})

test('a shard applies a write once, even if its retry comes in another session', () => {
  const store = new ReplicatedStore(8, 'none', (keys) => new ShardStateMachine(keys, 'range', 'none'))
  const shard = { id: 'p0', from: '', to: null, version: 1 }
  store.run({ client: 'v0', f: 'part-open', key: shard.id, value: JSON.stringify(shard) })
  const write = { client: 'c1', f: 'add', key: 'k', value: '1', op: 'c1.x.1' }
  for (const session of [1, 2]) store.run({ ...write, session })
  expect(store.read('k')).toBe('1')
})
