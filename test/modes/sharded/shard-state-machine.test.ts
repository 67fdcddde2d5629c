/** Tests a group's shard state machine with late and repeated controller commands, and with snapshots. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { decodeSections, encodeSections } from '../../../src/models/snapshot-encoding.ts'
import type { SnapshotRow } from '../../../src/models/state-machine.ts'
import { DeduplicationTable } from '../../../src/modes/sharded/group/deduplication-table.ts'
import { MIGRATION_CHUNK_CHARACTERS, type ShardCommand } from '../../../src/modes/sharded/group/shard-state-machine.ts'
import { quickOr } from '../../quick-tier.ts'
import { Group, HIGH, LOW } from './in-memory-groups.ts'

function withBothParts(): Group {
  const group = new Group()
  group.order('open', { ...LOW, version: 1, more: [HIGH] })
  group.apply({ f: 'put', key: 'city', value: 'Oslo', op: 'c1.a.1' })
  return group
}

function rowsOf({ stores }: Group): readonly (readonly SnapshotRow[])[] {
  return stores.snapshot().map(({ rows }) => [...rows])
}

/** Snapshots a group, encodes and decodes the snapshot as a server would, and restores it over the state of `into`. */
function restored({ stores }: Group, into = new Group()): Group {
  into.stores.restore(decodeSections([...encodeSections(stores.snapshot())]))
  return into
}

describe.each([
  ['a group', (group: Group) => group],
  ['a group restored from a snapshot', (group: Group) => restored(group)],
])('%s is not changed by', (_, now) => {
  function expectVoid(group: Group, f: string, order: ShardCommand, status: string): void {
    const server = now(group)
    const before = rowsOf(server)
    expect(server.order(f, order).status).toBe(status)
    expect(rowsOf(server)).toEqual(before)
  }

  test('a late give of a shard that it has since handed on', () => {
    const [first, second] = [withBothParts(), new Group()]
    const [gift] = first.move(LOW, second, 2)
    second.move(LOW, first, 3)
    expectVoid(second, 'give', gift as ShardCommand, 'old-map')
  })

  test.each(['freeze', 'take', 'drop', 'thaw'])('a late %s of a shard that has moved back', (f) => {
    const [first, second] = [withBothParts(), new Group()]
    first.move(LOW, second, 2)
    second.move(LOW, first, 3)
    expectVoid(first, f, { ...LOW, version: 2 }, 'old-map')
  })

  test.each(['moved', 'merged'])('a late initial open of a shard that has %s since', (how) => {
    const group = withBothParts()
    if (how === 'moved') group.move(HIGH, new Group(), 2)
    else group.order('merge', { ...LOW, version: 2, next: HIGH.id })
    expectVoid(group, 'open', { ...LOW, version: 1, more: [HIGH] }, how === 'moved' ? 'ok' : 'old-map')
    expectVoid(group, 'open', { ...HIGH, version: 1 }, 'old-map')
  })

  test('a late split whose new half has moved away', () => {
    const group = withBothParts()
    const split = { ...LOW, version: 2, place: 'f', next: 'p2' }
    group.order('split', split)
    group.move({ id: 'p2', from: 'f', to: 'm' }, new Group(), 3)
    expectVoid(group, 'split', split, 'ok')
  })

  test('a late merge whose second id has been reused by a new shard', () => {
    const group = withBothParts()
    group.order('split', { ...LOW, version: 2, place: 'f', next: 'p2' })
    const merge = { ...LOW, to: 'f', version: 3, next: 'p2' }
    group.order('merge', merge)
    group.order('split', { ...HIGH, version: 4, place: 't', next: 'p2' })
    expectVoid(group, 'merge', merge, 'ok')
  })

  test('a command older than a claim', () => {
    const group = withBothParts()
    group.order('claim', { ...LOW, id: '*', version: 1_000_000, by: 'a' })
    expectVoid(group, 'freeze', { ...LOW, version: 2 }, 'old-map')
  })

  test('a duplicate or out-of-order chunk', () => {
    const [first, second] = [withBothParts(), new Group()]
    first.apply({ f: 'put', key: 'big', value: 'x'.repeat(2.5 * MIGRATION_CHUNK_CHARACTERS) })
    first.order('freeze', { ...LOW, version: 2 })
    const [one, two, three] = first.pieces({ ...LOW, version: 2 }) as [ShardCommand, ShardCommand, ShardCommand]
    second.order('give', one)
    for (const piece of [one, three]) expectVoid(second, 'give', piece, 'ok')
    const server = now(second)
    expect(server.get('city').status).toBe('moved')
    for (const piece of [two, three]) server.order('give', piece)
    expect(server.get('city').value).toBe('Oslo')
  })
})

