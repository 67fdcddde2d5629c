import { expect, test } from 'vitest'
import { RaftLog } from '../../../src/modes/raft/storage/raft-log.ts'
import { encodeEntry, type RaftCommand } from '../../../src/modes/raft/storage/wal-records.ts'
import { SLOW } from '../../quick-tier.ts'

function write(serial: number, value: string): RaftCommand {
  return { kind: 'write', client: 'c1', session: 1, serial, f: 'put', key: 'x', value }
}

test('evicted commands and their bytes, small or large, read back unchanged after a truncation', () => {
  const log = new RaftLog()
  const values = Array.from({ length: 3_000 }, (_, i) => (i % 500 === 0 ? 'x'.repeat(10_000) : `v${i}`))
  const append = (index: number, term: number, value: string): void => log.append(encodeEntry(index, term, write(index, value)), index)
  for (const [i, value] of values.entries()) append(i + 1, 1, value)
  const digest = log.digestAt(2_000)
  expect(log.truncateFrom(2_001)).toBe(1_000)
  append(2_001, 2, 'after the cut')
  for (let index = 1; index <= 2_000; index++) {
    log.evictCommand(index)
    const command = write(index, values[index - 1] ?? '')
    expect(log.commandAt(index)).toEqual(command)
    expect(log.bytesAt(index)).toEqual(encodeEntry(index, 1, command).bytes)
  }
  expect(log.commandAt(2_001)).toEqual(write(2_001, 'after the cut'))
  expect(log.digestAt(2_000)).toBe(digest)
  expect([log.last, log.lastTerm, log.termAt(2_000)]).toEqual([2_001, 2, 1])
})

test('a batch has the most entries that fit its size, and at least one', () => {
  const log = new RaftLog()
  for (let index = 1; index <= 3; index++) log.append(encodeEntry(index, 1, write(index, 'v')), index)
  const size = log.sizeAt(1)
  for (let maxBytes = 0; maxBytes <= 3 * size; maxBytes++)
    expect(log.batch(1, maxBytes)).toHaveLength(Math.max(1, Math.floor(maxBytes / size)))
})

test('100,000 small records share fewer than 100 buffers', SLOW, () => {
  const log = new RaftLog()
  for (let index = 1; index <= 100_000; index++) log.append(encodeEntry(index, 1, write(index, `v${index}`)), index)
  const buffers = new Set(Array.from({ length: log.last }, (_, i) => log.bytesAt(i + 1).buffer))
  expect(buffers.size).toBeLessThan(100)
})

test('compaction preserves indexes, terms and the digest', () => {
  const whole = new RaftLog()
  const log = new RaftLog()
  for (let index = 1; index <= 100; index++) {
    for (const one of [whole, log]) one.append(encodeEntry(index, Math.ceil(index / 10), write(index, `v${index}`)), index)
    log.commitTo(index)
    if (index % 7 === 0) log.compactTo(index - 3)
  }
  expect([log.first, log.last, log.lastTerm, log.digestAt(100)]).toEqual([96, 100, 10, whole.digestAt(100)])
  expect([log.termAt(95), log.termAt(94), log.termAt(0), log.digestAt(95)]).toEqual([10, null, null, whole.digestAt(95)])
  expect(log.commandAt(96)).toEqual(write(96, 'v96'))
  expect(() => log.bytesAt(95)).toThrow(/no entry 95/)
  // The entries of older terms have been compacted, so the search for those terms returns an index before the start of the log.
  expect([log.findConflictByTerm(100, 10), log.findConflictByTerm(100, 9), log.findConflictByTerm(50, 3)]).toEqual([100, 94, 50])
})
