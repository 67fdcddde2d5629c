import { appendFileSync, mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { cutPower, flipBit, NothingSynced, survivingLength } from '../../src/cluster/disk-faults.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import { encodeBatch, encodeSyncMark } from '../../src/runtime/node/wal/format.ts'
import { DamagedStream, recoverStream } from '../../src/runtime/node/wal/recovery.ts'
import { listSegmentFiles, markPath, segmentPath } from '../../src/runtime/process/disk/segment-files.ts'
import { scratchDir } from './stub-cluster.ts'

const SEEDS = Array.from({ length: 200 }, (_, i) => i)

describe('data surviving a power cut', () => {
  const extent = { begin: 0, size: 400, mark: 100, ends: [50, 100, 180, 300, 400] }

  test('includes everything synced, and only whole batches', () => {
    const kept = new Set(SEEDS.map((seed) => survivingLength(extent, false, seededRandom(seed))))
    expect([...kept].sort((a, b) => a - b)).toEqual([100, 180, 300, 400])
  })

  test('a torn write ends inside a batch, past the synced offset', () => {
    for (const seed of SEEDS) {
      const kept = survivingLength(extent, true, seededRandom(seed))
      expect(kept).toBeGreaterThan(100)
      expect(kept).toBeLessThan(400)
      expect(extent.ends).not.toContain(kept)
    }
  })

  test('a batch still being written can be torn too', () => {
    const half = { begin: 0, size: 250, mark: 100, ends: [50, 100] }
    const kept = SEEDS.map((seed) => survivingLength(half, true, seededRandom(seed)))
    expect(Math.min(...kept)).toBeGreaterThan(100)
    expect(Math.max(...kept)).toBeLessThan(250)
    expect(SEEDS.every((seed) => survivingLength(half, false, seededRandom(seed)) === 100)).toBe(true)
  })

  test('everything survives when everything was synced', () => {
    const synced = { begin: 0, size: 400, mark: 400, ends: [50, 400] }
    expect(SEEDS.every((seed) => survivingLength(synced, true, seededRandom(seed)) === 400)).toBe(true)
  })

  test('the same seed truncates at the same byte', () => {
    expect(survivingLength(extent, true, seededRandom('a'))).toBe(survivingLength(extent, true, seededRandom('a')))
  })
})

/** Writes a log with one record per batch and `perFile` batches per file. The first `synced` records are marked as synced. */
function disk(records: readonly string[], synced: number, perFile = records.length): string {
  const dir = scratchDir()
  mkdirSync(dir, { recursive: true })
  let [offset, begin, previous, mark] = [0, 0, 0, 0]
  for (const [i, record] of records.entries()) {
    if (i % perFile === 0) begin = offset
    const batch = encodeBatch([Buffer.from(record)], offset, previous, crc32)
    appendFileSync(segmentPath(dir, 'log', begin), batch.bytes)
    offset += batch.bytes.length
    previous = batch.crc
    if (i < synced) mark = offset
  }
  writeFileSync(markPath(dir, 'log'), encodeSyncMark(mark, crc32))
  return dir
}

function recovered(dir: string): string[] {
  const segments = listSegmentFiles(dir, 'log').map(({ path, offset }) => ({ offset, bytes: readFileSync(path) }))
  const { records } = recoverStream('log', { segments, mark: readFileSync(markPath(dir, 'log')) }, crc32)
  return records.map((record) => Buffer.from(record).toString())
}

function sizeOf(dir: string): number {
  return listSegmentFiles(dir, 'log').reduce((sum, { size }) => sum + size, 0)
}

describe.each([4, 1])('on a real log with %i batches per file', (perFile) => {
  test.each([false, true])('synced records are recovered after a power cut (torn: %s)', (torn) => {
    for (const seed of SEEDS.slice(0, 40)) {
      const dir = disk(['a', 'b', 'c', 'd'], 2, perFile)
      const before = sizeOf(dir)
      const loss = cutPower('n1', dir, torn ? 'torn' : 'random', seededRandom(seed))
      expect(recovered(dir).slice(0, 2)).toEqual(['a', 'b'])
      expect(loss).toEqual({ node: 'n1', writtenBytes: before, lostBytes: before - sizeOf(dir) })
    }
  })

  test('some seeds lose unsynced records', () => {
    const lengths = SEEDS.slice(0, 40).map((seed) => {
      const dir = disk(['a', 'b', 'c', 'd'], 2, perFile)
      cutPower('n1', dir, 'random', seededRandom(seed))
      return recovered(dir).length
    })
    expect(new Set(lengths)).toEqual(new Set([2, 3, 4]))
  })

  test('"lose-all" keeps exactly the synced records', () => {
    for (const seed of SEEDS.slice(0, 10)) {
      const dir = disk(['a', 'b', 'c', 'd'], 2, perFile)
      cutPower('n1', dir, 'lose-all', seededRandom(seed))
      expect(recovered(dir)).toEqual(['a', 'b'])
    }
  })

  test('a randomly flipped bit is detected as corruption', () => {
    for (const seed of SEEDS.slice(0, 60)) {
      const dir = disk(['alpha', 'beta', 'gamma'], 3, perFile)
      flipBit('n1', dir, seededRandom(seed))
      expect(() => recovered(dir)).toThrow(DamagedStream)
    }
  })
})

describe('on a log file that ends in zeros', () => {
  function filledDisk(synced: number): { dir: string; dataBytes: number } {
    const dir = disk(['a', 'b', 'c', 'd\0\0'], synced)
    const dataBytes = sizeOf(dir)
    truncateSync(segmentPath(dir, 'log', 0), 8192)
    return { dir, dataBytes }
  }

  test.each([2, 4])('a power cut counts and tears only records (%i of 4 synced)', (synced) => {
    for (const seed of SEEDS.slice(0, 10)) {
      const { dir, dataBytes } = filledDisk(synced)
      const unfilled = disk(['a', 'b', 'c', 'd\0\0'], synced)
      expect(cutPower('n1', dir, 'torn', seededRandom(seed))).toEqual(cutPower('n1', unfilled, 'torn', seededRandom(seed)))
      expect(sizeOf(dir)).toBe(sizeOf(unfilled))
      expect(sizeOf(dir) < dataBytes).toBe(synced < 4)
    }
  })

  test('a flipped bit hits a record', () => {
    for (const seed of SEEDS.slice(0, 10)) {
      const { dir } = filledDisk(4)
      flipBit('n1', dir, seededRandom(seed))
      expect(() => recovered(dir)).toThrow(DamagedStream)
    }
  })
})

test('an empty disk rejects a bit flip and loses nothing in a power cut', () => {
  const dir = scratchDir()
  expect(() => flipBit('n1', dir, seededRandom(1))).toThrow(NothingSynced)
  expect(cutPower('n1', dir, 'torn', seededRandom(1))).toEqual({ node: 'n1', writtenBytes: 0, lostBytes: 0 })
})