test('chunks of an abandoned move are not mixed into a later move', () => {
  const [first, second] = [withBothParts(), new Group()]
  first.apply({ f: 'put', key: 'big', value: 'x'.repeat(1.5 * MIGRATION_CHUNK_CHARACTERS) })
  first.order('freeze', { ...LOW, version: 2 })
  second.order('give', first.pieces({ ...LOW, version: 2 })[0] as ShardCommand)
  first.order('thaw', { ...LOW, version: 3 })
  const value = 'y'.repeat(1.5 * MIGRATION_CHUNK_CHARACTERS)
  first.apply({ f: 'put', key: 'big', value })
  first.move(LOW, second, 4)
  expect(second.get('big').value).toBe(value)
})

test('take is refused for a shard that is not frozen', () => {
  expect(withBothParts().order('take', { ...LOW, version: 2 }).status).toBe('not-frozen')
})

test('a claim must be newer than every shard, drop and other claim; the same claim may be repeated', () => {
  const group = withBothParts()
  const claim = (version: number, by: string): unknown => JSON.parse(group.order('claim', { ...LOW, id: '*', version, by }).value ?? '')
  expect(claim(1, 'a')).toEqual({ newest: 1 })
  group.move(HIGH, new Group(), 5)
  expect(claim(5, 'a')).toEqual({ newest: 5 })
  const parts = { open: [['p0', '', '', 'm']], frozen: [], coming: [] }
  expect([claim(6, 'a'), claim(6, 'a'), claim(6, 'b')]).toEqual([parts, parts, { newest: 6 }])
})

test('the deduplication table keeps the newest operation per client incarnation, in any insertion order', () => {
  const answer = (value: string) => ({ status: 'ok', value })
  const ops = ['c1.a.9', 'c1.a.10', 'c1.b.1'].map((op) => ({ op, answer: answer(op) }))
  for (const done of [new DeduplicationTable(ops), new DeduplicationTable(ops.toReversed())]) {
    expect(['c1.a.10', 'c1.b.1', 'c1.a.11', 'c2.a.1'].map((op) => done.cachedResultOf(op))).toEqual([
      answer('c1.a.10'),
      answer('c1.b.1'),
      null,
      null,
    ])
    expect(done.cachedResultOf('c1.a.9')?.status).toBe('late')
  }
})

test('after a snapshot and a restore a group answers any later commands as the original does', async () => {
  const KEYS = ['city', 'home', 'town']
  const part = fc.constantFrom(LOW, HIGH, { id: 'p2', from: 'f', to: 'm' })
  const version = fc.integer({ min: 1, max: 5 })
  const step = fc.constantFrom('open', 'open', 'freeze', 'take', 'drop', 'thaw', 'split', 'merge')
  const order = fc.tuple(step, part, version, fc.constantFrom('p1', 'p2')).map(([f, one, v, next]) => {
    return (group: Group) => group.order(f, { ...one, version: v, place: 'f', next })
  })
  const gift = fc.tuple(part, version, fc.constantFrom([0, 99], [0, 10], [10, 99])).map(([one, v, [at = 0, end]]) => {
    const text = JSON.stringify({ rows: [[`${one.from}x`, `v${v}`]], done: [['', { op: 'c1.a.2', answer: { status: 'ok', value: 'z' } }]] })
    return (group: Group) => group.order('give', { ...one, version: v, at, text: text.slice(at, end), length: text.length })
  })
  const claim = fc.tuple(version, fc.constantFrom('a', 'b')).map(
    ([v, by]) =>
      (group: Group) =>
        group.order('claim', { ...LOW, id: '*', version: v, by }),
  )
  const write = fc
    .tuple(fc.constantFrom(...KEYS), fc.constantFrom('c1.a', 'c2.a'), fc.integer({ min: 1, max: 3 }))
    .map(([key, life, n]) => {
      return (group: Group) => group.apply({ f: 'append', key, value: `${n};`, op: `${life}.${n}` })
    })
  const commands = fc.array(fc.oneof(order, order, order, gift, write, write, claim), { maxLength: 20, size: 'max' })
  const property = fc.property(commands, commands, commands, (before, other, after) => {
    const [original, server] = [new Group(), new Group()]
    for (const command of before) command(original)
    // A follower installs a snapshot over existing state, so give the server a different state first.
    for (const command of other) command(server)
    for (const key of KEYS) server.get(key)
    restored(original, server)
    const answers = (group: Group): unknown[] => after.flatMap((command) => [...KEYS.map((key) => group.get(key)), command(group)])
    expect(answers(server)).toEqual(answers(original))
    expect(rowsOf(server)).toEqual(rowsOf(original))
  })
  await fc.assert(property, { numRuns: quickOr(50, 400) })
})
